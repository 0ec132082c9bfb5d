package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ReadUnavailableException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the caller on a client learns if its own type rejects a result. */
@NullMarked
class UnreadableResultTests {

    /** The member runs on other threads, so only the client's version of the record is strict. */
    private static final ThreadLocal<Boolean> STRICT = ThreadLocal.withInitial(() -> false);

    record Balance(int cents) {

        Balance {
            if (STRICT.get() && cents < 0) {
                throw new IllegalArgumentException("negative");
            }
        }
    }

    static class Account {

        @ReplicatedState
        private int cents;

        @ReplicatedCommand("account.add")
        public Balance add(int amount) {
            cents += amount;
            return new Balance(cents);
        }

        @ReplicatedQuery
        public Balance balance() {
            return new Balance(cents);
        }
    }

    @AfterEach
    void reset() {
        STRICT.remove();
    }

    @Test
    void commandIsReportedAsAppliedAndQueryAsUnavailable() {
        LoopbackMember.client(Account.class).run(context -> {
            Account account = context.getBean(Account.class);
            STRICT.set(true);

            assertThatThrownBy(() -> account.add(-5))
                    .isExactlyInstanceOf(OutcomeUnknownException.class)
                    .hasCauseInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(" was applied, but its outcome cannot be read: The result of ");
            assertThatThrownBy(account::balance)
                    .isExactlyInstanceOf(ReadUnavailableException.class)
                    .hasNoCause()
                    .hasMessageContaining(" cannot be read by this client: The result of ")
                    .hasMessageNotContaining("applied")
                    .hasMessageEndingWith(" Deploy a client with the members' types.");

            assertThat(account.add(7)).isEqualTo(new Balance(2));
            assertThat(account.balance()).isEqualTo(new Balance(2));
        });
    }
}
