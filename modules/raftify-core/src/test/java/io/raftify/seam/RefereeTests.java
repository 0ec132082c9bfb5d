package io.raftify.seam;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.CommittedCommand;
import io.raftify.node.Standby;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RefereeTests {

    private final Referee referee = new Referee() {};

    @Test
    void wrapperCanPassOnTheStandby() {
        StateMachine wrapper = new Wrapper() {
            @Override
            public Standby standby() {
                return referee;
            }
        };

        assertThat(Referee.of(wrapper)).isSameAs(referee);
    }

    @Test
    void anyOtherStateMachineHasNoReferee() {
        assertThat(Referee.of(new Wrapper())).isSameAs(Referee.NONE);
    }

    private static class Wrapper implements StateMachine {

        @Override
        public byte[] apply(CommittedCommand command) {
            return new byte[0];
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(StoredSnapshot snapshot) {}
    }
}
