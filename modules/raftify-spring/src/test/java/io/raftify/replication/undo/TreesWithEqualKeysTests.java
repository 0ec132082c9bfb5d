package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedState;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A comparator that never returns 0 is a common way to keep equal keys in a tree. No lookup then finds a key. */
@NullMarked
class TreesWithEqualKeysTests {

    record Order(String id, long price) {}

    static class Book {
        @ReplicatedState
        final TreeSet<Order> asks = new TreeSet<>((first, second) -> first.price() < second.price() ? -1 : 1);

        @ReplicatedState
        final TreeMap<Long, String> bids = new TreeMap<>((first, second) -> first > second ? -1 : 1);
    }

    private final Logged<Book> logged = new Logged<>(new Book(), book -> {
        book.asks.add(new Order("a", 5));
        book.asks.add(new Order("b", 5));
        book.bids.put(5L, "a");
        book.bids.put(5L, "b");
    });

    @Test
    void addedKeysAreRolledBack() {
        logged.assertRollsBack(book -> book.asks.add(new Order("c", 5)));
        logged.assertRollsBack(book -> book.bids.put(7L, "c"));
        logged.assertRollsBack(book -> book.bids.put(5L, "c"));

        assertThat(logged.bean.asks).extracting(Order::id).containsExactly("a", "b");
        assertThat(logged.bean.bids.values()).containsExactly("a", "b");
    }

    @Test
    void removedKeysReturnToTheirPlaces() {
        logged.assertRollsBack(book -> {
            book.asks.add(new Order("c", 4));
            book.asks.pollFirst();
            book.asks.pollFirst();
            book.bids.pollLastEntry();
        });

        assertThat(logged.bean.asks).extracting(Order::id).containsExactly("a", "b");
        assertThat(logged.bean.bids.values()).containsExactly("a", "b");
    }
}
