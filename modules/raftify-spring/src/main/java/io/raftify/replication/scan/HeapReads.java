package io.raftify.replication.scan;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.ReplicatedBeanException;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StreamedState;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.analysis.Finding;
import io.raftify.replication.analysis.HeldObjects;
import io.raftify.replication.analysis.Inspection;
import io.raftify.replication.analysis.Reviews;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.UnknownReachException;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.state.StreamedPart;
import io.raftify.replication.stored.RangeMap;
import io.raftify.replication.support.Declarations;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Finds out whether a method can read replicated state in the heap, which a snapshot query must not do because commands change it
 * meanwhile. It follows the application's code, and the objects in the fields that this code reads.
 */
public final class HeapReads implements HeldObjects.Guide {

    private final Collection<ReplicatedBean> beans;
    private final ClassFiles files;
    private final ApplicationCode application;

    /** The names of the fields and objects that hold heap state, as {@code Class.field}. */
    private final Map<Field, String> stateFields = new HashMap<>();

    private final IdentityHashMap<Object, String> stateObjects = new IdentityHashMap<>();

    private final SortedSet<String> found = new TreeSet<>();

    private HeapReads(Collection<ReplicatedBean> beans, ClassFiles files) {
        this.beans = beans.stream().filter(HeapReads::isOfApplication).toList();
        this.files = files;
        this.application = new ApplicationCode(
                this.beans.stream().<Class<?>>map(ReplicatedBean::type).toList());
        this.beans.forEach(this::addStateOf);
    }

    /**
     * The heap state that the method can read, as {@code Class.field}.
     *
     * @throws UnknownReachException if the code cannot be followed
     */
    public static SortedSet<String> of(Method method, Collection<ReplicatedBean> beans) {
        HeapReads reads = new HeapReads(beans, new ClassFiles());
        return reads.by(method, reads.application::isNearABean);
    }

    private SortedSet<String> by(Method method, Predicate<Class<?>> followed) {
        found.clear();
        if (!stateFields.isEmpty()) {
            HeldObjects objects = new HeldObjects(files, followed, this);
            beans.forEach(bean -> objects.hold(bean.target()));
            objects.graph().call(method);
            objects.complete();
        }
        return new TreeSet<>(found);
    }

    /**
     * Checks every snapshot query.
     *
     * @param skipped receives the warning for each query that cannot be checked
     * @return the reads that pass through a jar with other package names, which are findings
     * @throws ReplicatedBeanException if one can read heap state
     */
    static List<Finding> check(Collection<ReplicatedBean> beans, ClassFiles files, Consumer<String> skipped) {
        SingletonSupplier<HeapReads> reads = SingletonSupplier.of(() -> new HeapReads(beans, files));
        List<Finding> findings = new ArrayList<>();
        for (ReplicatedBean bean : beans) {
            bean.queries().forEach((method, freshness) -> {
                if (freshness.snapshotTimeout() != null) {
                    reads.obtain().check(bean, method, findings, skipped);
                }
            });
        }
        return findings;
    }

    private void check(ReplicatedBean bean, Method method, List<Finding> findings, Consumer<String> skipped) {
        SortedSet<String> fields;
        try {
            fields = by(method, application::isNearABean);
            if (fields.isEmpty()) {
                by(method, application::contains).stream()
                        .filter(field -> !isReviewed(bean, method, field))
                        .forEach(field -> findings.add(finding(bean, method, field)));
            }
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

    private boolean isReviewed(ReplicatedBean bean, Method query, String fieldName) {
        Stream<Field> fields = stateFields.keySet().stream().filter(field -> fieldName.equals(stateFields.get(field)));
        return Stream.<AnnotatedElement>concat(Stream.of(query, query.getDeclaringClass(), bean.type()), fields)
                .anyMatch(each -> Reviews.cover(each, Deterministic.Kind.LOCAL_READ));
    }

    private static Finding finding(ReplicatedBean bean, Method query, String field) {
        return new Finding(
                new Finding.Place(
                        bean.type(),
                        bean.type().getSimpleName(),
                        "the snapshot query " + Declarations.describe(query),
                        null),
                new Finding.Problem(
                        Deterministic.Kind.LOCAL_READ,
                        "can read " + field,
                        field,
                        "commands change that field while the query runs.",
                        "Keep that state in a StoredMap."));
    }

    /** The timer table has no queries. */
    private static boolean isOfApplication(ReplicatedBean bean) {
        StreamedPart streamed = bean.state().streamed();
        return streamed == null || !streamed.isBounded();
    }

    private void addStateOf(ReplicatedBean bean) {
        Inspection inspection = Inspection.of(files, bean.type(), StreamedState.class);
        boolean streamed = bean.state().streamed() != null;
        ReflectionUtils.doWithFields(bean.type(), field -> {
            boolean isState = field.isAnnotationPresent(ReplicatedState.class)
                    || inspection.stateFields().contains(field.getName())
                    || (streamed && !Modifier.isFinal(field.getModifiers()) && isValue(field));
            if (!isState || Modifier.isStatic(field.getModifiers())) {
                return;
            }
            Object value = valueOf(field, bean.target());
            if (!canHoldHeapState(field, value)) {
                return;
            }
            String name = field.getDeclaringClass().getSimpleName() + "." + field.getName();
            if (!inspection.possibleViews().contains(field.getName())) {
                stateFields.put(field, name);
                if (value != null && !isValue(field) && !HeldObjects.isShared(value)) {
                    stateObjects.put(value, name);
                }
            }
        });
    }

    private static boolean canHoldHeapState(Field field, @Nullable Object value) {
        boolean staysNull = value == null && Modifier.isFinal(field.getModifiers());
        return !staysNull
                && !isStored(value)
                && !(value instanceof Advised)
                && ApplicationCode.classesIn(field).noneMatch(StoredIndex.class::equals);
    }

    private static boolean isValue(Field field) {
        return ValueType.of(ResolvableType.forField(field)).isImmutable();
    }

    /** Whether the type is a value, or a collection or map of values, and so holds no callback. */
    private static boolean isData(ResolvableType type) {
        boolean container =
                Collection.class.isAssignableFrom(type.toClass()) || Map.class.isAssignableFrom(type.toClass());
        return ValueType.of(type).isImmutable()
                || (container && Stream.of(type.getGenerics()).allMatch(HeapReads::isData));
    }

    private static boolean isStored(@Nullable Object value) {
        return RangeMap.isView(value);
    }

    @Override
    public boolean entersField(Field field) {
        return !isFound(stateFields.get(field)) && !Modifier.isStatic(field.getModifiers());
    }

    @Override
    public boolean entersObject(Object value) {
        return !isStored(value) && !isFound(stateObjects.get(value));
    }

    @Override
    public boolean mayHoldCallbacks(Field field) {
        return !isData(ResolvableType.forField(field));
    }

    private boolean isFound(@Nullable String state) {
        if (state != null) {
            found.add(state);
        }
        return state != null;
    }

    private static @Nullable Object valueOf(Field field, Object owner) {
        ReflectionUtils.makeAccessible(field);
        return ReflectionUtils.getField(field, owner);
    }
}
