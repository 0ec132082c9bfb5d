package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** One example for each rule of the rollback that needs a member. */
@ExtendWith(WithConverters.class)
@NullMarked
@SuppressWarnings("UnusedVariable")
class MemberRulesTests {

    static class Seats {
        @ReplicatedState
        private JsonNode taken = JsonMapper.shared().createObjectNode();

        @ReplicatedState
        private int visits;

        @ReplicatedCommand(value = "visit", atomic = true)
        public void visit() {
            visits++;
        }

        @ReplicatedCommand(value = "take", atomic = true)
        public void take(int seat) {
            ((ObjectNode) taken).put("seat " + seat, true);
        }
    }

    static final class Overdrawn extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final long[] balances;

        Overdrawn(long[] balances) {
            this.balances = balances;
        }
    }

    static class Balances {
        @ReplicatedState
        private long[] balances = {10};

        @ReplicatedCommand(value = "withdraw", atomic = true)
        public long withdraw(@IdempotencyKey String key, long amount) {
            balances[0] -= amount;
            if (balances[0] < 0) {
                throw new Overdrawn(balances);
            }
            return balances[0];
        }
    }

    @Test
    void aFieldThatTheCommandCannotReadIsNotSaved() {
        Member.run(Seats.class, member -> {
            Seats seats = member.bean();
            seats.take(1);
            int before = LibraryConverters.JsonNodes.CONVERSIONS.get();

            seats.visit();
            assertThat(LibraryConverters.JsonNodes.CONVERSIONS).hasValue(before);

            seats.take(2);
            assertThat(LibraryConverters.JsonNodes.CONVERSIONS).hasValueGreaterThan(before);
        });
    }

    @Test
    void anExceptionIsSerializedBeforeTheRollback() {
        Member.run(Balances.class, member -> {
            // The retry gets the stored outcome, and the first call a copy of the exception itself.
            for (int call = 0; call < 2; call++) {
                assertThatExceptionOfType(Overdrawn.class)
                        .isThrownBy(() -> member.bean().withdraw("first", 15))
                        .satisfies(overdrawn -> assertThat(overdrawn.balances).containsExactly(-5));
            }
            assertThat(member.bean().withdraw("second", 1)).isEqualTo(9);
        });
    }
}
