package io.raftify.replication.scan;

import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.StreamedState;
import io.raftify.replication.bytecode.CallGraph;
import io.raftify.replication.bytecode.FrameworkClasses;
import io.raftify.replication.bytecode.LibraryCode;
import io.raftify.replication.bytecode.StateAccessors;
import io.raftify.replication.bytecode.UnknownReachException;
import io.raftify.replication.encoding.ImmutableTypes;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.state.StreamedPart;
import io.raftify.replication.stored.RangeMap;
import io.raftify.replication.support.Declarations;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Finds out whether a method can read replicated state in the heap, which a snapshot query must not do because commands change it
 * meanwhile. It follows the application's code, and the objects in the fields that this code reads.
 */
public final class HeapReads {

    private final Collection<ReplicatedBean> beans;
    private final List<FrameworkClasses> frameworks;
    private final CallGraph code;

    /** The names of the fields and objects that hold heap state, as {@code Class.field}. */
    private final Map<Field, String> stateFields = new HashMap<>();

    private final IdentityHashMap<Object, String> stateObjects = new IdentityHashMap<>();
    private final Set<Object> objects = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Field> used = new LinkedHashSet<>();
    private final SortedSet<String> found = new TreeSet<>();

    private HeapReads(Collection<ReplicatedBean> beans) {
        this.beans = beans.stream().filter(HeapReads::isOfApplication).toList();
        this.frameworks = this.beans.stream()
                .map(bean -> FrameworkClasses.forBean(bean.type()))
                .toList();
        this.code = CallGraph.ofApplication(this::isLibrary, access -> use(access.field()));
        this.beans.forEach(this::addStateOf);
    }

    /**
     * The heap state that the method can read, as {@code Class.field}.
     *
     * @throws UnknownReachException if the code cannot be followed
     */
    public static SortedSet<String> of(Method method, Collection<ReplicatedBean> beans) {
        HeapReads reads = new HeapReads(beans);
        if (!reads.stateFields.isEmpty()) {
            reads.beans.forEach(bean -> reads.hold(bean.target()));
            reads.code.call(method);
            reads.code.complete();
        }
        return reads.found;
    }

    /**
     * Checks every snapshot query.
     *
     * @param skipped receives the warning for each query that cannot be checked
     * @throws ReplicatedBeanException if one can read heap state
     */
    static void check(Collection<ReplicatedBean> beans, Consumer<String> skipped) {
        for (ReplicatedBean bean : beans) {
            bean.queries().forEach((method, freshness) -> {
                if (freshness.snapshotTimeout() != null) {
                    check(bean, method, beans, skipped);
                }
            });
        }
    }

    private static void check(
            ReplicatedBean bean, Method method, Collection<ReplicatedBean> beans, Consumer<String> skipped) {
        SortedSet<String> fields;
        try {
            fields = of(method, beans);
        } catch (UnknownReachException | LinkageError unknown) {
            skipped.accept("The snapshot query " + Declarations.describe(method) + " of bean '" + bean.name()
                    + "' is not checked for reads of heap state: " + unknown.getMessage()
                    + ". Make sure that it reads only stored maps.");
            return;
        }
        if (!fields.isEmpty()) {
            throw new ReplicatedBeanException(
                    bean.name(),
                    bean.type(),
                    method,
                    "The snapshot query can read " + String.join(", ", fields)
                            + ". A snapshot holds only stored maps, so commands would change that state while the query runs.",
                    "Keep that state in a StoredMap, or read it in another query and pass it as an argument.");
        }
    }

    /** The timer table has no queries. */
    private static boolean isOfApplication(ReplicatedBean bean) {
        StreamedPart streamed = bean.state().streamed();
        return streamed == null || !streamed.isBounded();
    }

