package io.raftify.replication.bytecode;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.IntInsnNode;
import io.raftify.asm.tree.JumpInsnNode;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.kotlin.KotlinTypes.Parameter;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * The code that gives one Kotlin property its first value: the default of its constructor parameter, or its initializer. Only the
 * class file tells it from that of the other properties.
 *
 * @since 0.1.0
 */
@NullMarked
public final class KotlinInitializer {

    /** Stands for the whole object among the {@link #dependencies()}. */
    public static final String THIS = "this";

    private static final String CONSTRUCTOR = "<init>";
    private static final String MARKER = "Lkotlin/jvm/internal/DefaultConstructorMarker;";

    private final InitializerCode code;
    private final Set<String> dependencies = new TreeSet<>();
    private boolean required;
    private boolean assigned;
    private @Nullable Object constant;

    private KotlinInitializer(Class<?> type) {
        this.code = new InitializerCode(type, false);
    }

    /** Throws {@link UnknownReachException} if a class file cannot be read. */
    public static KotlinInitializer of(Class<?> type, Field field) {
        KotlinInitializer initializer = new KotlinInitializer(type);
        initializer.analyze(type, field);
        return initializer;
    }

    /** The properties that constructing an object does more with than to store them. */
    public static Set<String> usedByConstructor(Class<?> type) {
        KotlinInitializer all = new KotlinInitializer(type);
        for (Class<?> level = type; level != null && KotlinTypes.isKotlin(level); level = level.getSuperclass()) {
            for (MethodNode constructor : all.initializingConstructors(level)) {
                List<AbstractInsnNode> body = InitializerCode.instructions(constructor);
                all.noteDependencies(level, body.subList(superCall(level, body) + 1, body.size()));
            }
        }
        return all.dependencies;
    }

    /** Whether all that the constructor without parameters runs is known to be the same on every member. */
    public static boolean hasDeterministicConstructor(Class<?> type) {
        InitializerCode all = new InitializerCode(type, false);
        all.add(List.of(new MethodInsnNode(Opcodes.INVOKESPECIAL, Type.getInternalName(type), CONSTRUCTOR, "()V")));
        try {
            return all.nondeterminism() == null;
        } catch (UnknownReachException unknown) {
            return false;
        }
    }

    /** Whether the class file marks the field as never null, as Kotlin does for a property that is not private. */
    public static boolean isMarkedNotNull(Field field) {
        return ClassFileReader.withoutLines(field.getDeclaringClass()).fields.stream()
                .anyMatch(each -> each.name.equals(field.getName())
                        && each.invisibleAnnotations != null
                        && each.invisibleAnnotations.stream()
                                .anyMatch(annotation -> annotation.desc.equals("Lorg/jetbrains/annotations/NotNull;")));
    }

    /** Whether the property is a constructor parameter without a default. */
    public boolean isRequired() {
        return required;
    }

    /** False if the property starts as null or zero, for which Kotlin emits no code. */
    public boolean isAssigned() {
        return assigned;
    }

    /** The value if it is a literal, where a boolean or character is an integer; otherwise null. */
    public @Nullable Object constant() {
        return constant;
    }

    /** The names of the other properties and parameters that the value is computed from. */
    public Set<String> dependencies() {
        return dependencies;
    }

    /** What may give another value on another member, such as {@code Instant.now()}; null if nothing was found. */
    public @Nullable String nondeterminism() {
        return code.nondeterminism();
    }

