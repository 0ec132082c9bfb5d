package io.raftify.replication.bytecode;

import io.raftify.asm.Handle;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.IincInsnNode;
import io.raftify.asm.tree.IntInsnNode;
import io.raftify.asm.tree.InvokeDynamicInsnNode;
import io.raftify.asm.tree.JumpInsnNode;
import io.raftify.asm.tree.LabelNode;
import io.raftify.asm.tree.LdcInsnNode;
import io.raftify.asm.tree.LookupSwitchInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.TableSwitchInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.VarInsnNode;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** What the model of types needs to know of a class's bytecode. */
public final class ClassCode {

    /** Calls that one compiler emits and another does not. */
    private static final Pattern COMPILER_CALLS = Pattern.compile(
            "java/lang/String.valueOf\\(Ljava/lang/Object;.*|java/util/Objects.requireNonNull\\(.*|kotlin/jvm/internal/Intrinsics.check.*");

    private final Class<?> converter;
    private final String target;
    private final Map<String, ClassNode> classes = new HashMap<>();
    private final List<MethodNode> methods = new ArrayList<>();

    private ClassCode(Class<?> converter, Class<?> target) {
        this.converter = converter;
        this.target = Type.getInternalName(target);
    }

    /**
     * Hashes the instructions of a converter and of the application's methods that it calls, without the names of those classes and
     * methods. The converted class is not included. Part of the stored format.
     */
    public static String fingerprint(Class<?> converter, Class<?> target) {
        ClassCode code = new ClassCode(converter, target);
        for (String name : List.of("toStored", "fromStored", "<init>")) {
            code.follow(Type.getInternalName(converter), name, "");
        }
        CRC32C hash = new CRC32C();
        for (int i = 0; i < code.methods.size(); i++) {
            List<AbstractInsnNode> labels = Instructions.of(code.methods.get(i))
                    .filter(LabelNode.class::isInstance)
                    .toList();
            for (AbstractInsnNode instruction : code.methods.get(i).instructions) {
                hash.update(code.describe(instruction, labels).getBytes(StandardCharsets.UTF_8));
            }
        }
        return HexFormat.of().toHexDigits((int) hash.getValue());
    }

    private String describe(AbstractInsnNode instruction, List<AbstractInsnNode> labels) {
        int opcode = instruction.getOpcode();
        if (instruction instanceof MethodInsnNode call) {
            boolean exact = opcode == Opcodes.INVOKESTATIC || opcode == Opcodes.INVOKESPECIAL;
            String key = call.owner + "." + call.name + call.desc;
            return COMPILER_CALLS.matcher(key).matches() ? "" : describeCall(Instructions.target(call), exact);
        }
        if (opcode == Opcodes.CHECKCAST || opcode == Opcodes.DUP || opcode == Opcodes.POP || opcode == Opcodes.NOP) {
            return "";
        }
        return opcode + " " + operandOf(instruction, labels) + ";";
    }

    private Object operandOf(AbstractInsnNode instruction, List<AbstractInsnNode> labels) {
        if (instruction instanceof FieldInsnNode field) {
            ClassNode owner = find(field.owner);
            if (field.getOpcode() == Opcodes.GETSTATIC || (owner != null && (owner.access & Opcodes.ACC_ENUM) != 0)) {
                follow(field.owner, "<clinit>", "");
            }
            return field.name;
        } else if (instruction instanceof InvokeDynamicInsnNode dynamic) {
            return Stream.of(dynamic.bsmArgs)
                    .filter(each -> !(each instanceof Type))
                    .map(each ->
                            each instanceof Handle to ? describeCall(to, to.getTag() == Opcodes.H_INVOKESTATIC) : each)
                    .toList();
        } else if (instruction instanceof LdcInsnNode constant) {
            return constant.cst;
        } else if (instruction instanceof IntInsnNode number) {
            return number.operand;
        } else if (instruction instanceof VarInsnNode variable) {
            return variable.var;
        } else if (instruction instanceof IincInsnNode increment) {
            return List.of(increment.var, increment.incr);
        } else if (instruction instanceof JumpInsnNode jump) {
            return labels.indexOf(jump.label);
        } else if (instruction instanceof TableSwitchInsnNode table) {
            return List.of(table.min, table.labels.stream().map(labels::indexOf).toList());
        } else if (instruction instanceof LookupSwitchInsnNode lookup) {
            return List.of(
                    lookup.keys, lookup.labels.stream().map(labels::indexOf).toList());
        }
        return instruction instanceof TypeInsnNode test && test.getOpcode() == Opcodes.INSTANCEOF ? test.desc : "";
    }

    /** Compilers disagree on the owner of an inherited method, so only that of a static method or a constructor counts. */
    private String describeCall(Handle target, boolean exact) {
        String owner = target.getOwner();
        String name = target.getName();
        String descriptor = target.getDesc();
        int number = follow(owner, name, descriptor);
        if (number >= 0 && !exact && !name.startsWith("lambda$")) {
            // The converter may override what its superclass calls.
            follow(Type.getInternalName(converter), name, descriptor);
        }
        ClassNode callee = find(owner);
        if (callee != null && (callee.access & Opcodes.ACC_ENUM) != 0) {
            follow(owner, "<clinit>", "");
        }
        if (callee != null
                && name.equals("<init>")
                && (!callee.interfaces.isEmpty() || !callee.superName.startsWith("java/lang/"))) {
            // Its methods may be called through a supertype.
            callee.methods.forEach(method -> follow(owner, method.name, method.desc));
        }
        return (number >= 0 ? "#" + number : (exact ? owner : "") + "." + name + descriptor) + ";";
    }