    private void addStateOf(ReplicatedBean bean) {
        Set<String> mutable = StateAccessors.stateFields(bean.type(), StreamedState.class);
        boolean streamed = bean.state().streamed() != null;
        ReflectionUtils.doWithFields(bean.type(), field -> {
            boolean isState = field.isAnnotationPresent(ReplicatedState.class)
                    || mutable.contains(field.getName())
                    || (streamed && !Modifier.isFinal(field.getModifiers()) && isValue(field));
            if (!isState || Modifier.isStatic(field.getModifiers())) {
                return;
            }
            Object value = valueOf(field, bean.target());
            if (!isStored(value) && !(value instanceof Advised)) {
                String name = field.getDeclaringClass().getSimpleName() + "." + field.getName();
                stateFields.put(field, name);
                if (value != null && !isValue(field) && !isShared(value)) {
                    stateObjects.put(value, name);
                }
            }
        });
    }

    private static boolean isValue(Field field) {
        return ImmutableTypes.contains(ResolvableType.forField(field));
    }

    /** Whether the type is a value, or a collection or map of values, and so holds no callback. */
    private static boolean isData(ResolvableType type) {
        boolean container =
                Collection.class.isAssignableFrom(type.toClass()) || Map.class.isAssignableFrom(type.toClass());
        return ImmutableTypes.contains(type)
                || (container && Stream.of(type.getGenerics()).allMatch(HeapReads::isData));
    }

    /** Such as {@code List.of()}, which unrelated fields hold too. */
    private static boolean isShared(Object value) {
        return value.getClass()
                .getName()
                .matches("java\\.util\\.(ImmutableCollections|Collections\\$Empty|Optional).*");
    }

    private static boolean isStored(@Nullable Object value) {
        return RangeMap.isView(value);
    }

    private void hold(Object object) {
        if (objects.add(object)) {
            code.hold(object.getClass());
            List.copyOf(used).forEach(field -> follow(field, object));
        }
    }

    private void use(Field field) {
        String state = stateFields.get(field);
        if (state != null) {
            found.add(state);
        } else if (!Modifier.isStatic(field.getModifiers()) && used.add(field)) {
            if (!isData(ResolvableType.forField(field))) {
                code.holdCallbacksOf(field);
            }
            List.copyOf(objects).forEach(object -> follow(field, object));
        }
    }

    private void follow(Field field, Object owner) {
        if (field.getDeclaringClass().isInstance(owner)) {
            follow(valueOf(field, owner));
        }
    }

    private void follow(@Nullable Object value) {
        if (value == null || isStored(value)) {
            return;
        }
        String state = stateObjects.get(value);
        if (state != null) {
            found.add(state);
        } else if (value instanceof Advised proxy) {
            follow(AopProxyUtils.getSingletonTarget(proxy));
        } else if (value.getClass().isHidden()) {
            followLambda(value);
        } else if (!isLibrary(value.getClass())) {
            hold(value);
        } else if (value.getClass().getName().matches("kotlin\\.\\w+LazyImpl") && objects.add(value)) {
            // Kotlin's 'by lazy' holds its initializer, and later its value.
            ReflectionUtils.doWithLocalFields(value.getClass(), held -> follow(valueOf(held, value)));
        }
    }

    /** A lambda in a field has no class file, so it counts as any of the lambdas of its class with that interface. */
    private void followLambda(Object lambda) {
        if (!isLibrary(lambda.getClass().getNestHost()) && objects.add(lambda)) {
            code.holdLambda(lambda.getClass());
            ReflectionUtils.doWithLocalFields(lambda.getClass(), captured -> follow(valueOf(captured, lambda)));
        }
    }

    /** The application's classes are those near a replicated bean: in its jar, or below the same two package names. */
    private boolean isLibrary(Class<?> type) {
        return LibraryCode.contains(type)
                || frameworks.stream().allMatch(framework -> framework.contains(type.getName()))
                || beans.stream()
                        .flatMap(bean -> Declarations.levels(bean.type()).stream())
                        .noneMatch(own -> rootOf(own).equals(rootOf(type))
                                || sourceOf(own).equals(sourceOf(type)));
    }

    private static String rootOf(Class<?> type) {
        return type.getPackageName().replaceFirst("^([^.]*\\.[^.]*)\\..*", "$1");
    }

    private static String sourceOf(Class<?> type) {
        return String.valueOf(type.getProtectionDomain().getCodeSource());
    }

    private static @Nullable Object valueOf(Field field, Object owner) {
        ReflectionUtils.makeAccessible(field);
        return ReflectionUtils.getField(field, owner);
    }
}
