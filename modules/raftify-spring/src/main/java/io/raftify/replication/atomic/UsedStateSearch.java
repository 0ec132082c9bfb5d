package io.raftify.replication.atomic;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.analysis.CallGraph;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.bytecode.Classes;
import io.raftify.replication.bytecode.LibraryCode;
import io.raftify.replication.bytecode.Subclasses;
import io.raftify.replication.bytecode.UnknownReachException;
import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.undo.BeanRoot.Use;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;

/**
 * Finds the replicated fields from which a command can reach the heap state. A rollback in place keeps shared objects intact, so unlike a
 * copy it needs neither the other fields of a bean nor the beans that share objects with it.
 */
final class UsedStateSearch extends CommandReach {

    /** Libraries that log or map JSON. They lead to a replicated bean only through its proxy, which the rollback notices. */
    private static final Pattern DETACHED = Pattern.compile(String.join(
            "|",
            "(tools|com\\.fasterxml)\\.jackson\\..*",
            "com\\.google\\.gson\\..*",
            "org\\.apache\\.logging\\.log4j\\..*",
            "(io\\.github\\.oshai\\.kotlinlogging|mu)\\..*",
            "java\\.lang\\.System\\$Logger.*"));

    /** These methods create objects of classes that the code need not name, or write to an object, which can be the bean itself. */
    private static final Pattern BINDS = Pattern.compile(
            "readValues?(As)?|treeToValue|convertValue|fromJson|getAdapter|readerForUpdating|updateValue|withValueToUpdate");

    /** Matches the name of a class, a {@code #} and the name of a method. */
    private static final Pattern RUNS_GETTERS =
            Pattern.compile(".*\\.jackson\\..*#(write(Value\\w*|Object\\w*|POJO\\w*)?|valueToTree|\\w+POJO|pojoNode)");

    /** The objects of those libraries that hold no data. */
    private static final Pattern TOOLS =
            Pattern.compile(".*(Mapper|Writer|Factory|Type|TypeReference|TypeToken|Gson|Logger|Marker)");

    private record Holder(BeanFootprint bean, Field field) {}

    /** The containers with which the replicated fields begin. Other objects may have got them before the start. */
    private final IdentityHashMap<Object, Holder> ownObjects = new IdentityHashMap<>();

    private final Map<String, Map<Field, Use>> fields = new HashMap<>();
    private final Set<String> streamed = new HashSet<>();

    private UsedStateSearch(
            List<BeanFootprint> beans,
            ClassFiles files,
            ReplicatedMethod command,
            BiPredicate<Class<?>, String> confined) {
        super(beans, command, listener -> new CallGraph(files, listener, UsedStateSearch::isDetached, confined));
        for (BeanFootprint bean : beans) {
            bean.ownObjects().forEach((field, object) -> ownObjects.put(object, new Holder(bean, field)));
        }
    }

    /** Throws {@link UnknownReachException} if the command may use anything. */
    static UsedState find(ReplicatedBean bean, ReplicatedMethod command, List<BeanFootprint> beans, ClassFiles files) {
        Set<String> libraryCalls = new HashSet<>();
        UsedStateSearch search = new UsedStateSearch(beans, files, command, (type, method) -> {
            libraryCalls.add(type.getName() + "#" + method);
            return isDetached(type) && !BINDS.matcher(method).matches();
        });
        search.begin(bean.target(), command);
        search.code.complete();
        if (libraryCalls.stream().anyMatch(RUNS_GETTERS.asMatchPredicate())) {
            search.addGetters(beans);
        }
        for (BeanFootprint other : beans) {
            if (other.isStreamed() && search.changesUnmarkedState) {
                search.streamed.add(other.bean().name());
            }
        }
        return new UsedState(search.fields, search.streamed, List.copyOf(search.assumptions));
    }

    /** Jackson can get any object that the code holds. The start refuses a getter of a replicated bean that writes. */
    private void addGetters(List<BeanFootprint> beans) {
        Set<Class<?>> known = new HashSet<>();
        beans.forEach(bean -> known.add(bean.bean().type()));
        while (!known.containsAll(code.instantiated())) {
            code.instantiated().stream()
                    .filter(known::add)
                    .flatMap(Classes::withSupertypes)
                    .filter(Subclasses::isOfApplication)
                    .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                    .filter(UsedStateSearch::isGetter)
                    .forEach(code::call);
            code.complete();
        }
    }

    private static boolean isGetter(Method method) {
        return method.getParameterCount() == 0
                && !Modifier.isStatic(method.getModifiers())
                && (method.getName().matches("(get|is).+")
                        || method.getDeclaringClass().isRecord()
                        || Stream.of(method.getAnnotations())
                                .map(Annotation::annotationType)
                                .anyMatch(UsedStateSearch::isDetached));
    }