    /** Adds the application's methods with this name and descriptor prefix, and returns the number of the last; negative if there is none. */
    private int follow(String owner, String name, String descriptor) {
        ClassNode node = find(owner);
        if (node == null) {
            return -1;
        }
        int number = -1;
        for (MethodNode method : node.methods) {
            if (method.name.equals(name) && method.desc.startsWith(descriptor)) {
                if (!methods.contains(method)) {
                    methods.add(method);
                }
                number = methods.indexOf(method);
            }
        }
        number = number >= 0 ? number : follow(node.superName, name, descriptor);
        if (number < 0) {
            node.interfaces.forEach(each -> follow(each, name, descriptor));
        }
        return number;
    }

    /** Null for a class whose code does not count. */
    private @Nullable ClassNode find(String name) {
        boolean ofTarget = name.equals(target) || name.startsWith(target + "$");
        boolean counts = name.equals(Type.getInternalName(converter))
                || (!ofTarget && !name.startsWith("[") && haveSameVendor(name.replace('/', '.'), converter.getName()));
        return counts ? classes.computeIfAbsent(name, unused -> read(converter, name)) : null;
    }

    /** Whether code in the field's source file assigns it outside the constructors of its class; true if that is unknown. */
    public static boolean isReassigned(Field field) {
        Class<?> owner = field.getDeclaringClass();
        try {
            return Stream.of(owner.getNestMembers())
                    .anyMatch(member -> ClassFileReader.withoutLines(member).methods.stream()
                            .filter(method -> member != owner || !method.name.equals("<init>"))
                            .flatMap(Instructions::of)
                            .anyMatch(
                                    each -> each.getOpcode() == Opcodes.PUTFIELD && Instructions.assigns(each, field)));
        } catch (UnknownReachException unreadable) {
            return true;
        }
    }

    /** Whether a method without parameters tests the field for null or zero, assigns it and returns a value; false if that is unknown. */
    public static boolean isFilledOnFirstUse(Field field) {
        return !Modifier.isFinal(field.getModifiers())
                && ClassFileReader.readableMethods(field.getDeclaringClass())
                        .anyMatch(method -> method.desc.matches("\\(\\)[^V].*") && fills(method, field.getName()));
    }

    private static boolean fills(MethodNode method, String field) {
        boolean tested = false;
        for (AbstractInsnNode each : method.instructions) {
            if (each instanceof FieldInsnNode access && access.name.equals(field)) {
                if (access.getOpcode() == Opcodes.PUTFIELD) {
                    return tested;
                }
                AbstractInsnNode next = each.getNext();
                while (next instanceof VarInsnNode) {
                    next = next.getNext();
                }
                tested |= Set.of(Opcodes.IFNULL, Opcodes.IFNONNULL, Opcodes.IFEQ, Opcodes.IFNE)
                        .contains(next.getOpcode());
            }
        }
        return false;
    }

    /** Whether a method that is not private changes something and always returns {@code this}; false if that is unknown. */
    public static boolean hasFluentMutator(Class<?> type) {
        return Classes.hierarchy(type)
                .takeWhile(each -> each.getClassLoader() != null)
                .flatMap(ClassFileReader::readableMethods)
                .anyMatch(ClassCode::isFluentMutator);
    }

    /** Whether an instance method of this name can return its first argument. False without a readable class file. */
    public static boolean returnsItsArgument(Class<?> type, String method) {
        return Classes.hierarchy(type)
                .flatMap(ClassFileReader::readableMethods)
                .filter(each -> each.name.equals(method) && (each.access & Opcodes.ACC_STATIC) == 0)
                .flatMap(Instructions::of)
                .anyMatch(ClassCode::isReturnOfFirstArgument);
    }

    private static boolean isReturnOfFirstArgument(AbstractInsnNode instruction) {
        if (instruction.getOpcode() != Opcodes.ARETURN) {
            return false;
        }
        AbstractInsnNode source = instruction.getPrevious();
        source = source.getOpcode() == Opcodes.CHECKCAST ? source.getPrevious() : source;
        return source instanceof VarInsnNode load && load.var == 1;
    }

    private static boolean isFluentMutator(MethodNode method) {
        boolean returnsThis = false;
        boolean changes = false;
        for (AbstractInsnNode each : method.instructions) {
            int opcode = each.getOpcode();
            if (opcode == Opcodes.ARETURN) {
                returnsThis = each.getPrevious() instanceof VarInsnNode load && load.var == 0;
                if (!returnsThis) {
                    return false;
                }
            }
            changes |= opcode == Opcodes.PUTFIELD
                    || (opcode >= Opcodes.IASTORE && opcode <= Opcodes.SASTORE && opcode != Opcodes.AASTORE)
                    || (each instanceof MethodInsnNode call
                            && call.name.matches("(add|clear|increment|merge|put|remove|set)([A-Z].*)?"));
        }
        return returnsThis && changes && (method.access & (Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE)) == 0;
    }

    /** Whether the packages of two class names begin with the same two segments. */
    public static boolean haveSameVendor(String one, String other) {
        return vendorOf(one).equals(vendorOf(other));
    }

    static List<String> vendorOf(String name) {
        return Stream.of(ClassUtils.getPackageName(name).split("\\.")).limit(2).toList();
    }

    private static ClassNode read(Class<?> neighbor, String name) {
        try {
            return ClassFileReader.withoutLines(name, neighbor);
        } catch (UnknownReachException unreadable) {
            throw new IllegalStateException(
                    "The class file of " + name + " cannot be read, so a change of " + neighbor.getName()
                            + " would go unnoticed. Compile it for a Java version that raftify supports.",
                    unreadable);
        }
    }
}