    private void analyze(Class<?> type, Field field) {
        Class<?> owner = field.getDeclaringClass();
        List<AbstractInsnNode> expression = List.of();
        int assignments = 0;
        for (MethodNode constructor : initializingConstructors(owner)) {
            List<AbstractInsnNode> body = InitializerCode.instructions(constructor);
            for (List<AbstractInsnNode> statement : InitializerCode.assignments(
                    body.subList(superCall(owner, body) + 1, body.size()),
                    Type.getInternalName(owner),
                    field.getName())) {
                add(owner, statement);
                assignments++;
                expression = statement.subList(1, statement.size() - 1);
            }
            if (callsSetter(constructor, field)) {
                dependencies.add(THIS);
            }
        }
        assigned = assignments > 0;
        boolean plain = assignments == 1;
        if (slots(parametersOf(owner)).containsValue(field.getName())) {
            plain &= type == owner && expression.size() == 1 && expression.get(0) instanceof VarInsnNode;
            expression = defaultOf(owner, field.getName());
            add(owner, expression);
            required = type == owner && expression.isEmpty();
            for (Class<?> level = type; level != owner; level = Objects.requireNonNull(level.getSuperclass())) {
                addSuperArguments(level, field.getName());
            }
        }
        dependencies.remove(field.getName());
        constant = plain && expression.size() == 1 ? literal(expression.get(0)) : null;
    }

    /** Whether the constructor calls a function of the class that sets the property, directly or through others. */
    private boolean callsSetter(MethodNode constructor, Field field) {
        List<ClassNode> owner = List.of(code.classOf(Type.getInternalName(field.getDeclaringClass())));
        Set<MethodNode> run = Walk.from(
                List.of(constructor),
                caller -> Instructions.calledBy(caller, owner).filter(each -> !each.name.equals(CONSTRUCTOR)));
        return run.stream().skip(1).flatMap(Instructions::of).anyMatch(each -> Instructions.assigns(each, field));
    }

    /** A subclass may pass a value of its own, or a parameter with a default of its own. */
    private void addSuperArguments(Class<?> level, String name) {
        for (MethodNode constructor : initializingConstructors(level)) {
            List<AbstractInsnNode> body = InitializerCode.instructions(constructor);
            add(level, body.subList(0, superCall(level, body)));
        }
        add(level, defaultOf(level, name));
    }

    private static List<Parameter> parametersOf(Class<?> type) {
        return Objects.requireNonNullElse(KotlinTypes.primaryConstructorOf(type), List.of());
    }

    /** Those that do not delegate to another constructor of their class. */
    private List<MethodNode> initializingConstructors(Class<?> type) {
        return Instructions.methods(code.classOf(Type.getInternalName(type)), CONSTRUCTOR)
                .filter(method -> superCall(type, InitializerCode.instructions(method)) >= 0)
                .toList();
    }

    private static int superCall(Class<?> type, List<AbstractInsnNode> body) {
        String parent = Type.getInternalName(type.getSuperclass());
        for (int i = 0; i < body.size(); i++) {
            if (body.get(i) instanceof MethodInsnNode call
                    && call.name.equals(CONSTRUCTOR)
                    && call.owner.equals(parent)) {
                return i;
            }
        }
        return -1;
    }

    /** Empty if there is no default. A synthetic constructor takes bit masks of the omitted arguments, and has one branch for each default. */
    private List<AbstractInsnNode> defaultOf(Class<?> type, String name) {
        List<Parameter> parameters = parametersOf(type);
        int parameter = parameters.stream().map(Parameter::name).toList().indexOf(name);
        if (parameter < 0 || !parameters.get(parameter).hasDefault()) {
            return List.of();
        }
        StringBuilder descriptor = new StringBuilder("(");
        parameters.forEach(each -> descriptor.append(Type.getDescriptor(each.type())));
        descriptor.append("I".repeat(Math.floorDiv(parameters.size() - 1, Integer.SIZE) + 1));
        String wanted = descriptor + MARKER + ")V";
        int mask = slots(parameters).size() + 1 + parameter / Integer.SIZE;
        Integer bit = 1 << (parameter % Integer.SIZE);
        List<AbstractInsnNode> body = Instructions.methods(
                        code.classOf(Type.getInternalName(type)), CONSTRUCTOR + wanted)
                .flatMap(Instructions::of)
                .toList();
        for (int i = 0; i + 3 < body.size(); i++) {
            if (body.get(i) instanceof VarInsnNode load
                    && load.var == mask
                    && bit.equals(literal(body.get(i + 1)))
                    && body.get(i + 3) instanceof JumpInsnNode given) {
                List<AbstractInsnNode> branch = new ArrayList<>(body.subList(i + 4, body.indexOf(given.label)));
                branch.removeIf(each -> each.getOpcode() <= Opcodes.NOP);
                // The last instruction stores the value in the parameter.
                return branch.subList(0, branch.size() - 1);
            }
        }
        throw new UnknownReachException(type.getName() + " computes its defaults in an unknown way");
    }

