package io.raftify.replication.undo;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Watches a map, or a range of one. */
final class MapWatcher extends Watcher {

    private final Map<@Nullable Object, @Nullable Object> map;

    MapWatcher(Guard guard, Object target) {
        super(guard);
        this.map = Kinds.asMap(target);
    }

    @Override
    Object facadeOfView(Object view, String method) {
        return switch (method) {
            case "values" -> Facades.of(view, new ValuesWatcher(guard, view, map));
            case "entrySet" -> Facades.of(view, new EntriesWatcher(guard, view));
            default -> super.facadeOfView(view, method);
        };
    }

    @Precedes({"firstEntry", "lastEntry", "firstKey", "lastKey", "mappingCount"})
    void beforeRead() {}

    @Precedes({
        "get",
        "containsKey",
        "containsValue",
        "lowerEntry",
        "lowerKey",
        "floorEntry",
        "floorKey",
        "ceilingEntry",
        "ceilingKey",
        "higherEntry",
        "higherKey"
    })
    void beforeRead(@Nullable Object key) {}

    @Precedes({"keySet", "values", "entrySet", "navigableKeySet", "descendingKeySet", "descendingMap", "reversed"})
    void beforeView() {}

    @Precedes({"headMap", "tailMap"})
    void beforeView(@Nullable Object bound) {}

    @Precedes({"headMap", "tailMap"})
    void beforeView(@Nullable Object bound, boolean inclusive) {}

    @Precedes("subMap")
    void beforeView(@Nullable Object from, @Nullable Object to) {}

    @Precedes("subMap")
    void beforeView(@Nullable Object from, boolean fromInclusive, @Nullable Object to, boolean toInclusive) {}

    @Replaces
    @SuppressWarnings("ReferenceEquality")
    @Nullable Object getOrDefault(@Nullable Object key, @Nullable Object otherwise) {
        Object value = map.getOrDefault(key, otherwise);
        return value == otherwise ? value : handOut(value);
    }

    @Precedes("forEach")
    @Nullable BiConsumer<@Nullable Object, @Nullable Object> beforeForEach(
            @Nullable BiConsumer<@Nullable Object, @Nullable Object> action) {
        return action == null ? null : (key, value) -> action.accept(handOut(key), handOut(value));
    }

    /** Directly precedes the write of a value. Returns what the map stores. */
    @Precedes({"put", "putIfAbsent", "replace"})
    @Nullable Object beforePut(@Nullable Object key, @Nullable Object value) {
        return beforeWrite(key, value, false);
    }

    /** The map stores what a function returns, or removes the key for null. */
    private @Nullable Object computed(@Nullable Object key, @Nullable Object value) {
        return beforeWrite(key, value, value == null);
    }

    private @Nullable Object beforeWrite(@Nullable Object key, @Nullable Object value, boolean removal) {
        var unused = takeIn(key);
        Object stored = takeIn(value);
        if (guard.watched() instanceof KeyedChanges changes) {
            changes.beforeWrite(key, removal);
        }
        return stored;
    }

    @Precedes("remove")
    void beforeRemove(@Nullable Object key) {
        if (guard.watched() instanceof KeyedChanges changes) {
            changes.beforeWrite(key, true);
        }
    }

    @Precedes("remove")
    void beforeRemove(@Nullable Object key, @Nullable Object expected) {
        beforeRemove(key);
    }

    @Precedes("replace")
    @Nullable Object beforeReplace(@Nullable Object key, @Nullable Object expected, @Nullable Object value) {
        return beforePut(key, value);
    }

    @Precedes("computeIfAbsent")
    @Nullable Function<@Nullable Object, @Nullable Object> beforeComputeIfAbsent(
            @Nullable Object key, @Nullable Function<@Nullable Object, @Nullable Object> function) {
        return function == null ? null : given -> beforePut(key, function.apply(given));
    }

    @Precedes({"compute", "computeIfPresent"})
    @Nullable BiFunction<@Nullable Object, @Nullable Object, @Nullable Object> beforeCompute(
            @Nullable Object key, @Nullable BiFunction<@Nullable Object, @Nullable Object, @Nullable Object> function) {
        return function == null ? null : (given, old) -> computed(key, function.apply(given, handOut(old)));
    }

    @Replaces
    @Nullable Object merge(
            @Nullable Object key,
            @Nullable Object value,
            BiFunction<@Nullable Object, @Nullable Object, @Nullable Object> function) {
        Objects.requireNonNull(function);
        return handOut(map.merge(
                key, beforePut(key, value), (old, given) -> merged(key, function.apply(handOut(old), value))));
    }

    /** The key has its note already. A removal needs another one, which also has the key's place. So does a {@link ChangeWatch}, which knows only the latest write. */
    private @Nullable Object merged(@Nullable Object key, @Nullable Object value) {
        return value == null || guard.log.watch != null ? computed(key, value) : takeIn(value);
    }

    @Precedes("replaceAll")
    @Nullable BiFunction<@Nullable Object, @Nullable Object, @Nullable Object> beforeReplaceAll(
            @Nullable BiFunction<@Nullable Object, @Nullable Object, @Nullable Object> function) {
        saveContent();
        return function == null ? null : (key, old) -> takeIn(function.apply(handOut(key), handOut(old)));
    }

    /** An empty tree takes the order of a sorted argument on trust. */
    @Precedes("putAll")
    @Nullable Map<?, ?> beforePutAll(@Nullable Map<?, ?> entries) {
        if (entries instanceof SortedMap && Kinds.keysOf(guard.target).isEmpty()) {
            beforeUnknownMethod();
            return entries;
        }
        return entries == null ? null : noting(entries);
    }

    private Map<?, ?> noting(Map<?, ?> entries) {
        Collection<?> noted = new BulkArgument(entries.entrySet(), this::beforePutOf, this::saveContent);
        return new AbstractMap<Object, Object>() {
            @Override
            public Set<Map.Entry<Object, Object>> entrySet() {
                return new AbstractSet<>() {
                    @Override
                    public int size() {
                        return noted.size();
                    }

                    @Override
                    @SuppressWarnings("unchecked")
                    public Iterator<Map.Entry<Object, Object>> iterator() {
                        return (Iterator<Map.Entry<Object, Object>>) noted.iterator();
                    }
                };
            }
        };
    }

    private Object beforePutOf(@Nullable Object element) {
        Map.Entry<?, ?> entry = WatchedEntry.asEntry(element);
        Object key = entry.getKey();
        return new AbstractMap.SimpleImmutableEntry<@Nullable Object, @Nullable Object>(
                key, beforePut(key, entry.getValue()));
    }

    @Precedes("pollFirstEntry")
    void beforePollFirst() {
        new SetWatcher(guard, map.keySet()).beforeRemoveFirst();
    }

    @Precedes("pollLastEntry")
    void beforePollLast() {
        new SetWatcher(guard, map.keySet()).beforeRemoveLast();
    }

    @Replaces
    @SuppressWarnings("ReferenceEquality")
    void clear() {
        if (map == guard.target) {
            saveContent();
            map.clear();
        } else {
            new SetWatcher(guard, map.keySet()).clear();
        }
    }
}
