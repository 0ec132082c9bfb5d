package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.InsnList;
import io.raftify.asm.tree.JumpInsnNode;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.replication.bytecode.ConstructorCode.Condition;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Follows each path through a constructor that can return, and tracks which argument each value is. A path that can only throw does not
 * matter. Each method throws {@link UnknownReachException} for an instruction that it does not know to be harmless.
 */
final class ConstructorPaths {

    /** What the constructor may test. */
    enum Tests {
        /** Only the path on which no tested argument is null counts. It may give other fields their first values. */
        FOR_NULL,
        /** All paths count, because the original object may have taken any. Its copy takes the same one. */
        BY_VALUE
    }

    private static final int MAX_STEPS = 50_000;

    /** How many constructors may call each other, through superclasses and the first values of fields. */
    private static final int MAX_NESTING = 8;

    private enum Origin {
        THIS,
        /** An argument, or an immutable copy of it. */
        ARGUMENT,
        /** A constant, or what was computed from constants and scalar arguments. */
        SCALAR,
        /** A constant of an enum, or the first value of a field. */
        OTHER
    }

    /** A value on the stack or in a variable. Only an argument has a parameter, and only its copy has the call that made it. */
    private record Symbol(
            Origin origin, int parameter, @Nullable MethodInsnNode copiedBy) {
        static final Symbol THIS = new Symbol(Origin.THIS, -1, null);
        static final Symbol SCALAR = new Symbol(Origin.SCALAR, -1, null);
        static final Symbol OTHER = new Symbol(Origin.OTHER, -1, null);
    }

    /** The state on one path. The set has the parameters whose fields hold their arguments. */
    private record Path(Deque<Symbol> stack, Map<Integer, Symbol> variables, BitSet kept) {

        Path copy() {
            return new Path(new ArrayDeque<>(stack), new HashMap<>(variables), (BitSet) kept.clone());
        }

        List<Symbol> pop(int count) {
            List<Symbol> operands = new ArrayList<>();
            while (operands.size() < count) {
                operands.add(0, stack.pop());
            }
            return operands;
        }
    }

    private final Class<?> user;
    private final InsnList code;
    private final List<Field> fields;
    private final Tests allowed;
    private final int nesting;
    private final BitSet canReturn;
    private final List<Condition> conditions;
    private final Set<Symbol> assigned = new HashSet<>();

    /** The copies whose size the constructor asks for. */
    private final Set<Symbol> measured = new HashSet<>();

    private int steps;

    private ConstructorPaths(Class<?> user, MethodNode constructor, List<Field> fields, Tests allowed, int nesting) {
        require(constructor.tryCatchBlocks.isEmpty() && nesting <= MAX_NESTING);
        this.user = user;
        this.code = constructor.instructions;
        this.fields = fields;
        this.allowed = allowed;
        this.nesting = nesting;
        this.canReturn = instructionsThatCanReturn(code);
        this.conditions = new ArrayList<>(Collections.nCopies(fields.size(), Condition.NONE));
    }

    /** See {@link ConstructorCode#conditionsOf}. Each parameter must have the type of its field. */
    static List<Condition> followAll(Constructor<?> constructor, List<Field> fields, Tests allowed) {
        Class<?> owner = constructor.getDeclaringClass();
        require(List.of(constructor.getParameterTypes())
                .equals(fields.stream().map(Field::getType).toList()));
        MethodNode method = find(Type.getInternalName(owner), Type.getConstructorDescriptor(constructor), owner);
        return new ConstructorPaths(owner, method, fields, allowed, 0).followAll();
    }

    private static MethodNode find(String owner, String descriptor, Class<?> user) {
        return Instructions.methods(ClassFileReader.withoutLines(owner, user), "<init>" + descriptor)
                .findFirst()
                .orElseThrow(() -> new UnknownReachException("its class file lacks the constructor"));
    }

    /** An instruction that jumps back counts too, so that a loop is refused when a path reaches it. */
    private static BitSet instructionsThatCanReturn(InsnList code) {
        BitSet found = new BitSet();
        for (int at = code.size() - 1; at >= 0; at--) {
            AbstractInsnNode instruction = code.get(at);
            int opcode = instruction.getOpcode();
            boolean byNext = opcode != Opcodes.ATHROW && opcode != Opcodes.GOTO && found.get(at + 1);
            boolean byJump = instruction instanceof JumpInsnNode jump
                    && (code.indexOf(jump.label) <= at || found.get(code.indexOf(jump.label)));
            boolean bySwitch = opcode == Opcodes.TABLESWITCH || opcode == Opcodes.LOOKUPSWITCH;
            found.set(at, opcode == Opcodes.RETURN || byNext || byJump || bySwitch);
        }
        return found;
    }

