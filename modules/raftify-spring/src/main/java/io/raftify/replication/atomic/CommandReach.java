package io.raftify.replication.atomic;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.StoredMap;
import io.raftify.replication.advice.CommandAwareAdvisor;
import io.raftify.replication.analysis.CallGraph;
import io.raftify.replication.analysis.CallGraph.Access;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.bytecode.ApplicationCode;
import io.raftify.replication.bytecode.LibraryCode;
import io.raftify.replication.bytecode.UnknownReachException;
import io.raftify.replication.model.CommandAwareClock;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.scan.ReplicatedMethodAdvisor;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Finds the beans whose state a command can change. It follows the command's code, the objects in the fields that this code reads,
 * and the beans that may share a mutable object with those.
 */
@NullMarked
public final class CommandReach {

    private static final int MAX_OBJECTS = 500;

    /** Each command of a linked model would otherwise walk all of it, to find that it reaches nearly every bean. */
    private static final int MAX_MUTABLE_TYPES = 256;

    /** A field that is not final, and the values for which the analysis holds. */
    record Assumption(Field field, @Nullable Object owner, Predicate<@Nullable Object> expected) {

        boolean holds() {
            return expected.test(BeanFootprint.valueOf(field, owner));
        }
    }

    /**
     * What a command can reach.
     *
     * @param beans their names, sorted
     * @param fields the replicated fields that its code uses, each as {@code bean.field}
     * @param usesMutableObjects whether it may change anything but stored maps and replicated fields of immutable types
     */
    public record Result(
            List<String> beans,
            Set<String> fields,
            List<Assumption> assumptions,
            boolean mayUseOrder,
            boolean usesMutableObjects) {}

    private final IdentityHashMap<Object, BeanFootprint> byTarget = new IdentityHashMap<>();
    private final CallGraph code;
    private final ApplicationCode application;
    private final Set<String> reached = new TreeSet<>();
    private final Set<String> fields = new TreeSet<>();
    private final Set<Object> objects = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Access> accesses = new LinkedHashSet<>();
    private final List<Assumption> assumptions = new ArrayList<>();
    private final Footprint footprint = new Footprint();

    /** That one, and those of the reached beans. Merging them would copy a linked model for each bean and command. */
    private final List<Footprint> footprints = new ArrayList<>(List.of(footprint));

    /** Whether it can change something outside replicated state, which any streamed bean might serialize. */
    private boolean changesUnmarkedState;

    private boolean reachesStreamedState;
    private boolean usesMutableField;

    private CommandReach(List<BeanFootprint> beans, ClassFiles files, ApplicationCode application) {
        this.application = application;
        beans.forEach(bean -> byTarget.put(bean.bean().target(), bean));
        this.code = new CallGraph(files, this::access);
    }

    /** Finds the beans that the command can reach, or throws {@link UnknownReachException} if it may be any bean. */
    public static Result of(Object target, ReplicatedMethod method, List<BeanFootprint> beans, ClassFiles files) {
        CommandReach reach = new CommandReach(beans, files, new ApplicationCode(List.of(method.beanClass())));
        reach.addObject(target);
        method.argumentTypes().forEach(type -> reach.addArgument(ResolvableType.forType(type)));
        reach.code.call(method.method());
        int before;
        do {
            reach.code.complete();
            before = reach.reached.size();
            for (BeanFootprint bean : beans) {
                // Nothing passes between a library bean and any other.
                if (!ReplicatedBean.isLibrary(method.beanClass())
                        && !ReplicatedBean.isLibrary(bean.bean().type())
                        && !reach.reached.contains(bean.bean().name())
                        && reach.mayShareWith(bean)) {
                    reach.addObject(bean.bean().target());
                }
            }
        } while (reach.reached.size() > before);
        return new Result(
                List.copyOf(reach.reached),
                Set.copyOf(reach.fields),
                List.copyOf(reach.assumptions),
                reach.code.mayUseOrder(),
                reach.usesMutableField || reach.changesUnmarkedState || reach.reachesStreamedState);
    }

