package io.raftify.replication.lost;

import io.raftify.replication.isolation.Parts;
import io.raftify.replication.isolation.PartsReader;
import io.raftify.replication.types.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;

/**
 * Compares two values by keys that are built from their parts. {@code ValueChecks} is unsafe for objects that another thread is using:
 * it calls {@code hashCode}, loads lazy collections, and reorders a map that is in access order.
 */
final class ContentKeys {

    /** Beyond these limits, objects are compared by identity. That also ends a cycle. */
    private static final int MAX_PARTS = 1000;

    private static final int MAX_DEPTH = 32;

    private final PartsReader reader;

    /** The parts that both values have. They are compared by identity, whatever their size. */
    private final Set<Object> shared;

    private int readParts;

    private ContentKeys(PartsReader reader, Set<Object> shared) {
        this.reader = reader;
        this.shared = shared;
    }

    /** The class and the order of a collection do not count. */
    static boolean areEqual(Object one, Object other, PartsReader reader) {
        Set<Object> shared = partsOf(one, reader);
        shared.retainAll(partsOf(other, reader));
        return new ContentKeys(reader, shared).keyOf(one, 0).equals(new ContentKeys(reader, shared).keyOf(other, 0));
    }

    private static Set<Object> partsOf(Object value, PartsReader reader) {
        Set<Object> found = new HashSet<>();
        Parts parts = reader.read(value);
        if (parts != null) {
            parts.values().forEach(part -> found.add(Values.key(part)));
        }
        return found;
    }

    private Object keyOf(@Nullable Object value, int depth) {
        Object shallow = Values.key(value);
        boolean exhausted = readParts > MAX_PARTS || depth > MAX_DEPTH;
        if (value == null || Values.isScalar(value) || exhausted || shared.contains(shallow)) {
            return shallow;
        }
        Parts parts = reader.read(value);
        if (parts == null) {
            return ValueType.of(ResolvableType.forClass(value.getClass())).isImmutable() ? value : shallow;
        }
        readParts += parts.values().size();
        return switch (parts.kind()) {
            case FIELDS, POSITIONS -> List.of(value.getClass(), keysOf(parts, depth));
            case ELEMENTS -> countElements(keysOf(parts, depth), 1);
            case ENTRIES -> countElements(keysOf(parts, depth), 2);
            case CLONE -> new CloneKey(parts.values());
        };
    }

    private List<Object> keysOf(Parts parts, int depth) {
        List<Object> keys = new ArrayList<>();
        for (Object part : parts.values()) {
            keys.add(keyOf(part, depth + 1));
        }
        return keys;
    }

    private static Map<List<Object>, Integer> countElements(List<Object> keys, int width) {
        Map<List<Object>, Integer> counts = new HashMap<>();
        for (int i = 0; i < keys.size(); i += width) {
            counts.merge(keys.subList(i, i + width), 1, Integer::sum);
        }
        return counts;
    }

    /** Compares an array by its content. */
    private record CloneKey(List<@Nullable Object> values) {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof CloneKey key && Arrays.deepEquals(values.toArray(), key.values.toArray());
        }

        @Override
        public int hashCode() {
            return Arrays.deepHashCode(values.toArray());
        }
    }
}