    private List<Condition> followAll() {
        Map<Integer, Symbol> variables = new HashMap<>(Map.of(0, Symbol.THIS));
        int slot = 1;
        for (int parameter = 0; parameter < fields.size(); parameter++) {
            variables.put(slot, new Symbol(Origin.ARGUMENT, parameter, null));
            slot += Type.getType(fields.get(parameter).getType()).getSize();
        }
        follow(0, new Path(new ArrayDeque<>(), variables, new BitSet()));
        for (Symbol copy : measured) {
            // The argument can change at any time, so only this copy certainly has the size that was tested.
            require(assigned.stream()
                    .filter(value -> value.parameter == copy.parameter)
                    .allMatch(copy::equals));
        }
        return List.copyOf(conditions);
    }

    private void follow(int start, Path path) {
        int at = start;
        while (code.get(at).getOpcode() != Opcodes.RETURN) {
            require(canReturn.get(at) && ++steps <= MAX_STEPS);
            if (code.get(at) instanceof JumpInsnNode jump) {
                at = branch(jump, at, path);
            } else {
                execute(code.get(at), path);
                at++;
            }
        }
        require(path.kept.cardinality() == fields.size());
    }

    /** Returns the index at which this path continues. If both ways count, it follows the other one first. */
    private int branch(JumpInsnNode jump, int at, Path path) {
        int opcode = jump.getOpcode();
        int target = code.indexOf(jump.label);
        require(target > at && opcode != Opcodes.JSR);
        if (opcode == Opcodes.GOTO) {
            return target;
        }
        boolean comparesWithNull = opcode == Opcodes.IFNULL || opcode == Opcodes.IFNONNULL;
        if (allowed == Tests.FOR_NULL) {
            require(comparesWithNull);
            assumeNotNull(path.stack.pop());
            return opcode == Opcodes.IFNONNULL ? target : at + 1;
        }

        List<Symbol> operands = path.pop(comparesWithNull || opcode <= Opcodes.IFLE ? 1 : 2);
        if (opcode == Opcodes.IF_ACMPEQ || opcode == Opcodes.IF_ACMPNE) {
            // Only the constants of an enum keep their identity in a copy.
            require(operands.stream()
                    .anyMatch(each ->
                            each.origin == Origin.ARGUMENT && typeOf(each).isEnum()));
        }
        if (!canReturn.get(at + 1)) {
            return target;
        }
        if (canReturn.get(target)) {
            follow(target, path.copy());
        }
        return at + 1;
    }

    private void execute(AbstractInsnNode instruction, Path path) {
        int opcode = instruction.getOpcode();
        if (instruction instanceof VarInsnNode variable) {
            loadOrStore(variable, path);
        } else if (instruction instanceof FieldInsnNode field) {
            access(field, path);
        } else if (instruction instanceof MethodInsnNode call) {
            call(call, path);
        } else if (instruction instanceof TypeInsnNode type) {
            createOrCast(type, path);
        } else if (instruction instanceof LdcInsnNode constant) {
            require(constant.cst instanceof String || constant.cst instanceof Number);
            path.stack.push(Symbol.SCALAR);
        } else if (opcode >= Opcodes.ACONST_NULL && opcode <= Opcodes.SIPUSH) {
            path.stack.push(Symbol.SCALAR);
        } else if (opcode == Opcodes.DUP) {
            path.stack.push(path.stack.element());
        } else if (opcode == Opcodes.POP) {
            path.stack.pop();
        } else if (opcode > Opcodes.NOP) {
            compute(opcode, path);
        }
    }

    private static void loadOrStore(VarInsnNode variable, Path path) {
        require(variable.getOpcode() != Opcodes.RET);
        if (variable.getOpcode() <= Opcodes.ALOAD) {
            path.stack.push(Objects.requireNonNull(path.variables.get(variable.var)));
        } else {
            path.variables.put(variable.var, path.stack.pop());
        }
    }

    /** Arithmetic, conversions and comparisons of primitives. */
    private void compute(int opcode, Path path) {
        require(allowed == Tests.BY_VALUE
                && opcode >= Opcodes.IADD
                && opcode <= Opcodes.DCMPG
                && opcode != Opcodes.IINC);
        boolean negates = opcode >= Opcodes.INEG && opcode <= Opcodes.DNEG;
        boolean converts = opcode >= Opcodes.I2L && opcode <= Opcodes.I2S;
        path.pop(negates || converts ? 1 : 2);
        path.stack.push(Symbol.SCALAR);
    }

