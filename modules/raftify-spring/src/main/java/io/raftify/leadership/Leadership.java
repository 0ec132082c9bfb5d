package io.raftify.leadership;

import io.raftify.leadership.work.LeaderWork;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Whether this member leads. Thread-safe. */
public final class Leadership {

    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final @Nullable RaftNode node;

    /** @param node null if this application has no member: then it never leads */
    public Leadership(@Nullable RaftNode node) {
        this.node = node;
    }

    /**
     * Asks whether this member leads, and proves it: by its lease, or else by a majority, which takes one round trip. Waits up to two seconds
     * for that.
     *
     * @return the term in which it led at some moment during this call, for use as a fencing token: every later leader has a greater one. Empty
     *     if it does not lead, or cannot prove it
     */
    public OptionalLong token() {
        LeaderWork.tokenRequested();
        if (node == null) {
            return OptionalLong.empty();
        }
        NodeStatus before = node.status();
        if (!before.leading()) {
            return OptionalLong.empty();
        }
        try {
            node.leaseReadIndex(PATIENCE).join();
        } catch (CompletionException notProven) {
            if (notProven.getCause() instanceof ReadUnavailableException) {
                return OptionalLong.empty();
            }
            throw notProven;
        }
        // A member that leads in the same term before and after was the one that was asked.
        NodeStatus after = node.status();
        return after.leading() && after.term() == before.term() ? OptionalLong.of(before.term()) : OptionalLong.empty();
    }
}
