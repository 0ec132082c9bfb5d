package io.raftify.docs;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples in large-state.md. */
@Tag("extended")
class LargeStateTests {

    static class Bank {

        record Account(String owner, long cents) {}

        @ReplicatedState
        private final StoredMap<Long, Account> accounts = StoredMap.create();

        @ReplicatedCommand("bank.open")
        public boolean open(long id, String owner) {
            return accounts.putIfAbsent(id, new Account(owner, 0)) == null;
        }

        @ReplicatedQuery
        public List<Account> page(long afterId) {
            return accounts.tailMap(afterId, false).values().stream().limit(50).toList();
        }

        @ReplicatedQuery(snapshot = true)
        public long totalCents() {
            return accounts.values().stream().mapToLong(Account::cents).sum();
        }
    }

    static class Shop {

        record Order(String buyer, List<String> items) {
            Order {
                items = List.copyOf(items);
            }
        }

        @ReplicatedState
        private final StoredMap<Long, Order> orders = StoredMap.create();

        @ReplicatedCommand("shop.place")
        public void place(long id, Order order) {
            orders.put(id, order);
        }

        @ReplicatedQuery
        public List<String> items(long id) {
            return orders.getOrDefault(id, new Order("", List.of())).items();
        }
    }

    @Test
    void valueHoldsAList() {
        assertThatBean(Shop.class).isDeterministicUnder(shop -> {
            shop.place(1, new Shop.Order("a", List.of("pen", "ink")));
            assertThat(shop.items(1)).containsExactly("pen", "ink");
        });
    }

    @Test
    void bankIsDeterministic() {
        assertThatBean(Bank.class).isDeterministicUnder(bank -> {
            bank.open(2, "b");
            bank.open(1, "a");
            assertThat(bank.totalCents()).isZero();
            assertThat(bank.page(1)).containsExactly(new Bank.Account("b", 0));
        });
    }
}