    private void access(FieldInsnNode field, Path path) {
        if (field.getOpcode() == Opcodes.GETSTATIC) {
            boolean scalar = HarmlessCalls.isScalarConstant(field);
            require(scalar || isEnumConstant(field));
            path.stack.push(scalar ? Symbol.SCALAR : Symbol.OTHER);
            return;
        }
        require(field.getOpcode() == Opcodes.PUTFIELD);
        Symbol value = path.stack.pop();
        require(path.stack.pop().origin == Origin.THIS);
        for (int parameter = 0; parameter < fields.size(); parameter++) {
            if (field.name.equals(fields.get(parameter).getName())) {
                // An instruction can name an inherited field by any class that has it.
                require(Instructions.assigns(field, fields.get(parameter)));
                path.kept.set(parameter, value.parameter == parameter);
                assigned.add(value);
            }
        }
    }

    private boolean isEnumConstant(FieldInsnNode field) {
        return ClassFileReader.withoutLines(field.owner, user).fields.stream()
                .anyMatch(declared -> declared.name.equals(field.name) && (declared.access & Opcodes.ACC_ENUM) != 0);
    }

    private void createOrCast(TypeInsnNode type, Path path) {
        if (type.getOpcode() == Opcodes.NEW) {
            require(allowed == Tests.FOR_NULL);
            path.stack.push(Symbol.OTHER);
            return;
        }
        require(type.getOpcode() == Opcodes.CHECKCAST);
        Symbol value = path.stack.element();
        if (value.origin == Origin.ARGUMENT) {
            // A copy can have another class than its original, but it has the declared type.
            require(type.desc.equals(Type.getInternalName(typeOf(value))));
        } else {
            // Kotlin casts a new collection to its interface.
            require(value.origin == Origin.OTHER && type.desc.matches("java/util/(List|Set|Map)"));
        }
    }

    private void call(MethodInsnNode call, Path path) {
        int receivers = call.getOpcode() == Opcodes.INVOKESTATIC ? 0 : 1;
        List<Symbol> operands = path.pop(receivers + Type.getArgumentCount(call.desc));
        Symbol result = resultOf(call, operands);
        if (!call.desc.endsWith(")V")) {
            path.stack.push(result);
        }
    }

    private Symbol resultOf(MethodInsnNode call, List<Symbol> operands) {
        if (call.name.equals("<init>")) {
            requireHarmlessConstructor(call);
            return Symbol.OTHER;
        }
        if (HarmlessCalls.checksForNull(call) || (allowed == Tests.FOR_NULL && HarmlessCalls.replacesNull(call))) {
            assumeNotNull(operands.get(0));
            return operands.get(0);
        }
        if (HarmlessCalls.copies(call)) {
            Symbol collection = operands.get(0);
            assumeNotNull(collection);
            require(call.owner.equals(Type.getInternalName(typeOf(collection))));
            return new Symbol(Origin.ARGUMENT, collection.parameter, call);
        }
        if (allowed == Tests.FOR_NULL) {
            require(HarmlessCalls.givesFirstValue(call));
            return Symbol.OTHER;
        }
        if (HarmlessCalls.asksWhetherEmpty(call)) {
            require(operands.get(0).origin == Origin.ARGUMENT);
            conditions.set(operands.get(0).parameter, Condition.IMMUTABLE_AND_NOT_EMPTY);
        } else if (HarmlessCalls.asksForSizeOfList(call)) {
            require(operands.get(0).copiedBy != null);
            measured.add(operands.get(0));
        } else {
            require(HarmlessCalls.testsByValue(call) && operands.stream().allMatch(this::isScalar));
        }
        return Symbol.SCALAR;
    }

    /** The constructor of a superclass, or of the first value of a field. */
    private void requireHarmlessConstructor(MethodInsnNode call) {
        require(call.desc.equals("()V"));
        if (!HarmlessCalls.hasEmptyConstructor(call.owner)) {
            require(!call.owner.startsWith("java/"));
            new ConstructorPaths(user, find(call.owner, call.desc, user), List.of(), Tests.FOR_NULL, nesting + 1)
                    .followAll();
        }
    }

    private void assumeNotNull(Symbol value) {
        require(value.origin == Origin.ARGUMENT);
        if (allowed == Tests.FOR_NULL) {
            conditions.set(value.parameter, Condition.NOT_NULL);
        }
    }

    private boolean isScalar(Symbol value) {
        return value.origin == Origin.SCALAR
                || (value.origin == Origin.ARGUMENT && HarmlessCalls.isScalar(typeOf(value)));
    }

    private Class<?> typeOf(Symbol argument) {
        return fields.get(argument.parameter).getType();
    }

    private static void require(boolean harmless) {
        if (!harmless) {
            throw new UnknownReachException("the constructor may change or reject an argument");
        }
    }
}
