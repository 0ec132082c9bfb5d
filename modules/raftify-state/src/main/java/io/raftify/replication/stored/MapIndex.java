package io.raftify.replication.stored;

import io.raftify.replication.stored.keys.KeyPrefix;
import io.raftify.replication.stored.keys.Keys;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.core.ResolvableType;

/**
 * Turns the lookups of an index into ranges of positions. An entry's position is its encoded index key, followed by its encoded map
 * key. See {@code StoredIndex} for the methods.
 *
 * @since 0.1.0
 */
public class MapIndex<I, K, V> {

    private final RangeMap<K, V> map;
    private final Class<I> type;

    protected MapIndex(RangeMap<K, V> map, Class<I> type) {
        this.map = map;
        this.type = type;
        map.entries().declareIndex(Objects.requireNonNull(type, "The index needs the class of a record."));
    }

    public Stream<Map.Entry<K, V>> get(I indexKey) {
        return stream(Range.ALL.withPrefix(encode(indexKey)));
    }

    /**
     * The entries whose index key starts with the components of the prefix.
     *
     * @since 0.1.0
     */
    public Stream<Map.Entry<K, V>> prefixStream(Object prefix, boolean descending) {
        Objects.requireNonNull(prefix, "The prefix is null. Pass a record with null components.");
        Range range = Range.ALL.withPrefix(KeyPrefix.forType(prefix, ResolvableType.forClass(type)));
        return stream(descending ? range.reversed() : range);
    }

    public Stream<Map.Entry<K, V>> from(I indexKey) {
        return stream(Range.ALL.from(encode(indexKey), true));
    }

    public Stream<Map.Entry<K, V>> after(I indexKey, K mapKey) {
        return stream(Range.ALL.from(Keys.join(encode(indexKey), Keys.encode(mapKey)), false));
    }

    public Stream<Map.Entry<K, V>> between(I from, I to) {
        return stream(Range.ALL.between(encode(from), true, encode(to), false));
    }

    public Stream<Map.Entry<K, V>> ascending() {
        return stream(Range.ALL);
    }

    public Stream<Map.Entry<K, V>> descending() {
        return stream(Range.ALL.reversed());
    }

    public Stream<Map.Entry<K, V>> descendingFrom(I indexKey) {
        return stream(Range.ALL.reversed().from(Range.endOf(encode(indexKey)), true));
    }

    public Stream<Map.Entry<K, V>> before(I indexKey, K mapKey) {
        return stream(Range.ALL.reversed().from(Keys.join(encode(indexKey), Keys.encode(mapKey)), false));
    }

    private byte[] encode(I indexKey) {
        return Keys.encode(type.cast(
                Objects.requireNonNull(indexKey, "An index has no null key. Pass a record with null components.")));
    }

    private Stream<Map.Entry<K, V>> stream(Range range) {
        Cursor<Map.Entry<K, V>> cursor = new Cursor<>(map.entries().index(type), range, map::entry);
        return StreamSupport.stream(cursor.spliterator(0, null), false);
    }

    @Override
    public String toString() {
        return "StoredIndex<" + type.getSimpleName() + ">";
    }
}
