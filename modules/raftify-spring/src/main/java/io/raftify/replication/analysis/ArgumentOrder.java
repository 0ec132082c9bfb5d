package io.raftify.replication.analysis;

import io.raftify.asm.Opcodes;
import io.raftify.asm.Type;
import io.raftify.asm.tree.FieldInsnNode;
import io.raftify.asm.tree.TypeInsnNode;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.ValueSources;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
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

    private static final Pattern SAME_ORDER =
            Pattern.compile("java/util/(Objects requireNonNull\\(|\\S+ " + Views.OF_WHOLE + "\\(\\))");
    private static final Set<String> SIZES = Set.of("size", "isEmpty");
    private static final Set<String> SEARCHES = Set.of("contains", "containsKey", "get", "getOrDefault");
    private static final Set<String> SEARCHES_IN_ARGUMENT = Set.of("containsAll", "removeAll", "retainAll");
    private static final Set<String> ADDITIONS = Set.of("addAll", "putAll");
    private static final Set<String> HASHED = Set.of("java/util/HashSet", "java/util/HashMap");
    private static final Pattern IGNORES_ORDER =
            Pattern.compile("java/util/(Set|Map) copyOf\\(|kotlin/jvm/internal/Intrinsics checkNotNull");

    private static final Set<String> ITERATIONS =
            Set.of("iterator", "stream", "forEach", "toArray", "toString", "containsAll", "containsValue");
    private static final Pattern COPIES = Pattern.compile("java/util/\\w*(Set|Map|List) (<init>|copyOf|addAll|putAll)");

    private final ClassFiles files = new ClassFiles();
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
            return order.methodIgnoresOrder(method, parameter + 1)
                    ? new Uses(order.searched, Set.copyOf(order.addedTo))
                    : null;
        } catch (RuntimeException | LinkageError unreadable) {
            LoggerFactory.getLogger(ArgumentOrder.class).debug("{} counts as using the order", method, unreadable);
            return null;
        }
    }

    /** The operand is the argument's position in a call, where a receiver comes first. */
    private boolean methodIgnoresOrder(Method method, int operand) {
        return !visited.add(List.of(method, operand))
                || files.code(method)
                        .anyMatch(code -> !code.sites().isEmpty()
                                && code.acceptsAllUses(ValueSources.argument(operand), this::ignoresOrder));
    }

    private boolean ignoresOrder(Site use, int operand) {
        if (!(use instanceof Call call)) {
            return Set.of(Opcodes.IFNULL, Opcodes.IFNONNULL, Opcodes.CHECKCAST).contains(use.opcode());
        }
        if (!call.isLater() && call.is(SAME_ORDER)) {
            return call.code().acceptsAllUses(call.instruction()::equals, this::ignoresOrder);
        }
        if (readable != null && reads(call, operand, readable)) {
            return true;
        }
        if (call.isLater()) {
            return false;
        }
        if (call.is(IGNORES_ORDER)) {
            return true;
        }
        if (call.isStatic() || call.code().isThis(call.receiver())) {
            Method own = ownMethod(call);
            return own != null && methodIgnoresOrder(own, operand);
        }
        if (!call.owner().startsWith("java/util/") && !call.owner().equals("io/raftify/replication/StoredMap")) {
            return false;
        }
        if ((operand == 0 ? SEARCHES : SEARCHES_IN_ARGUMENT).contains(call.name())) {
            searched = true;
            return true;
        }
        if (operand == 0) {
            return SIZES.contains(call.name());
        }
        if (call.name().equals("<init>")) {
            return HASHED.contains(call.owner());
        }
        return operand == 1
                && ADDITIONS.contains(call.name())
                && !call.receiver().insns.isEmpty()
                && files.sources(call.receiver()).allMatch(this::isKnownTarget);
    }

    private boolean reads(Call call, int operand, Class<?> parameter) {
        if (call.isLater()) {
            Method own = ownMethod(call);
            return own != null
                    ? methodIgnoresOrder(own, operand)
                    : call.name().startsWith("makeConcat")
                            || (call.owner().startsWith("java/util/") && SEARCHES.contains(call.name()));
        }
        if (operand > 0 || call.isStatic()) {
            return COPIES.matcher(call.owner() + " " + call.name()).matches();
        }
        if (parameter.isRecord() && call.owner().equals(Type.getInternalName(parameter))) {
            for (RecordComponent component : parameter.getRecordComponents()) {
                if (component.getName().equals(call.name()) && call.passed().isEmpty()) {
                    return Stream.of(Set.class, Map.class, Queue.class).noneMatch(component.getType()::isAssignableFrom)
                            || call.code().acceptsAllUses(call.instruction()::equals, this::ignoresOrder);
                }
            }
        }
        return call.owner().startsWith("java/") && ITERATIONS.contains(call.name());
    }

    private boolean isKnownTarget(Site site) {
        if (site.instruction() instanceof TypeInsnNode created) {
            return HASHED.contains(created.desc);
        }
        if (!(site.instruction() instanceof FieldInsnNode read)
                || read.getOpcode() != Opcodes.GETFIELD
                || !site.code().isThis(site.operand(0))) {
            return false;
        }
        Field field = ReflectionUtils.findField(Classes.load(beanClass, read.owner), read.name);
        if (field != null) {
            addedTo.add(field);
        }
        return field != null;
    }

    private @Nullable Method ownMethod(Call call) {
        Method named = find(call.owner(), call);
        boolean overridable = named != null && call.isVirtual() && !Modifier.isPrivate(named.getModifiers());
        return overridable ? find(Type.getInternalName(beanClass), call) : named;
    }

    /** Searches the class with this internal name and its superclasses, if the bean extends it. */
    private @Nullable Method find(String owner, Call call) {
        return Classes.withSupertypes(beanClass)
                .filter(type -> !type.isInterface())
                .dropWhile(type -> !Type.getInternalName(type).equals(owner))
                .flatMap(type -> Classes.declared(type, call.name() + call.descriptor()))
                .findFirst()
                .orElse(null);
    }
}