    private static boolean isTool(ResolvableType type) {
        return isDetached(type.toClass())
                && TOOLS.matcher(type.toClass().getName()).matches();
    }

    private static boolean isDetached(Class<?> type) {
        return DETACHED.matcher(type.getName()).matches();
    }

    @Override
    void addBean(BeanFootprint bean) {
        requireKnownCode(bean);
    }

    @Override
    void useMarked(BeanFootprint bean, Field field, ResolvableType type) {
        use(bean, field, Use.FIELD);
    }

    private void use(BeanFootprint bean, Field field, Use use) {
        Map<Field, Use> used = fields.computeIfAbsent(bean.bean().name(), name -> new HashMap<>());
        Use earlier = used.get(field);
        used.put(field, earlier == Use.ALIAS ? earlier : use);
        if (earlier != null) {
            return;
        }
        Footprint values = new Footprint();
        values.add(
                field,
                ResolvableType.forField(field, bean.bean().type()),
                BeanFootprint.valueOf(field, bean.bean().target()));
        instantiate(values, field.getName());
        Object custom = bean.customContainers().get(field);
        if (custom != null) {
            addCodeOf(custom);
        }
    }

    /** A container of the application has callbacks, such as {@code removeEldestEntry}, which also run behind the JDK's wrappers. */
    private void addCodeOf(Object container) {
        List<Object> parts =
                isWrapper(container) ? Contents.behind(container, UsedStateSearch::isWrapper) : List.of(container);
        for (Object part : parts) {
            if (!LibraryCode.contains(part.getClass())) {
                addObject(part);
            }
        }
    }

    private static boolean isWrapper(Object value) {
        return value.getClass().getEnclosingClass() == Collections.class;
    }

    /** A stored value cannot change, but its methods can call back into the command. */
    @Override
    void instantiate(Footprint values, String name) {
        if (values.hasOpenStoredValues()) {
            throw new UnknownReachException(name + " can store objects of any class");
        }
        Set<Class<?>> expanded = new HashSet<>();
        for (List<Class<?>> next = newClassesIn(values, expanded);
                !next.isEmpty();
                next = newClassesIn(values, expanded)) {
            next.forEach(type -> addHiddenCode(type, values));
        }
        super.instantiate(values, name);
    }

    /** The application's concrete classes that are not yet in the set. Adds them to it. */
    private static List<Class<?>> newClassesIn(Footprint values, Set<Class<?>> seen) {
        return Stream.concat(values.types().stream(), values.classes().stream())
                .filter(type -> !Modifier.isAbstract(type.getModifiers()) && Subclasses.isOfApplication(type))
                .filter(seen::add)
                .toList();
    }

    /** A footprint follows the stored form of a class, but its objects can run more code than that form names. */
    private void addHiddenCode(Class<?> type, Footprint values) {
        if (Footprint.isContainer(type) || ConvertedValues.hasConverter(type)) {
            code.instantiate(type);
            ClassModel.of(type).instanceFields().stream()
                    .filter(field -> Subclasses.isOfApplication(field.getDeclaringClass()) && !field.isSynthetic())
                    .forEach(field -> values.add(ResolvableType.forField(field)));
        }
        if (!Modifier.isFinal(type.getModifiers()) && !type.isEnum()) {
            // No snapshot can store their objects, but an earlier command can have put one into the state.
            Subclasses.of(type).forEach(subclass -> values.add(ResolvableType.forClass(subclass)));
        }
    }

    @Override
    void useUnmarked(BeanFootprint bean) {
        if (bean.isStreamed()) {
            streamed.add(bean.bean().name());
        }
    }

    @Override
    boolean isConstant(ResolvableType type) {
        return isTool(type) || super.isConstant(type);
    }

    @Override
    void addConstant(ResolvableType type) {
        if (!isTool(type)) {
            super.addConstant(type);
        }
    }

    /** A range of a sorted set has the class of that set, so it cannot be told from a set of its own. */
    @Override
    boolean isOnlyData(Object value) {
        return super.isOnlyData(value) && !ownObjects.containsKey(value) && !(value instanceof SortedSet);
    }

    @Override
    void follow(Field field, Object value) {
        Holder holder = ownObjects.get(value);
        if (holder != null) {
            use(holder.bean(), holder.field(), Use.ALIAS);
        } else if (isDetached(value.getClass())) {
            throw unknown(field, "which holds mutable data of a library");
        } else {
            super.follow(field, value);
        }
    }
}
