package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedState;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A comparator that matches by one property and sorts by another is not transitive. The shape of the tree then decides what it finds. */
@NullMarked
class TreesWithInconsistentOrderTests {

    record Order(String id, long price) {}

    static class Book {
        @ReplicatedState
        final TreeSet<Order> asks = new TreeSet<>(
                (first, second) -> first.id().equals(second.id()) ? 0 : Long.compare(first.price(), second.price()));
    }

    /** The root separates the two orders with the same id, so the tree accepts both. */
    private final Logged<Book> logged = new Logged<>(new Book(), book -> {
        book.asks.add(new Order("root", 5));
        book.asks.add(new Order("twice", 1));
        book.asks.add(new Order("twice", 9));
    });

    @Test
    void aRollbackThatCannotPutAKeyBackIsReportedAsIncomplete() {
        assertThat(logged.rollBack(book -> {
                    book.asks.pollLast();
                    book.asks.pollLast();
                }))
                .containsExactly(TreeSet.class.getName());

        assertThat(logged.bean.asks).extracting(Order::price).containsExactly(1L, 5L);
    }

    @Test
    void aKeyReturnsWhileTheRootSeparatesItFromItsEqual() {
        logged.assertRollsBack(book -> book.asks.pollLast());

        assertThat(logged.bean.asks).extracting(Order::price).containsExactly(1L, 5L, 9L);
    }
}
