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
import io.raftify.asm.tree.VarInsnNode;
import io.raftify.asm.tree.analysis.Analyzer;
import io.raftify.asm.tree.analysis.AnalyzerException;
import io.raftify.asm.tree.analysis.SourceInterpreter;
import io.raftify.asm.tree.analysis.SourceValue;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.util.ReflectionUtils;

/**
 * Finds out whether a method of a bean may depend on the order of a collection that it receives. Only the uses that are known not to are
 * exempt. It follows calls of the bean's own methods.
 *
 * @since 0.1.0
 */
@NullMarked
public final class ArgumentOrder {

    /**
     * How a method uses an argument whose order it does not read itself.
     *
     * @param searched whether it looks up elements, which a comparator decides
     * @param addedTo the fields of the bean whose collections receive all elements, and may keep their order
     */
    public record Uses(boolean searched, Set<Field> addedTo) {}

    private static final Set<String> VIEWS = Set.of("keySet", "values", "entrySet");
    private static final Set<String> SIZES = Set.of("size", "isEmpty");
    private static final Set<String> SEARCHES = Set.of("contains", "containsKey", "get", "getOrDefault");
    private static final Set<String> SEARCHES_IN_ARGUMENT = Set.of("containsAll", "removeAll", "retainAll");
    private static final Set<String> ADDITIONS = Set.of("addAll", "putAll");
    private static final Set<String> HASHED = Set.of("java/util/HashSet", "java/util/HashMap");
    private static final Set<String> UNORDERED_COPIES = Set.of("java/util/Set.copyOf", "java/util/Map.copyOf");

    private static final Set<String> ITERATIONS =
            Set.of("iterator", "stream", "forEach", "toArray", "toString", "containsAll", "containsValue");
    private static final Pattern COPIES = Pattern.compile("java/util/\\w*(Set|Map|List) (<init>|copyOf|addAll|putAll)");

    private final Class<?> beanClass;

    /** The class of the parameter, if reading it in order is exempt too. */
    private final @Nullable Class<?> readable;

    private final Set<List<Object>> visited = new HashSet<>();
    private final Set<Field> addedTo = new HashSet<>();
    private boolean searched;

    private ArgumentOrder(Class<?> beanClass, @Nullable Class<?> readable) {
        this.readable = readable;
        this.beanClass = beanClass;
    }

    /** Returns null if the method may depend on the order of the parameter, or passes it to code that is not followed. */
    public static @Nullable Uses usesOf(Class<?> beanClass, Method method, int parameter) {
        return usesOf(new ArgumentOrder(beanClass, null), method, parameter);
    }

    /** Whether the method is known to neither add to nor keep the parameter, or the sets and maps in it if it is a record. */
    public static boolean onlyReads(Class<?> beanClass, Method method, int parameter) {
        return usesOf(new ArgumentOrder(beanClass, method.getParameterTypes()[parameter]), method, parameter) != null;
    }

    private static @Nullable Uses usesOf(ArgumentOrder order, Method method, int parameter) {
        try {
            return order.ignoresOrder(method, parameter + 1)
                    ? new Uses(order.searched, Set.copyOf(order.addedTo))
                    : null;
        } catch (IOException | AnalyzerException | RuntimeException | LinkageError unreadable) {
            LoggerFactory.getLogger(ArgumentOrder.class).debug("{} counts as using the order", method, unreadable);
            return null;
        }
    }

    /** The operand is the argument's position in a call, where a receiver comes first. */
    private boolean ignoresOrder(Method method, int operand) throws IOException, AnalyzerException {
        if (!visited.add(List.of(method, operand))) {
            return true;
        }
        ClassNode owner = ClassFiles.withoutLines(method.getDeclaringClass());
        MethodNode code = owner.methods.stream()
                .filter(each ->
                        each.name.equals(method.getName()) && each.desc.equals(Type.getMethodDescriptor(method)))
                .findFirst()
                .orElseThrow();
        if (code.instructions.size() == 0) {
            return false;
        }
        Operands flow = new Operands(!Modifier.isStatic(method.getModifiers()));
        new Analyzer<>(flow).analyze(owner.name, code);
        return allUsesIgnoreOrder(flow, flow.parameters.get(operand));
    }

