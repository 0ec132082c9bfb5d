package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.testnode.SingleMemberNode;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;

/** The caller of a command whose answer was lost can find out what the method returned or threw. */
class UnknownOutcomesTests {

    @Test
    void aCommandThatWasAppliedButNeverAnsweredIsUnknownAndResolvesToItsValueAgainAndAgain() {
        context(Till.class).run(context -> {
            Till till = context.getBean(Till.class);
            till.add(1);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            node.loseAnswers(1);

            OutcomeUnknownException unknown = catchThrowableOfType(OutcomeUnknownException.class, () -> till.add(10));

            assertThat(unknown.commandId()).isNotNull();
            assertThat(unknown).hasMessageContaining(unknown.commandId());
            assertThat(unknown.resolve()).isEqualTo(11);
            assertThat(unknown.resolve()).isEqualTo(11);
            assertThat(context.getBean(CommandOutcomes.class).resolve(unknown.commandId()))
                    .isEqualTo(11);
            assertThat(till.sum()).isEqualTo(11);
            assertThatExceptionOfType(ProposalRejectedException.class)
                    .isThrownBy(() -> context.getBean(CommandOutcomes.class).resolve("0-1-99"));
        });
    }

    @Test
    void aBusinessExceptionThatWasNeverAnsweredIsThrownByResolve() {
        context(Till.class).run(context -> {
            Till till = context.getBean(Till.class);
            till.add(1);
            SingleMemberNode node = context.getBean(SingleMemberNode.class);
            node.loseAnswers(1);
            OutcomeUnknownException unknown =
                    catchThrowableOfType(OutcomeUnknownException.class, () -> till.refuse("no"));

            assertThatExceptionOfType(IllegalStateException.class)
                    .isThrownBy(unknown::resolve)
                    .withMessage("no 1");
        });
    }

    @Test
    void nobodyIsAskedWhatBecameOfACommandWithinACommandOrAQuery() {
        context(Till.class, Asking.class).run(context -> {
            Till till = context.getBean(Till.class);
            till.add(1);
            Asking asking = context.getBean(Asking.class);

            assertThatExceptionOfType(IllegalStateException.class)
                    .isThrownBy(() -> asking.inACommand("0-1-1"))
                    .withMessageContaining("inside a command or a query");
            assertThatExceptionOfType(IllegalStateException.class)
                    .isThrownBy(() -> asking.inAQuery("0-1-1"))
                    .withMessageContaining("inside a command or a query");
            assertThat(asking.inACommand("no id")).isEqualTo("not asked");
        });
    }

    static class Asking {

        @ReplicatedState
        private int asked;

        private final ObjectProvider<CommandOutcomes> outcomes;

        Asking(ObjectProvider<CommandOutcomes> outcomes) {
            this.outcomes = outcomes;
        }

        @ReplicatedCommand(value = "asking.ask", timeout = "5s")
        public String inACommand(String id) throws Exception {
            asked++;
            return id.equals("no id")
                    ? "not asked"
                    : String.valueOf(outcomes.getObject().resolve(id));
        }

        @ReplicatedQuery
        public String inAQuery(String id) throws Exception {
            return String.valueOf(outcomes.getObject().resolve(id));
        }
    }

    static class Till {

        @ReplicatedState
        private int sum;

        @ReplicatedState
        private int refusals;

        @ReplicatedCommand("till.add")
        public int add(int amount) {
            sum += amount;
            return sum;
        }

        @ReplicatedCommand("till.refuse")
        public void refuse(String why) {
            refusals++;
            throw new IllegalStateException(why + " " + refusals);
        }

        @ReplicatedQuery
        public int sum() {
            return sum;
        }

        @ReplicatedQuery
        public int refusals() {
            return refusals;
        }
    }
}
