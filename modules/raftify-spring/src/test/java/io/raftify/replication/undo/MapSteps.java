package io.raftify.replication.undo;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The methods of maps, on a map or a view. */
@NullMarked
final class MapSteps<K, V> {

    private final Turn turn;
    private final Shape<K> keys;
    private final Shape<V> values;
    private final Shape<Map.Entry<K, V>> entries;
    private final Map<K, V> map;
    private final boolean ordered;

    /** @param ordered whether the map iterates in the same order in both worlds */
    MapSteps(Turn turn, Shape<K> keys, Shape<V> values, Map<K, V> map, boolean ordered) {
        this.turn = turn;
        this.keys = keys;
        this.values = values;
        this.entries = new EntryShape<>(keys, values);
        this.map = map;
        this.ordered = ordered;
    }

    /** Takes a few steps. */
    void take() {
        turn.repeat(3, () -> choice().take());
    }

    private K key() {
        return turn.value(keys);
    }

    private V value() {
        return turn.value(values);
    }

    private Choice choice() {
        Choice choice = new Choice(turn);
        if (map instanceof NavigableMap<K, V> sorted && turn.oneIn(3)) {
            return addSortedSteps(choice, sorted);
        } else if (Sequenced.MAP.isInstance(map) && turn.oneIn(4)) {
            return addSequencedSteps(choice);
        } else if (map instanceof ConcurrentHashMap<K, V> concurrent && turn.oneIn(6)) {
            return addConcurrentSteps(choice, concurrent);
        }
        return turn.oneIn(2) ? addReads(choice) : addWrites(choice);
    }

    private Choice addReads(Choice choice) {
        return choice.use("get", values, () -> map.get(key()))
                .use("getOrDefault", values, () -> map.getOrDefault(key(), value()))
                .see("containsKey", () -> map.containsKey(key()))
                .see("containsValue", () -> map.containsValue(value()))
                .step("forEach", () -> visitValues(each -> map.forEach((key, value) -> each.accept(value))))
                .step("keySet", () -> useView(keys, map.keySet()))
                .step("values", () -> useView(values, map.values()))
                .step("entrySet", () -> useView(entries, map.entrySet()));
    }

    private Choice addWrites(Choice choice) {
        choice.use("put", values, () -> map.put(key(), value()))
                .use("putIfAbsent", values, () -> map.putIfAbsent(key(), value()))
                .step("putAll", this::putAll)
                .use("remove", values, () -> map.remove(key()))
                .see("remove(key, value)", () -> map.remove(key(), value()))
                .step("remove(key, its value)", () -> withItsValue((key, value) -> map.remove(key, value)))
                .use("replace", values, () -> map.replace(key(), value()))
                .step("replace(key, its value)", () -> withItsValue((key, value) -> map.replace(key, value, value())))
                .step(
                        "move to the end",
                        () -> withItsValue((key, value) -> map.remove(key) != null && map.put(key, value) == null))
                .use("computeIfAbsent", values, this::computeIfAbsent)
                .use("computeIfPresent", values, () -> map.computeIfPresent(key(), remapping()))
                .use("compute", values, () -> map.compute(key(), remapping()))
                .use("merge", values, this::merge)
                .step("replaceAll", this::replaceAll);
        if (turn.oneIn(4)) {
            choice.step("clear", map::clear).step("many writes", this::churn);
        }
        if (ordered && turn.mayDependOnLayout()) {
            choice.step("write in forEach", this::writeInForEach);
        }
        return choice;
    }

    private <E> void useView(Shape<E> element, Collection<E> view) {
        turn.descend(new CollectionSteps<>(turn, element, view, ordered)::take);
    }

    private void useView(Map<K, V> view) {
        turn.descend(new MapSteps<>(turn, keys, values, view, ordered)::take);
    }

    private void visitValues(Consumer<Consumer<V>> loop) {
        new CollectionSteps<>(turn, values, List.of(), ordered).visit(loop);
    }

    private void putAll() {
        Map<K, V> added = new LinkedHashMap<>();
        turn.repeat(4, () -> added.put(key(), value()));
        map.putAll(added);
    }

    private void withItsValue(BiFunction<K, V, Boolean> call) {
        K key = key();
        turn.see(call.apply(key, map.get(key)));
    }

    private @Nullable V computeIfAbsent() {
        BiFunction<K, @Nullable V, @Nullable V> remapping = remapping();
        return map.computeIfAbsent(key(), key -> remapping.apply(key, null));
    }