    private boolean mayShareWith(BeanFootprint bean) {
        return footprints.stream().anyMatch(own -> own.overlaps(bean.marked()) || own.overlaps(bean.streamed()))
                || bean.marked().isOpen()
                || (bean.isStreamed() && changesUnmarkedState)
                || (bean.streamed().isOpen()
                        && (reachesStreamedState || footprints.stream().anyMatch(Footprint::hasReplaceableObjects)));
    }

    /** Deserialization creates new objects, but leaves transient fields as their constructor set them. */
    private void addArgument(ResolvableType type) {
        for (Class<?> each : addValuesOf(type).classes()) {
            ClassModel.of(each).instanceFields().forEach(field -> {
                if (Modifier.isTransient(field.getModifiers())
                        && !ValueType.of(ResolvableType.forField(field)).isImmutable()) {
                    throw unknown(field, "which is transient");
                }
            });
        }
    }

    private Footprint addValuesOf(ResolvableType type) {
        Footprint values = new Footprint();
        values.add(type);
        instantiate(values, type.toString());
        return values;
    }

    private void instantiate(Footprint values, String name) {
        if (values.isOpen()) {
            throw new UnknownReachException(name + " can hold objects of any class");
        }
        if (values.mutableTypes() > MAX_MUTABLE_TYPES) {
            throw new UnknownReachException(name + " has more than " + MAX_MUTABLE_TYPES + " mutable types");
        }
        values.classes().forEach(code::instantiate);
    }

    private void addObject(Object object) {
        if (!objects.add(object)) {
            return;
        }
        if (objects.size() > MAX_OBJECTS) {
            throw new UnknownReachException("it uses more than " + MAX_OBJECTS + " objects");
        }
        footprint.addObject(object);
        code.instantiate(object.getClass());
        BeanFootprint bean = byTarget.get(object);
        if (bean != null) {
            addBean(bean);
        }
        List.copyOf(accesses).forEach(access -> accessOn(object, access));
    }

    private void addBean(BeanFootprint bean) {
        if (isOpaque(bean.bean().type())) {
            throw new UnknownReachException("bean '" + bean.bean().name() + "' extends a library class");
        }
        reached.add(bean.bean().name());
        reachesStreamedState |= bean.isStreamed();
        footprints.add(bean.marked());
        footprints.add(bean.streamed());
        instantiate(bean.marked(), bean.bean().name());
        bean.customContainers().forEach((field, container) -> {
            if (LibraryCode.contains(container.getClass())) {
                throw unknown(field, "which may be a view of another collection");
            }
            addObject(container);
        });
    }

    private void access(Access access) {
        if (!accesses.add(access)) {
            return;
        }
        Field field = access.field();
        boolean isStatic = Modifier.isStatic(field.getModifiers());
        ResolvableType type = ResolvableType.forField(field);
        if (!isStatic && !Enum.class.isAssignableFrom(field.getDeclaringClass())) {
            List.copyOf(objects).forEach(object -> accessOn(object, access));
        } else if (access.write()) {
            changesUnmarkedState = true;
        } else if (isConstant(type) || (field.isSynthetic() && type.isArray())) {
            addValuesOf(type);
        } else if (isStatic && isInitialized(field.getDeclaringClass())) {
            read(field, type, null);
        } else {
            // Reading it here could run a static initializer earlier than the application would.
            throw unknown(field, "a global of a mutable type");
        }
    }

    private boolean isInitialized(Class<?> type) {
        return !type.isInterface() && objects.stream().anyMatch(type::isInstance);
    }

