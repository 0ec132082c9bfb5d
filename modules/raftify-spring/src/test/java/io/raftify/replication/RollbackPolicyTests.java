package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.testnode.SingleMemberNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class RollbackPolicyTests {

    private static final String ALL_ATOMIC = "raftify.proposal.atomic=true";

    private static ApplicationContextRunner member(boolean atomic) {
        return atomic ? context(Counter.class).withPropertyValues(ALL_ATOMIC) : context(Counter.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void proposersSettingDecidesOnEveryMemberBelowLevel5(boolean atomic) {
        member(atomic).run(proposer -> {
            proposer.getBean(SingleMemberNode.class).setFormatLevel(4);
            assertThatThrownBy(proposer.getBean(Counter.class)::incrementAndThrow)
                    .hasMessage("declined");
            assertThat(proposer.getBean(Counter.class).count()).isEqualTo(atomic ? 0 : 1);
            byte[] entry =
                    commands(proposer.getBean(SingleMemberNode.class)).get(0).toByteArray();

            member(!atomic).run(other -> {
                other.getBean(ReplicatedStateMachine.class).apply(ReplicationTestSupport.committed(1, entry));
                assertThat(other.getBean(Counter.class).count()).isEqualTo(atomic ? 0 : 1);
            });
        });
    }

    @Test
    void propertyContradictsAtomicFalse() {
        context(Keeping.class)
                .withPropertyValues(ALL_ATOMIC)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("incrementAndThrow", ALL_ATOMIC, "remove atomic = false"));
        context(Keeping.class).run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void rollbackAttributeIsReportedAtStartup(CapturedOutput output) {
        context(OptingOut.class)
                .run(context -> assertThat(output).contains(".large has no effect on new commands", "atomic = false"));
    }

    static class Counter {
        @ReplicatedState
        private int count;

        @ReplicatedCommand("increment")
        public void incrementAndThrow() {
            count++;
            throw new IllegalStateException("declined");
        }

        @ReplicatedQuery
        public int count() {
            return count;
        }
    }

    static class Keeping extends Counter {
        @Override
        @ReplicatedCommand(value = "increment", atomic = false)
        public void incrementAndThrow() {}
    }

    static class OptingOut extends Counter {
        @SuppressWarnings("deprecation")
        @ReplicatedState(rollback = false)
        int large;
    }
}