    private @Nullable V merge() {
        BiFunction<K, @Nullable V, @Nullable V> remapping = remapping();
        K key = key();
        return map.merge(key, value(), (old, given) -> remapping.apply(key, old));
    }

    /** A callback that touches the old value, may write to the map, and then keeps, replaces, removes or throws. */
    private BiFunction<K, @Nullable V, @Nullable V> remapping() {
        V replacement = value();
        K other = key();
        int ending = turn.below(6);
        boolean writes = ordered && turn.mayDependOnLayout() && !(map instanceof ConcurrentMap) && turn.oneIn(5);
        return (key, old) -> {
            turn.see(turn.label(values, old));
            if (old != null) {
                values.touch(old);
            }
            if (writes) {
                map.put(other, replacement);
            }
            return switch (ending) {
                case 0 -> throw new IllegalStateException("The callback fails");
                case 1 -> null;
                case 2 -> old;
                default -> replacement;
            };
        };
    }

    private void replaceAll() {
        Predicate<K> filter = new CollectionSteps<>(turn, keys, List.of(), ordered).filter();
        V replacement = Objects.requireNonNull(value());
        visitValues(each -> map.replaceAll((key, old) -> {
            each.accept(old);
            return filter.test(key) ? replacement : old;
        }));
    }

    private void churn() {
        K key = key();
        V value = value();
        turn.repeat(200, () -> {
            map.remove(key);
            map.put(key, value);
        });
    }

    private void writeInForEach() {
        AtomicInteger calls = new AtomicInteger(turn.below(3));
        K other = key();
        V written = value();
        boolean puts = turn.oneIn(2);
        map.forEach((key, value) -> {
            turn.see(turn.label(keys, key));
            if (calls.getAndDecrement() == 0) {
                turn.see(turn.label(values, puts ? map.put(other, written) : map.remove(key)));
            }
        });
    }

    private Choice addSortedSteps(Choice choice, NavigableMap<K, V> sorted) {
        return choice.use("firstEntry", entries, sorted::firstEntry)
                .use("lastKey", keys, sorted::lastKey)
                .use("floorEntry", entries, () -> sorted.floorEntry(key()))
                .use("higherKey", keys, () -> sorted.higherKey(key()))
                .use("pollFirstEntry", entries, sorted::pollFirstEntry)
                .use("pollLastEntry", entries, sorted::pollLastEntry)
                .step("descendingKeySet", () -> useView(keys, sorted.descendingKeySet()))
                .step("descendingMap", () -> useView(sorted.descendingMap()))
                .step("headMap", () -> useView(sorted.headMap(key())))
                .step("tailMap", () -> useView(sorted.tailMap(key(), turn.oneIn(2))))
                .step("subMap", () -> useView(sorted.subMap(key(), key())));
    }

    @SuppressWarnings("unchecked")
    private Choice addSequencedSteps(Choice choice) {
        for (String method : List.of("firstEntry", "lastEntry", "pollFirstEntry", "pollLastEntry")) {
            choice.use(method, entries, () -> (Map.Entry<K, V>) Sequenced.MAP.call(map, method));
        }
        for (String method : List.of("putFirst", "putLast")) {
            choice.use(method, values, () -> (V) Sequenced.MAP.call(map, method, key(), value()));
        }
        return choice.step("reversed", () -> useView((Map<K, V>) Sequenced.MAP.call(map, "reversed")))
                .step("sequencedKeySet", () -> useView(keys, (Set<K>) Sequenced.MAP.call(map, "sequencedKeySet")))
                .step(
                        "sequencedValues",
                        () -> useView(values, (Collection<V>) Sequenced.MAP.call(map, "sequencedValues")))
                .step(
                        "sequencedEntrySet",
                        () -> useView(entries, (Set<Map.Entry<K, V>>) Sequenced.MAP.call(map, "sequencedEntrySet")));
    }

    @SuppressWarnings("JdkObsolete")
    private Choice addConcurrentSteps(Choice choice, ConcurrentHashMap<K, V> concurrent) {
        K wanted = key();
        return choice.use(
                        "search",
                        values,
                        () -> concurrent.search(Long.MAX_VALUE, (key, value) -> key.equals(wanted) ? value : null))
                .step("forEachValue", () -> visitValues(each -> concurrent.forEachValue(Long.MAX_VALUE, each)))
                .step("elements", () -> visitValues(concurrent.elements().asIterator()::forEachRemaining))
                .step("keySet(value)", () -> useView(keys, concurrent.keySet(value())));
    }
}
