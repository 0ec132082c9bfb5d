package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.member.common.FormatLevel;
import io.raftify.replication.outcome.BusinessExceptions;
import io.raftify.replication.wire.CommandOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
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
        public long withdraw(long amount) {
            balances[0] -= amount;
            if (balances[0] < 0) {
                throw new Overdrawn(balances);
            }
            return balances[0];
        }
    }

    static class Reversals {
        @ReplicatedState
        private final Deque<String> deque = new ArrayDeque<>(List.of("a", "b"));

        @ReplicatedState
        private final List<String> list = new ArrayList<>(List.of("a", "b"));

        @ReplicatedState
        private final Deque<String> concurrentDeque = new ConcurrentLinkedDeque<>(List.of("a", "b"));

        private final Deque<String> ofDeque = deque.reversed();
        private final List<String> ofList = list.reversed();
        private final Deque<String> ofConcurrentDeque = concurrentDeque.reversed();

        @ReplicatedCommand("dropFromDeques")
        public void dropFromDeques() {
            ofDeque.removeFirst();
            ofConcurrentDeque.removeFirst();
            throw new IllegalStateException("refused");
        }

        @ReplicatedCommand("dropFromList")
        public void dropFromList() {
            ofList.removeFirst();
            throw new IllegalStateException("refused");
        }
    }

    @Test
    void aWriteThroughAReversedViewOfTheConstructorIsRolledBack() {
        Member.run(Reversals.class, member -> {
            Map<String, String> before = member.digests();

            assertThatIllegalStateException().isThrownBy(member.bean()::dropFromDeques);
            assertThatIllegalStateException().isThrownBy(member.bean()::dropFromList);

            assertThat(member.digests()).isEqualTo(before);
        });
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
            assertThatExceptionOfType(Overdrawn.class)
                    .isThrownBy(() -> member.bean().withdraw(15))
                    .satisfies(overdrawn -> assertThat(overdrawn.balances).containsExactly(-5));

            // No caller waits for this entry, as on a follower, so nothing has copied the exception.
            byte[] outcome =
                    member.node().arrives(member.node().entries().get(0)).join();

            assertThat(CommandOutcome.parseFrom(outcome).getException())
                    .isEqualTo(BusinessExceptions.write(new Overdrawn(new long[] {-5}), FormatLevel.HIGHEST));
            assertThat(member.bean().withdraw(1)).isEqualTo(9);
        });
    }
}
