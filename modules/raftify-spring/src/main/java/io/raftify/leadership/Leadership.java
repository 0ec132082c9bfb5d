package io.raftify.leadership;

import io.raftify.leadership.work.LeaderWork;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Whether this member leads. Thread-safe. */
public final class Leadership {

    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final Duration DEFAULT_READ_TIMEOUT = Duration.ofSeconds(5);

    private final @Nullable RaftNode node;
    private final Duration longestWait;

    /** @param node null if this application has no member: then it never leads */
    public Leadership(@Nullable RaftNode node) {
        this(node, DEFAULT_READ_TIMEOUT);
    }

    /**
     * Creates an instance for an application with its own {@code raftify.read.timeout}.
     *
     * @param node null if this application has no member
     * @since 0.1.0
     */
    public Leadership(@Nullable RaftNode node, Duration readTimeout) {
        this.node = node;
        this.longestWait = readTimeout.compareTo(PATIENCE) > 0 ? readTimeout : PATIENCE;
    }

    /**
     * Asks whether this member leads, and proves it: by its lease, or else by a majority, which takes one round trip. Waits up to two seconds
     * for that, and for the committed commands to run. While commands keep running, it waits as long as a query would.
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
            if (!awaitProof(node)) {
                return OptionalLong.empty();
            }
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

    /** Ask after {@link #token}, because a recovery begins the pause before its member leads. */
    boolean isPaused() {
        return node != null && node.isPaused();
    }

    /** Returns false if there is no proof yet, and the member has applied nothing for two seconds. */
    private boolean awaitProof(RaftNode member) {
        CompletableFuture<Long> proof = member.leaseReadIndex(longestWait);
        long index;
        do {
            index = member.applyingIndex();
            // Unlike get(), join() continues to wait after an interrupt.
            boolean proven = proof.thenApply(readIndex -> true)
                    .completeOnTimeout(false, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            if (proven) {
                return true;
            }
        } while (member.applyingIndex() != index);
        proof.cancel(false);
        return false;
    }
}
