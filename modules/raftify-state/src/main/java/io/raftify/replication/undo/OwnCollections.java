package io.raftify.replication.undo;

import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.bytecode.Escapes;
import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.encoding.containers.Tracked;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.undo.Layout.Form;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap.KeySetView;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Gives the collections with which the beans' fields begin their permanent facades. Filled while the application starts. */
@SuppressWarnings({"ReferenceEquality", "JdkObsolete"})
final class OwnCollections {

    /** A synchronized wrapper is created again around the facade, so that it keeps its class and its lock. */
    private static final Map<Class<?>, UnaryOperator<Object>> WRAPPERS = new HashMap<>();

    static {
        addWrapper(new HashMap<>(), map -> Collections.synchronizedMap((Map<?, ?>) map));
        addWrapper(new TreeMap<>(), map -> Collections.synchronizedSortedMap((SortedMap<?, ?>) map));
        addWrapper(new TreeMap<>(), map -> Collections.synchronizedNavigableMap((NavigableMap<?, ?>) map));
        addWrapper(new HashSet<>(), set -> Collections.synchronizedSet((Set<?>) set));
        addWrapper(new TreeSet<>(), set -> Collections.synchronizedSortedSet((SortedSet<?>) set));
        addWrapper(new TreeSet<>(), set -> Collections.synchronizedNavigableSet((NavigableSet<?>) set));
        addWrapper(new ArrayList<>(), list -> Collections.synchronizedList((List<?>) list));
        addWrapper(new LinkedList<>(), list -> Collections.synchronizedList((List<?>) list));
        addWrapper(new ArrayList<>(), elements -> Collections.synchronizedCollection((Collection<?>) elements));
    }

    private static void addWrapper(Object example, UnaryOperator<Object> wrap) {
        WRAPPERS.put(wrap.apply(example).getClass(), wrap);
    }

    private final UndoLog log;
    private final boolean setsFinalFields = ClassModel.finalFieldWarning() == null;

    /** By the collection, and by its wrapper if it has one. */
    private final IdentityHashMap<Object, Guard> guards = new IdentityHashMap<>();

    OwnCollections(UndoLog log) {
        this.log = log;
    }

    static List<Field> stateFieldsOf(Object bean) {
        return ClassModel.of(bean.getClass()).instanceFields().stream()
                .filter(field -> field.isAnnotationPresent(ReplicatedState.class))
                .toList();
    }

    static String nameOf(Field field, Object bean) {
        return ClassUtils.getUserClass(bean).getSimpleName() + "." + field.getName();
    }

    /** Whether this JVM lets a facade take the place of the field's value. */
    boolean canReplace(Field field) {
        return setsFinalFields || !Modifier.isFinal(field.getModifiers());
    }

    /** See {@link UndoLog#guard}. */
    void guard(Object bean, List<Method> ran) {
        List<Field> candidates = stateFieldsOf(bean).stream()
                .filter(field -> canReplace(field) && field.getType() != KeySetView.class)
                .filter(field -> collectionIn(Layout.read(field, bean)) != null)
                .toList();
        if (candidates.isEmpty()) {
            return;
        }
        Set<Field> escaped = Escapes.of(bean.getClass(), candidates, ran);
        candidates.stream().filter(field -> !escaped.contains(field)).forEach(field -> guard(field, bean));
    }

    private void guard(Field field, Object bean) {
        Object value = Objects.requireNonNull(Layout.read(field, bean));
        Object collection = Objects.requireNonNull(collectionIn(value));
        Guard guard = new Guard(log, collection, true, nameOf(field, bean));
        guards.put(collection, guard);
        Object replacement = guard.facade;
        if (collection != value) {
            replacement = Objects.requireNonNull(WRAPPERS.get(value.getClass())).apply(guard.facade);
            guards.put(replacement, guard);
        }
        ClassModel.setField(field, bean, replacement);
    }

    /** The value or the collection behind it; null if that cannot have a facade. */
    private static @Nullable Object collectionIn(@Nullable Object value) {
        Object collection = value;
        if (value != null && WRAPPERS.containsKey(value.getClass())) {
            collection = Contents.behind(value, each -> WRAPPERS.containsKey(each.getClass())).stream()
                    .findFirst()
                    .orElse(null);
        }
        boolean fits = collection != null
                && Kinds.hasFacade(collection.getClass())
                && !(collection instanceof LinkedHashMap<?, ?> map && ContainerKind.isInOrderOfAccess(map));
        return fits ? collection : null;
    }

    /** Takes a collection or a wrapper. Null if it has no permanent facade. */
    @Nullable Guard guardOf(Object container) {
        return guards.get(container);
    }

    /** The collection behind a facade or behind a bean's own wrapper, and any other value as it is. */
    Object targetOf(Object value) {
        Guard guard = guards.get(value);
        return guard != null ? guard.target : Tracked.target(value);
    }

    Collection<Guard> all() {
        return guards.values();
    }

    /** The container that a reference from before the start could change unseen; null if there is none. */
    @Nullable Object unguarded(@Nullable Object value) {
        if (value == null) {
            return null;
        }
        Guard guard = guards.get(Tracked.target(value));
        if (guard != null) {
            return guard.leaked ? guard.target : null;
        }
        Form form = Layout.of(value.getClass()).form;
        return form == Form.COLLECTION || form == Form.CONTAINER ? value : null;
    }
}
