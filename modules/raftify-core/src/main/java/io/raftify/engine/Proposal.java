package io.raftify.engine;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import io.raftify.member.consensus.Outcome;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** One entry in the hands of this member's engine; ends exactly once. */
final class Proposal implements Closure {

    private final Consumer<Outcome> ended;
    private final AtomicBoolean over = new AtomicBoolean();
    private final long created = System.nanoTime();

    private Proposal(Consumer<Outcome> ended) {
        this.ended = ended;
    }

    static void hand(Node node, byte[] entry, Consumer<Outcome> ended) {
        Proposal proposal = new Proposal(ended);
        try {
            node.apply(new Task(ByteBuffer.wrap(entry), proposal));
        } catch (RuntimeException shuttingDown) {
            // Some of the engine's ways out run the closure as well, some do not.
            proposal.run(new Status(RaftError.ENODESHUTDOWN, "%s", "the engine is shutting down"));
        }
    }

    long ageNanos(long now) {
        return now - created;
    }

    /** Called by the thread that applies, with what the entry came to here. */
    void applied(Outcome outcome) {
        if (over.compareAndSet(false, true)) {
            ended.accept(outcome);
        }
    }

    /**
     * The engine has no outcome. It says EBUSY and ENODESHUTDOWN before it appends an entry, and nothing else of which that is
     * certain.
     */
    @Override
    public void run(Status status) {
        boolean notTaken = status.getCode() == RaftError.EBUSY.getNumber()
                || status.getCode() == RaftError.ENODESHUTDOWN.getNumber();
        applied(Outcome.of(
                notTaken ? Outcome.Kind.NOT_TAKEN : Outcome.Kind.UNKNOWN, String.valueOf(status.getErrorMsg())));
    }
}
