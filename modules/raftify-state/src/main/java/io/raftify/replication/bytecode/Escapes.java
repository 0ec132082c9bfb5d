package io.raftify.replication.bytecode;

import io.raftify.asm.Handle;
import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.AbstractInsnNode;
import io.raftify.asm.tree.ClassNode;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.InvokeDynamicInsnNode;
import io.raftify.asm.tree.MethodInsnNode;
import io.raftify.asm.tree.MethodNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.asm.tree.analysis.Frame;
import io.raftify.asm.tree.analysis.SourceValue;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Finds the collections of a new bean to which something else may refer already. Such a reference would bypass a facade. Whatever this
 * class does not understand counts as an escape.
 *
 * @since 0.1.0
 */
@SuppressWarnings("ReferenceEquality")
@NullMarked
public final class Escapes {

    private static final Pattern CREATES = Pattern.compile(String.join(
            "|",
            "java/util/concurrent/ConcurrentHashMap newKeySet",
            "java/util/(Linked)?Hash(Map|Set) new\\w+",
            "kotlin/collections/\\w+ (mutable|hash|linked|sorted|array)\\w+Of",
            "com/google/common/collect/(Maps|Lists|Sets) new(Hash|Linked|Tree|Array|ConcurrentMap)\\w*"));

    private static final Pattern SYNCHRONIZES = Pattern.compile("java/util/Collections synchronized\\w+");

    /** These copy the elements or only read, and no command can get the collection from them. */
    private static final Pattern KEEPS_NO_ARGUMENT = Pattern.compile(String.join(
            "|",
            "(io/micrometer|org/slf4j)/.*",
            "kotlin/jvm/internal/Intrinsics .*",
            "java/util/Collections (addAll|sort|reverse)",
            "java/util/(concurrent/)?\\w*(List|Set|Map|Queue|Deque) (<init>|addAll|putAll|copyOf)"));

    /** Whatever returns a collection may return a view. */
    private static final Pattern VIEW = Pattern.compile("Ljava/util/.*(Collection|List|Set|Map|Queue|Deque|View);");

    private record Body(ClassNode owner, MethodNode method) {}

    private final Class<?> bean;
    private final List<Field> fields;
    private final List<String> levels = new ArrayList<>();
    private final Map<String, Optional<ClassNode>> classes = new HashMap<>();
    private final Set<MethodNode> visited = new HashSet<>();
    private final Deque<Body> pending = new ArrayDeque<>();
    private final Set<Field> escaped = new HashSet<>();

    private Escapes(Class<?> bean, List<Field> fields) {
        this.bean = bean;
        this.fields = fields;
        for (Class<?> level = ClassUtils.getUserClass(bean);
                !LibraryCode.contains(level);
                level = level.getSuperclass()) {
            levels.add(Type.getInternalName(level));
        }
    }

    /** Whether the method itself calls a constructor of the class. False also if its code cannot be read. */
    public static boolean constructs(Method method, Class<?> type) {
        return ClassFileReader.readableMethods(method.getDeclaringClass())
                .filter(each -> (each.name + each.desc).equals(Classes.signature(method)))
                .flatMap(Instructions::of)
                .anyMatch(instruction -> instruction instanceof MethodInsnNode call
                        && call.name.equals("<init>")
                        && call.owner.equals(Type.getInternalName(type)));
    }

    /**
     * Returns those of the fields whose collections may have escaped.
     *
     * @param ran the methods that may have used the bean, besides its constructors
     */
    public static Set<Field> of(Class<?> bean, List<Field> fields, List<Method> ran) {
        try {
            return new Escapes(bean, fields).find(ran);
        } catch (UnknownReachException unreadable) {
            return Set.copyOf(fields);
        }
    }

    private Set<Field> find(List<Method> ran) {
        levels.forEach(level -> visit(level, "<init>"));
        ran.forEach(method -> visit(Type.getInternalName(method.getDeclaringClass()), Classes.signature(method)));
        while (!pending.isEmpty()) {
            check(pending.remove());
        }
        return escaped;
    }

    private ClassNode file(String name) {
        return ClassFileReader.require(
                name, () -> classes.computeIfAbsent(name, unused -> ClassFileReader.withLines(name, bean)));
    }

    private void visit(String owner, String beginning) {
        ClassNode node = file(owner);
        Instructions.methods(node, beginning)
                .filter(visited::add)
                .forEach(method -> pending.add(new Body(node, method)));
    }

    private void check(Body body) {
        Frame<SourceValue>[] frames = ValueSources.framesOf(body.owner, body.method, argument -> {});
        Map<AbstractInsnNode, Frame<SourceValue>> before = new LinkedHashMap<>();
        for (int i = 0; i < frames.length; i++) {
            if (frames[i] != null) {
                before.put(body.method.instructions.get(i), frames[i]);
            }
        }
        Map<AbstractInsnNode, Field> sources = sourcesOfFields(before);
        before.forEach((instruction, frame) -> {
            Instructions.targets(instruction).forEach(called -> visitCalled(called, body));
            for (int depth = 0; depth < operandsKept(instruction); depth++) {
                for (AbstractInsnNode source : operand(frame, depth).insns) {
                    Field field = sources.get(source);
                    if (field != null && !field.equals(destinationOf(instruction, sources))) {
                        escaped.add(field);
                    } else if (instruction instanceof MethodInsnNode call && isTheBean(source, body)) {
                        passBeanTo(call.owner);
                    }
                }
            }
        });
    }