    private boolean allUsesIgnoreOrder(Operands flow, AbstractInsnNode argument) throws IOException, AnalyzerException {
        for (Map.Entry<AbstractInsnNode, List<SourceValue>> use : flow.operands.entrySet()) {
            for (int i = 0; i < use.getValue().size(); i++) {
                if (use.getValue().get(i).insns.contains(argument) && !ignoresOrder(flow, use.getKey(), i)) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean ignoresOrder(Operands flow, AbstractInsnNode use, int operand)
            throws IOException, AnalyzerException {
        if (readable != null && reads(flow, use, operand, readable)) {
            return true;
        }
        if (!(use instanceof MethodInsnNode call)) {
            return use.getOpcode() == Opcodes.IFNULL || use.getOpcode() == Opcodes.IFNONNULL;
        }
        if (call.owner.equals("kotlin/jvm/internal/Intrinsics")) {
            return call.name.startsWith("checkNotNull");
        }
        if (call.getOpcode() == Opcodes.INVOKESTATIC && UNORDERED_COPIES.contains(call.owner + "." + call.name)) {
            return true;
        }
        if (call.getOpcode() == Opcodes.INVOKESTATIC
                || flow.isThis(flow.of(call).get(0))) {
            Method own = ownMethod(call);
            return own != null && ignoresOrder(own, operand);
        }
        if (!call.owner.startsWith("java/util/") && !call.owner.equals("io/raftify/replication/StoredMap")) {
            return false;
        }
        if ((operand == 0 ? SEARCHES : SEARCHES_IN_ARGUMENT).contains(call.name)) {
            searched = true;
            return true;
        }
        if (operand == 0) {
            return SIZES.contains(call.name);
        }
        if (call.name.equals("<init>")) {
            return HASHED.contains(call.owner);
        }
        return operand == 1
                && ADDITIONS.contains(call.name)
                && !flow.of(call).get(0).insns.isEmpty()
                && flow.of(call).get(0).insns.stream().allMatch(receiver -> isKnownTarget(flow, receiver));
    }

    private boolean reads(Operands flow, AbstractInsnNode use, int operand, Class<?> parameter)
            throws IOException, AnalyzerException {
        if (use instanceof InvokeDynamicInsnNode dynamic) {
            if (dynamic.bsmArgs.length < 2 || !(dynamic.bsmArgs[1] instanceof Handle body)) {
                return dynamic.name.startsWith("makeConcat");
            }
            Method own = ownMethod(
                    new MethodInsnNode(Opcodes.INVOKEVIRTUAL, body.getOwner(), body.getName(), body.getDesc()));
            return own != null
                    ? ignoresOrder(own, operand)
                    : body.getOwner().startsWith("java/util/") && SEARCHES.contains(body.getName());
        }
        if (!(use instanceof MethodInsnNode call)) {
            return false;
        }
        if (operand > 0 || call.getOpcode() == Opcodes.INVOKESTATIC) {
            return COPIES.matcher(call.owner + " " + call.name).matches();
        }
        if (parameter.isRecord() && call.owner.equals(Type.getInternalName(parameter))) {
            for (RecordComponent component : parameter.getRecordComponents()) {
                if (component.getName().equals(call.name) && call.desc.startsWith("()")) {
                    return Stream.of(Set.class, Map.class, Queue.class).noneMatch(component.getType()::isAssignableFrom)
                            || allUsesIgnoreOrder(flow, call);
                }
            }
        }
        return call.owner.startsWith("java/") && ITERATIONS.contains(call.name);
    }

    private boolean isKnownTarget(Operands flow, AbstractInsnNode source) {
        if (source instanceof TypeInsnNode created) {
            return HASHED.contains(created.desc);
        }
        if (!(source instanceof FieldInsnNode read)
                || read.getOpcode() != Opcodes.GETFIELD
                || !flow.isThis(flow.of(read).get(0))) {
            return false;
        }
        Class<?> owner = ownClass(read.owner);
        Field field = owner == null ? null : ReflectionUtils.findField(owner, read.name);
        if (field != null) {
            addedTo.add(field);
        }
        return field != null;
    }

    private @Nullable Method ownMethod(MethodInsnNode call) {
        Class<?> owner = ownClass(call.owner);
        Method named = owner == null ? null : find(owner, call);
        boolean overridable =
                named != null && call.getOpcode() == Opcodes.INVOKEVIRTUAL && !Modifier.isPrivate(named.getModifiers());
        return overridable ? find(beanClass, call) : named;
    }

    private @Nullable Class<?> ownClass(String internalName) {
        return hierarchy(beanClass)
                .filter(type -> Type.getInternalName(type).equals(internalName))
                .findFirst()
                .orElse(null);
    }

    private static @Nullable Method find(Class<?> from, MethodInsnNode call) {
        return hierarchy(from)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> method.getName().equals(call.name)
                        && Type.getMethodDescriptor(method).equals(call.desc))
                .findFirst()
                .orElse(null);
    }

    private static Stream<Class<?>> hierarchy(Class<?> from) {
        return Stream.iterate(from, type -> type != Object.class, Class::getSuperclass);
    }

    /** Records where the operands of each instruction come from. It looks through copies, casts and the views of a map. */
    private static final class Operands extends SourceInterpreter {

        /** Instructions that are not in the code, and stand for the parameters. */
        final List<AbstractInsnNode> parameters = new ArrayList<>();

        final Map<AbstractInsnNode, List<SourceValue>> operands = new HashMap<>();
        private final boolean hasThis;

        Operands(boolean hasThis) {
            super(Opcodes.ASM9);
            this.hasThis = hasThis;
        }

        List<SourceValue> of(AbstractInsnNode instruction) {
            return operands.getOrDefault(instruction, List.of());
        }

        boolean isThis(SourceValue value) {
            return hasThis && value.insns.equals(Set.of(parameters.get(0)));
        }

        @Override
        public SourceValue newParameterValue(boolean isInstanceMethod, int local, Type type) {
            AbstractInsnNode parameter = new VarInsnNode(Opcodes.ALOAD, local);
            parameters.add(parameter);
            return new SourceValue(type.getSize(), parameter);
        }

        @Override
        public SourceValue copyOperation(AbstractInsnNode instruction, SourceValue value) {
            return value;
        }

        @Override
        public SourceValue unaryOperation(AbstractInsnNode instruction, SourceValue value) {
            if (instruction.getOpcode() == Opcodes.CHECKCAST) {
                return value;
            }
            operands.put(instruction, List.of(value));
            return super.unaryOperation(instruction, value);
        }

        @Override
        public SourceValue binaryOperation(AbstractInsnNode instruction, SourceValue first, SourceValue second) {
            operands.put(instruction, List.of(first, second));
            return super.binaryOperation(instruction, first, second);
        }

        @Override
        public SourceValue ternaryOperation(
                AbstractInsnNode instruction, SourceValue first, SourceValue second, SourceValue third) {
            operands.put(instruction, List.of(first, second, third));
            return super.ternaryOperation(instruction, first, second, third);
        }

        @Override
        public SourceValue naryOperation(AbstractInsnNode instruction, List<? extends SourceValue> values) {
            if (instruction instanceof MethodInsnNode call
                    && (call.owner.equals("java/util/Objects")
                            ? call.name.equals("requireNonNull")
                            : call.owner.startsWith("java/util/") && values.size() == 1 && VIEWS.contains(call.name))) {
                return values.get(0);
            }
            operands.put(instruction, List.copyOf(values));
            return super.naryOperation(instruction, values);
        }
    }
}
