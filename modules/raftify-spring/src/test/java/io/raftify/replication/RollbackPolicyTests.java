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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class RollbackPolicyTests {

    private static final String NOTICE = "threw an exception and is not atomic";

    private static ApplicationContextRunner member(boolean atomic) {
        return context(Counter.class).withPropertyValues("raftify.proposal.atomic=" + atomic);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void proposersSettingDecidesOnEveryMember(boolean atomic, CapturedOutput output) {
        member(atomic).run(proposer -> {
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
        assertThat(output).doesNotContain(NOTICE);
    }

    @Test
    void firstExceptionWithoutARollbackNamesTheProperty(CapturedOutput output) {
        context(Counter.class).run(context -> {
            Counter counter = context.getBean(Counter.class);
            assertThatThrownBy(counter::incrementAndThrow).hasMessage("declined");
            assertThatThrownBy(counter::incrementAndThrow).hasMessage("declined");
            assertThat(counter.count()).isEqualTo(2);
        });
        assertThat(output.getAll()).containsOnlyOnce(NOTICE).contains("raftify.proposal.atomic=true");
        assertThat(output.getAll()).contains("before changing anything, you need to do nothing");
    }

    @ParameterizedTest
    @CsvSource({"true, has no effect on new commands", "false, is deprecated"})
    void rollbackAttributeIsReportedAtStartup(boolean atomic, String warning, CapturedOutput output) {
        context(OptingOut.class)
                .withPropertyValues("raftify.proposal.atomic=" + atomic)
                .run(context -> assertThat(output).contains(".large " + warning, "raftify.proposal.atomic=true"));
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

    static class OptingOut extends Counter {
        @SuppressWarnings("deprecation")
        @ReplicatedState(rollback = false)
        int large;
    }
}
