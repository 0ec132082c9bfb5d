package io.raftify.replication.journal;

import io.raftify.annotation.ReadConsistency;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.replication.journal.Journal.Backlog;
import io.raftify.replication.model.Freshness;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.observe.JournalStatus;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A journal that has a receiver on this member. Thread-safe. */
@NullMarked
final class ConnectedJournal {

    private static final Freshness LOCAL = new Freshness(ReadConsistency.LOCAL, null);

    /** Monitoring must also answer while a command hangs. */
    private static final Duration PATIENCE = Duration.ofMillis(100);

    final ReceiverComparison comparison;

    private final String name;
    private final Journal<?> target;
    private final JournalSender<?> sender;
    private final StateGate gate;
    private volatile Backlog backlog = new Backlog(0, null);

    /** @param target the journal behind its proxy */
    ConnectedJournal(String name, Journal<?> target, JournalSender<?> sender, StateGate gate) {
        this.name = name;
        this.target = target;
        this.sender = sender;
        this.gate = gate;
        this.comparison = new ReceiverComparison(name, target, sender);
    }

    Class<?> type() {
        return target.getClass();
    }

    /** Only the leader makes attempts, so what a former leader has found can be outdated. */
    @Nullable String mismatch(RaftNode node) {
        if (!node.status().leading()) {
            return null;
        }
        String ofEmptyJournal = comparison.mismatchOfEmptyJournal();
        return ofEmptyJournal != null ? ofEmptyJournal : sender.mismatch();
    }

    @Nullable String blockage(RaftNode node) {
        return node.status().leading() ? sender.blockage() : null;
    }

    /** Keeps the last figures while the state cannot be read. */
    JournalStatus status(RaftNode node) {
        Instant now;
        try {
            backlog = (Backlog) Objects.requireNonNull(gate.query(LOCAL, PATIENCE, target::backlog));
            now = node.clusterTime();
        } catch (RaftException | UncheckedIOException unavailable) {
            now = Instant.now();
        }
        Backlog known = backlog;
        Instant oldest = known.oldest();
        long age =
                oldest == null ? 0 : Math.max(0, Duration.between(oldest, now).toMillis());
        String mismatch = mismatch(node);
        return new JournalStatus(
                name, known.entries(), age, mismatch != null, mismatch != null ? mismatch : blockage(node));
    }
}
