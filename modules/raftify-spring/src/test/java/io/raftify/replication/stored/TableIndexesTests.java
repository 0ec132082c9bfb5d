package io.raftify.replication.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.springframework.core.ResolvableType.forClass;

import io.raftify.node.StateTables;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.stored.keys.Keys;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The rows that an index writes and leaves. */
class TableIndexesTests {

    record Order(String buyer, long cents) {}

    record Positive(String buyer, long cents) {
        Positive {
            if (cents <= 0) {
                throw new IllegalArgumentException();
            }
        }
    }

    record ByBuyer(String buyer) {}

    record ByTwo(String buyer, String seller) {}

    private static final RowFormat FORMAT = format(Order.class);
    private static final byte[] KEY = Keys.encode(1L);

    private final StateTables tables = StateTables.inMemory();
    private final MapTable table = MapTable.empty(tables, "shop.orders");
    private final TableIndexes indexes = new TableIndexes("shop.orders", Set.of(ByBuyer.class), FORMAT);

    private static RowFormat format(Class<?> value) {
        return new RowFormat(forClass(Long.class), forClass(value), new CborFormat().forState());
    }

    /** A command can search a map of its own, and its outcome then stores the name of the cause. */
    @Test
    void aMismatchInTheHeapKeepsTheReleasedNameOfItsCause() {
        StoredMap<Long, String> map = StoredMap.create();
        StoredIndex<ByTwo, Long, String> index = map.index(ByTwo.class);
        map.put(1L, "ann");

        assertThatIllegalStateException()
                .isThrownBy(() -> assertThat(index.ascending()).isEmpty())
                .havingCause()
                .withMessageContaining("its index ByTwo")
                .extracting(cause -> cause.getClass().getName())
                .isEqualTo("io.raftify.replication.stored.UnfitMapException");
    }

    @Test
    void onlyAChangedIndexKeyIsWritten() {
        byte[] before = FORMAT.encode(new Order("ann", 1));

        assertThat(indexes.movesOf(KEY, before, FORMAT.encode(new Order("ann", 2))))
                .isEmpty();
        assertThat(indexes.movesOf(KEY, before, FORMAT.encode(new Order("bob", 1))))
                .hasSize(1);
    }

    @Test
    void rejectedEntriesWithLongKeysAreIndexedAndRemovedWithoutATrace() {
        List<Map.Entry<Long, Order>> entries = LongStream.range(0, 100)
                .mapToObj(id -> Map.entry(id, new Order("n".repeat((int) id * 17), -id)))
                .toList();
        table.load(entries.iterator(), entries.size(), FORMAT);
        TableIndexes strict = new TableIndexes("shop.orders", Set.of(ByBuyer.class), format(Positive.class));

        strict.complete(table);

        MapTable reopened = new MapTable(tables, table.name(), table.totals());
        indexes.complete(reopened);
        assertThat(reopened.names()).isEqualTo(table.names());
        assertThat(reopened.indexBytes())
                .isEqualTo(entries.stream()
                        .mapToLong(entry ->
                                Keys.encode(new ByBuyer(entry.getValue().buyer())).length + KEY.length)
                        .sum());

        for (Map.Entry<Long, Order> entry : entries) {
            TableIndexes.apply(
                    strict.movesOf(Keys.encode(entry.getKey()), FORMAT.encode(entry.getValue()), null), table);
        }

        assertThat(table.indexBytes()).isZero();
        assertThat(tables.table(table.index(strict.kindOf(ByBuyer.class)).name())
                        .scan(null, true, false, 9))
                .as("only the marker")
                .hasSize(1);
    }
}