    private static Map<Integer, String> slots(List<Parameter> parameters) {
        Map<Integer, String> slots = new HashMap<>();
        for (Parameter parameter : parameters) {
            for (int i = 0; i < Type.getType(parameter.type()).getSize(); i++) {
                slots.put(slots.size() + 1, parameter.name());
            }
        }
        return slots;
    }

    private void add(Class<?> owner, List<AbstractInsnNode> instructions) {
        code.add(instructions);
        noteDependencies(owner, instructions);
    }

    private void noteDependencies(Class<?> owner, List<AbstractInsnNode> instructions) {
        Map<Integer, String> slots = slots(parametersOf(owner));
        // Each assignment, and the call of the superclass's constructor, loads 'this' without using it.
        long receivers = instructions.stream()
                .filter(each -> each.getOpcode() == Opcodes.PUTFIELD)
                .count();
        for (AbstractInsnNode instruction : instructions) {
            if (!(instruction instanceof VarInsnNode load) || load.getOpcode() > Opcodes.ALOAD) {
                continue;
            }
            AbstractInsnNode next = load.getNext();
            if (load.var > 0) {
                if (slots.containsKey(load.var) && !isOnlyStoredOrChecked(slots.get(load.var), next)) {
                    dependencies.add(slots.get(load.var));
                }
            } else if (next instanceof FieldInsnNode read && read.getOpcode() == Opcodes.GETFIELD) {
                dependencies.add(read.name);
            } else if (next instanceof MethodInsnNode getter
                    && getter.getOpcode() == Opcodes.INVOKEVIRTUAL
                    && getter.name.startsWith("get")
                    && getter.desc.startsWith("()")) {
                dependencies.add(StringUtils.uncapitalize(getter.name.substring(3)));
            } else if (--receivers < 0 && !isBeforeSuperCall(owner, load)) {
                dependencies.add(THIS);
            }
        }
    }

    private static boolean isBeforeSuperCall(Class<?> owner, AbstractInsnNode instruction) {
        List<AbstractInsnNode> rest = Stream.iterate(instruction, Objects::nonNull, AbstractInsnNode::getNext)
                .toList();
        return superCall(owner, rest) >= 0;
    }

    private static boolean isOnlyStoredOrChecked(String parameter, AbstractInsnNode next) {
        return (next instanceof FieldInsnNode store && store.name.equals(parameter))
                || (next.getNext() instanceof MethodInsnNode check && check.name.equals("checkNotNullParameter"));
    }

    public static @Nullable Object literal(AbstractInsnNode instruction) {
        int opcode = instruction.getOpcode();
        if (instruction instanceof LdcInsnNode load) {
            return load.cst instanceof String || load.cst instanceof Number ? load.cst : null;
        }
        if (instruction instanceof IntInsnNode push && opcode != Opcodes.NEWARRAY) {
            return push.operand;
        }
        if (opcode >= Opcodes.ICONST_M1 && opcode <= Opcodes.ICONST_5) {
            return opcode - Opcodes.ICONST_0;
        }
        if (opcode == Opcodes.LCONST_0 || opcode == Opcodes.LCONST_1) {
            return opcode - Opcodes.LCONST_0;
        }
        return null;
    }
}