    /** Code that gets the bean itself may call any of its methods, and read any field that is not private. A lambda runs only its body. */
    private void passBeanTo(String owner) {
        levels.forEach(this::visitNest);
        if (levels.stream().noneMatch(level -> owner.equals(level) || owner.startsWith(level + "$"))) {
            fields.stream()
                    .filter(field -> !Modifier.isPrivate(field.getModifiers()))
                    .forEach(escaped::add);
        }
    }

    /** The instructions that yield the value of one of the fields. */
    private Map<AbstractInsnNode, Field> sourcesOfFields(Map<AbstractInsnNode, Frame<SourceValue>> before) {
        Map<AbstractInsnNode, Field> sources = new HashMap<>();
        before.forEach((instruction, frame) -> {
            Field field = fieldOf(instruction);
            if (field != null && instruction.getOpcode() == Opcodes.GETFIELD) {
                sources.put(instruction, field);
            } else if (field != null) {
                addAssigned(operand(frame, 0), field, before, sources);
            }
        });
        return sources;
    }

    private void addAssigned(
            SourceValue value,
            Field field,
            Map<AbstractInsnNode, Frame<SourceValue>> before,
            Map<AbstractInsnNode, Field> sources) {
        for (AbstractInsnNode source : value.insns) {
            Field other = sources.put(source, field);
            if (other != null && !other.equals(field)) {
                escaped.addAll(List.of(field, other));
            } else if (calls(source, SYNCHRONIZES) && other == null) {
                addAssigned(operand(Objects.requireNonNull(before.get(source)), 0), field, before, sources);
            } else if (other == null && !isCreation(source)) {
                escaped.add(field);
            }
        }
    }

    /** The field that gets the instruction's operand, directly or inside a wrapper. */
    private @Nullable Field destinationOf(AbstractInsnNode instruction, Map<AbstractInsnNode, Field> sources) {
        return calls(instruction, SYNCHRONIZES) ? sources.get(instruction) : fieldOf(instruction);
    }

    private void visitCalled(Handle called, Body caller) {
        String owner = called.getOwner();
        String signature = called.getName() + called.getDesc();
        if (levels.contains(owner) || interfaces().map(Type::getInternalName).anyMatch(owner::equals)) {
            levels.forEach(level -> visit(level, signature));
            interfaces()
                    .filter(type -> !LibraryCode.contains(type))
                    .forEach(type -> visit(Type.getInternalName(type), signature));
        } else if (owner.startsWith(caller.owner.name + "$")) {
            visit(owner, "");
        }
    }

    private Stream<Class<?>> interfaces() {
        return Classes.hierarchy(ClassUtils.getUserClass(bean)).filter(Class::isInterface);
    }

    private boolean isTheBean(AbstractInsnNode source, Body body) {
        boolean isThis = levels.contains(body.owner.name)
                && !Modifier.isStatic(body.method.access)
                && ValueSources.argument(0).test(source);
        return isThis || (source instanceof TypeInsnNode created && levels.contains(created.desc));
    }

    private void visitNest(String level) {
        visit(level, "");
        file(level).innerClasses.stream()
                .filter(inner -> inner.name.startsWith(level + "$"))
                .forEach(inner -> visit(inner.name, ""));
    }

    private @Nullable Field fieldOf(AbstractInsnNode instruction) {
        if (!(instruction instanceof FieldInsnNode access) || !levels.contains(access.owner)) {
            return null;
        }
        return fields.stream()
                .filter(field -> field.getName().equals(access.name))
                .findFirst()
                .orElse(null);
    }

    private static SourceValue operand(Frame<SourceValue> frame, int depth) {
        return frame.getStack(frame.getStackSize() - 1 - depth);
    }

    private static boolean calls(AbstractInsnNode instruction, Pattern methods) {
        return instruction instanceof MethodInsnNode call
                && methods.matcher(call.owner + " " + call.name).matches();
    }

    private static boolean isCreation(AbstractInsnNode source) {
        return source.getOpcode() == Opcodes.NEW || source.getOpcode() == Opcodes.ACONST_NULL || calls(source, CREATES);
    }

    /** How many values from the top of the stack the instruction may keep a reference to. */
    private static int operandsKept(AbstractInsnNode instruction) {
        if (instruction instanceof InvokeDynamicInsnNode dynamic) {
            return dynamic.name.startsWith("makeConcat") ? 0 : Type.getArgumentCount(dynamic.desc);
        } else if (calls(instruction, KEEPS_NO_ARGUMENT)) {
            return 0;
        } else if (instruction instanceof MethodInsnNode call) {
            boolean view = call.getOpcode() != Opcodes.INVOKESTATIC
                    && VIEW.matcher(Type.getReturnType(call.desc).getDescriptor())
                            .matches();
            return Type.getArgumentCount(call.desc) + (view ? 1 : 0);
        }
        int opcode = instruction.getOpcode();
        return Instructions.isAssignment(instruction) || opcode == Opcodes.AASTORE || opcode == Opcodes.ARETURN ? 1 : 0;
    }
}
