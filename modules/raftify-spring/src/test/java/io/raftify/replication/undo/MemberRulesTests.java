package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** One example for each rule of the rollback that needs a member. */
@ExtendWith(WithConverters.class)
@NullMarked
class MemberRulesTests {

    static class Seats {
        @ReplicatedState
        private BitSet taken = new BitSet();

        @ReplicatedState
        private int visits;

        @ReplicatedCommand(value = "visit", atomic = true)
        public void visit() {
            visits++;
        }

        @ReplicatedCommand(value = "take", atomic = true)
        public void take(int seat) {
            taken.set(seat);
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
        public long withdraw(long amount) {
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
            int before = LibraryConverters.BitSets.CONVERSIONS.get();

            seats.visit();
            assertThat(LibraryConverters.BitSets.CONVERSIONS).hasValue(before);

            seats.take(2);
            assertThat(LibraryConverters.BitSets.CONVERSIONS).hasValueGreaterThan(before);
        });
    }

    @Test
    void anExceptionIsSerializedBeforeTheRollback() {
        Member.run(Balances.class, member -> {
            for (int lostAnswers = 0; lostAnswers < 2; lostAnswers++) {
                member.node().loseAnswers(lostAnswers);
                assertThatExceptionOfType(Overdrawn.class)
                        .isThrownBy(() -> member.bean().withdraw(15))
                        .satisfies(overdrawn -> assertThat(overdrawn.balances).containsExactly(-5));
            }
            assertThat(member.bean().withdraw(1)).isEqualTo(9);
        });
    }
}