    private void accessOn(Object owner, Access access) {
        Field field = access.field();
        if (Modifier.isStatic(field.getModifiers())
                || !field.getDeclaringClass().isInstance(owner)) {
            return;
        }
        ResolvableType type = ResolvableType.forField(field, owner.getClass());
        BeanFootprint bean = byTarget.get(owner);
        if (BeanFootprint.isMarked(field) && bean != null) {
            fields.add(bean.bean().name() + "." + field.getName());
            usesMutableField |= !ValueType.of(type).isImmutable()
                    && !(BeanFootprint.valueOf(field, owner) instanceof StoredMap<?, ?>);
        } else if (access.write()) {
            mayChange(owner);
        } else if (isConstant(type)) {
            addValuesOf(type);
        } else {
            read(field, type, owner);
        }
    }

    private void mayChange(@Nullable Object owner) {
        BeanFootprint bean = byTarget.get(owner);
        changesUnmarkedState |= bean == null || !bean.isStreamed();
    }

    private static boolean isConstant(ResolvableType type) {
        return ValueType.of(type).isImmutable() || Footprint.isInert(type.toClass());
    }

    @SuppressWarnings("ReferenceEquality")
    private void read(Field field, ResolvableType type, @Nullable Object owner) {
        Object value = BeanFootprint.valueOf(field, owner);
        boolean isFinal = Modifier.isFinal(field.getModifiers());
        Predicate<@Nullable Object> expected = now -> now == value;
        if (holdsOnlyData(type) && (value == null || Footprint.isPlain(value))) {
            expected = now -> now == null || Footprint.isPlain(now);
            addValuesOf(type);
            if (!isFinal || value == null || !isUnmodifiable(type, value)) {
                footprint.add(field, type, value);
                mayChange(owner);
            }
        } else if (value != null) {
            follow(field, value);
        }
        if (!isFinal) {
            assumptions.add(new Assumption(field, owner, expected));
        }
    }

    private static boolean holdsOnlyData(ResolvableType type) {
        return Footprint.isContainer(type.toClass())
                && Footprint.elementsOf(type).stream()
                        .allMatch(element -> isConstant(element.isArray() ? element.getComponentType() : element));
    }

    private static boolean isUnmodifiable(ResolvableType type, Object container) {
        return container.getClass().getName().startsWith("java.util.ImmutableCollections$")
                && Footprint.elementsOf(type).stream().allMatch(CommandReach::isConstant);
    }

    private void follow(Field field, Object value) {
        Class<?> type = value.getClass();
        if (value instanceof Advised proxy) {
            Object target = AopProxyUtils.getSingletonTarget(proxy);
            if (target == null
                    || !Stream.of(proxy.getAdvisors())
                            .map(CommandAwareAdvisor::unwrap)
                            .allMatch(CommandReach::isTransparent)) {
                throw unknown(field, "a proxy that is lazy, scoped or has other advice");
            }
            follow(field, target);
        } else if (type == Object.class || value instanceof CommandAwareClock) {
            return;
        } else if (value instanceof Enum<?> constant) {
            code.instantiate(constant.getDeclaringClass());
        } else if (isOpaque(type)) {
            throw unknown(field, "whose " + field.getType().getSimpleName() + " can lead to any bean");
        } else {
            addObject(value);
        }
    }

    private static boolean isTransparent(Advisor advisor) {
        return advisor instanceof ReplicatedMethodAdvisor
                || advisor.getAdvice() instanceof ExposeInvocationInterceptor
                || advisor.getClass().getPackageName().equals("io.raftify.leadership");
    }

    /** Whether an object has code or fields that the analysis does not see. */
    private boolean isOpaque(Class<?> type) {
        return type != Object.class
                && type != Record.class
                && (type.isArray()
                        || type.isHidden()
                        || LibraryCode.contains(type)
                        || application.isFramework(type.getName())
                        || isOpaque(type.getSuperclass()));
    }

    private static UnknownReachException unknown(Field field, String clause) {
        return new UnknownReachException("it uses " + ClassUtils.getShortName(field.getDeclaringClass()) + "."
                + field.getName() + ", " + clause);
    }
}
