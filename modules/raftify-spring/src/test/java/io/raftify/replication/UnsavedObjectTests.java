package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.findings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftify.annotation.Derived;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.StateSnapshot;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A command changes an object that no replicated field of its code leads to. The rollback covers it, or the start reports it. */
@NullMarked
class UnsavedObjectTests {

    interface Account {
        long balance();
    }

    static final class Savings implements Account {
        long cents;

        @Override
        public long balance() {
            return cents;
        }
    }

    static class Bank implements StreamedState {
        @ReplicatedState
        private final Map<String, Account> accounts = new TreeMap<>();

        private final Map<String, Savings> savings = new TreeMap<>();

        @ReplicatedCommand("bank.open")
        public void open(String id) {
            Savings account = new Savings();
            accounts.put(id, account);
            savings.put(id, account);
        }

        @ReplicatedCommand("bank.credit")
        public void credit(List<String> ids, long cents) {
            for (String id : ids) {
                Savings account = savings.get(id);
                if (account == null) {
                    throw new IllegalArgumentException("no savings account " + id);
                }
                account.cents += cents;
            }
        }

        @ReplicatedQuery
        public long total() {
            return accounts.values().stream().mapToLong(Account::balance).sum();
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> out.write(1);
        }

        @Override
        public void restore(InputStream in) {
            savings.clear();
            accounts.forEach((id, account) -> {
                if (account instanceof Savings each) {
                    savings.put(id, each);
                }
            });
        }

        @Override
        public byte[] digest() {
            return new byte[1];
        }
    }

    @Test
    void entityOfAnOpenTypeThatAStreamedIndexHoldsIsRolledBack() {
        assertThat(findings(context(Bank.class))).isEmpty();
        context(Bank.class).run(context -> {
            Bank bank = context.getBean(Bank.class);
            bank.open("a");

            assertThatIllegalArgumentException().isThrownBy(() -> bank.credit(List.of("a", "b"), 5));

            assertThat(bank.total()).isZero();
        });
    }

    static final class Sequence {
        @ReplicatedState
        private long last;

        long next() {
            return ++last;
        }
    }

    static class Orders {
        @ReplicatedState
        private final Map<Long, String> items = new TreeMap<>();

        private final Sequence numbers = new Sequence();

        @ReplicatedCommand("orders.place")
        public long place(String item) {
            long number = numbers.next();
            items.put(number, item);
            return number;
        }
    }

    @Test
    void markedFieldOfAHelperThatIsNoBeanIsReported() {
        assertThat(findings(context(Orders.class))).contains("Sequence.last", "no replicated bean");
    }

    static final class Totals {
        private final Map<String, Long> amounts;

        @Derived
        private @Nullable Long total;

        Totals(Map<String, Long> amounts) {
            this.amounts = amounts;
        }

        void reset() {
            total = null;
        }

        long total() {
            if (total == null) {
                total = amounts.values().stream().mapToLong(cents -> cents).sum();
            }
            return total;
        }
    }

    static class Budget {
        @ReplicatedState
        private final Map<String, Long> amounts = new TreeMap<>();

        private final Totals totals = new Totals(amounts);

        @ReplicatedCommand("budget.spend")
        public void spend(String purpose, long cents) {
            amounts.merge(purpose, cents, Long::sum);
            totals.reset();
            if (totals.total() > 100) {
                throw new IllegalArgumentException("over budget");
            }
        }

        @ReplicatedQuery
        public long spent() {
            return totals.total();
        }
    }

    @Test
    void derivedFieldOfAHelperIsReported() {
        assertThat(findings(context(Budget.class))).contains("Totals.total", "outside the state");
    }
}
