package io.raftify.replication.undo;

import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.LinkedCaseInsensitiveMap;
import org.springframework.util.LinkedMultiValueMap;

/** Maps of several classes, which are new or copies of a part of the state. */
@NullMarked
final class MapShape<K, V, M extends Map<K, V>> implements Shape<M> {

    private final Shape<K> keys;
    private final Shape<V> values;
    private final BiFunction<Turn, Map<K, V>, M> copy;

    MapShape(Shape<K> keys, Shape<V> values, BiFunction<Turn, Map<K, V>, M> copy) {
        this.keys = keys;
        this.values = values;
        this.copy = copy;
    }

    static <K, V> Shape<Map<K, V>> mapOf(Shape<K> keys, Shape<V> values) {
        return new MapShape<>(keys, values, MapShape::newMap);
    }

    /** Maps of one class, which begin empty. */
    static <K, V, M extends Map<K, V>> Shape<M> mapOf(Shape<K> keys, Shape<V> values, Supplier<M> empty) {
        return new MapShape<K, V, M>(keys, values, (turn, content) -> {
            M map = empty.get();
            map.putAll(content);
            return map;
        });
    }

    private static <K, V> Map<K, V> newMap(Turn turn, Map<K, V> content) {
        return switch (turn.below(turn.needsSnapshots() ? 7 : 9)) {
            case 0 -> new HashMap<>(content);
            case 1 -> new TreeMap<>(content);
            case 2 -> new ConcurrentHashMap<>(content);
            case 3 -> new ConcurrentSkipListMap<>(content);
            case 4 -> Collections.unmodifiableMap(new LinkedHashMap<>(content));
            case 7 -> Collections.synchronizedMap(new LinkedHashMap<>(content));
            case 8 -> Collections.unmodifiableMap(content);
            default -> new LinkedHashMap<>(content);
        };
    }

    @Override
    @SuppressWarnings("unchecked")
    public M create(Turn turn) {
        Optional<M> original = turn.oneIn(3) ? turn.held(this).filter(held -> isOrdered(turn, held)) : Optional.empty();
        if (original.isPresent()) {
            return copy.apply(turn, original.get());
        }
        Map<K, V> content = new LinkedHashMap<>();
        for (int left = turn.size(); left > 0; left--) {
            content.put(turn.value(keys), turn.value(values));
        }
        if (keys instanceof WordShape && values instanceof WordShape && turn.oneIn(3)) {
            IntStream.range(0, CollectionShape.LARGE)
                    .forEach(number -> content.put((K) WordShape.numbered(number), (V) "many"));
        }
        return copy.apply(turn, content);
    }

    @Override
    public void use(Turn turn, M map) {
        if (map.size() < 3 && turn.oneIn(2)) {
            new Choice(turn)
                    .step("fill", () -> turn.repeat(6, () -> map.put(turn.value(keys), turn.value(values))))
                    .take();
        }
        M other = turn.held(this).orElse(map);
        if (turn.oneIn(12) && isOrdered(turn, other) && isOrdered(turn, map)) {
            new Choice(turn)
                    .see("equals(held)", () -> map.equals(other))
                    .step("putAll(held)", () -> map.putAll(other))
                    .take();
        } else {
            new MapSteps<>(turn, keys, values, map, isOrdered(turn, map)).take();
        }
    }

    private boolean isOrdered(Turn turn, Map<K, V> map) {
        return map instanceof SortedMap
                || map instanceof LinkedHashMap
                || map instanceof EnumMap
                || map instanceof LinkedCaseInsensitiveMap
                || map instanceof LinkedMultiValueMap
                || WordShape.hasKnownHashOrder(turn, keys);
    }

    @Override
    public String label(M map) {
        return "map of " + map.size();
    }
}
