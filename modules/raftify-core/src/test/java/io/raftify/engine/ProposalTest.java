package io.raftify.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import io.raftify.member.consensus.Outcome;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** An engine that is shutting down while a command is handed to it. */
class ProposalTest {

    private final List<Outcome.Kind> ends = new ArrayList<>();

    @Test
    void one_whose_queue_is_gone_ends_the_command_as_not_applied() {
        hand(task -> {
            throw new NullPointerException("the queue");
        });
        assertThat(ends).containsExactly(Outcome.Kind.NOT_TAKEN);
    }

    @Test
    void one_that_throws_and_ends_the_command_as_well_ends_it_once() {
        hand(task -> {
            task.getDone().run(new Status(RaftError.ENODESHUTDOWN, "%s", "down"));
            throw new IllegalStateException("down");
        });
        assertThat(ends).containsExactly(Outcome.Kind.NOT_TAKEN);
    }

    /** It says so of a command that it has appended, too. */
    @Test
    void one_that_does_not_lead_any_more_may_have_it_in_its_log() {
        hand(task -> task.getDone().run(new Status(RaftError.EPERM, "%s", "Leader stepped down")));
        assertThat(ends).containsExactly(Outcome.Kind.UNKNOWN);
    }

    @Test
    void one_whose_queue_is_full_has_not_taken_it() {
        hand(task -> task.getDone().run(new Status(RaftError.EBUSY, "%s", "Node is busy, has too many tasks")));
        assertThat(ends).containsExactly(Outcome.Kind.NOT_TAKEN);
    }

    private void hand(Consumer<Task> engine) {
        Node node = (Node) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Node.class}, (proxy, method, arguments) -> {
                    engine.accept((Task) arguments[0]);
                    return null;
                });
        Proposal.hand(node, new byte[1], outcome -> ends.add(outcome.kind()));
    }
}
