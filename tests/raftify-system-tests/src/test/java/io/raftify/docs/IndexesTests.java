package io.raftify.docs;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples in indexes.md. */
@NullMarked
@Tag("extended")
class IndexesTests {

    static class Shop {

        record Order(String buyer, Instant placed, long cents) {}

        record ByBuyer(String buyer) {}

        @ReplicatedState
        private final StoredMap<Long, Order> orders = StoredMap.create();

        private final StoredIndex<ByBuyer, Long, Order> byBuyer = orders.index(ByBuyer.class);

        @ReplicatedQuery
        public List<Order> of(String buyer) {
            return byBuyer.get(new ByBuyer(buyer))
                    .map(Map.Entry::getValue)
                    .limit(50)
                    .toList();
        }

        record ByBuyerAndTime(String buyer, Instant placed) {}

        private final StoredIndex<ByBuyerAndTime, Long, Order> byTime = orders.index(ByBuyerAndTime.class);

        @ReplicatedQuery
        public List<Order> oldestFirst(String buyer) {
            return byTime.withPrefix(new ByBuyer(buyer))
                    .map(Map.Entry::getValue)
                    .limit(50)
                    .toList();
        }

        @ReplicatedCommand("shop.place-first")
        public boolean placeFirst(long id, Order order) {
            return byBuyer.get(new ByBuyer(order.buyer())).findAny().isEmpty() && orders.putIfAbsent(id, order) == null;
        }

        @ReplicatedCommand("shop.place")
        public void place(long id, Order order) {
            orders.put(id, order);
        }
    }

    @Test
    void shopIsDeterministic() {
        Shop.Order late = new Shop.Order("ann", Instant.ofEpochSecond(2), 5);
        Shop.Order early = new Shop.Order("ann", Instant.ofEpochSecond(1), 7);

        assertThatBean(Shop.class).isDeterministicUnder(shop -> {
            assertThat(shop.placeFirst(1, late)).isTrue();
            assertThat(shop.placeFirst(2, early)).isFalse();
            shop.place(2, early);
            shop.place(3, new Shop.Order("anna", Instant.EPOCH, 9));

            assertThat(shop.of("ann")).containsExactly(late, early);
            assertThat(shop.oldestFirst("ann")).containsExactly(early, late);
        });
    }
}
