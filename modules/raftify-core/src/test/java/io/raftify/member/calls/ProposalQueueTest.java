package io.raftify.member.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.consensus.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ProposalQueueTest {

    private final List<Consumer<Outcome>> inLog = new ArrayList<>();
    private final List<Outcome> answers = new ArrayList<>();
    private final ProposalQueue queue = queueBefore((entry, ended) -> inLog.add(ended));

    @Test
    void an_entry_is_passed_on_at_once_unless_more_are_under_way_than_wait() {
        propose(2);
        assertThat(inLog).as("one under way, one after it").hasSize(2);

        propose(1);
        assertThat(inLog).as("two under way, one waits").hasSize(2);

        propose(1);
        assertThat(inLog).as("two waited").hasSize(4);
    }

    @Test
    void what_waits_is_passed_on_when_no_more_are_under_way() {
        propose(5);
        assertThat(inLog).hasSize(4);

        end(2);
        assertThat(inLog).as("two under way, one waits").hasSize(4);

        end(1);
        assertThat(inLog).as("one under way, one waits").hasSize(5);

        end(2);
        assertThat(answers).hasSize(5);
    }

    /** A member that does not lead refuses within the call, and callers may try again within that. */
    @Test
    void any_number_is_refused_at_once_within_one_another() {
        ProposalQueue refusing = queueBefore((entry, ended) -> ended.accept(Outcome.of(Outcome.Kind.NOT_TAKEN)));

        refusing.take(SimulatedLeader.attempt(new byte[0], 0), new Consumer<>() {
            @Override
            public void accept(Outcome outcome) {
                answers.add(outcome);
                if (answers.size() < 100_000) {
                    refusing.take(SimulatedLeader.attempt(new byte[0], 0), this);
                }
            }
        });

        assertThat(answers).hasSize(100_000);
    }

    private static ProposalQueue queueBefore(BiConsumer<ProposedEntry, Consumer<Outcome>> log) {
        return new SimulatedLeader() {
            @Override
            public void take(ProposedEntry entry, Consumer<Outcome> ended) {
                log.accept(entry, ended);
            }
        }.queue;
    }

    private void propose(int count) {
        for (int i = 0; i < count; i++) {
            queue.take(SimulatedLeader.attempt(new byte[0], 0), answers::add);
        }
    }

    /** The oldest ones under way. */
    private void end(int count) {
        for (int i = 0; i < count; i++) {
            inLog.get(answers.size()).accept(Outcome.of(Outcome.Kind.NOT_TAKEN));
        }
    }
}
