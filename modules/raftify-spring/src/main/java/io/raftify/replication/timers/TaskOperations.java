package io.raftify.replication.timers;

import io.raftify.internal.FormatFeature;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.support.Waiting;
import io.raftify.replication.wire.TaskChange;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** An operator's decisions on rows. They are commands, so any member can take them. Thread-safe. */
public final class TaskOperations {

    private final RaftNode node;
    private final TimerTable table;
    private final Supplier<? extends TaskProposer> proposer;
    private final Duration timeout;

    TaskOperations(RaftNode node, TimerTable table, Supplier<? extends TaskProposer> proposer, Duration timeout) {
        this.node = node;
        this.table = table;
        this.proposer = proposer;
        this.timeout = timeout;
    }

    /** Retries or cancels the row of one key. Returns whether there was a row to which that applies. */
    public boolean decide(String task, String key, boolean retry) {
        catchUp();
        TimerRow row = table.get(task, key);
        return row != null
                && propose(row.change().setDecide(TaskChange.Decide.newBuilder().setRetry(retry))) > 0;
    }

    /** Retries or cancels the dead letters that the task has now, and returns their number. */
    public long decideDeadLetters(String task, boolean retry) {
        catchUp();
        TaskChange.Decide decision = TaskChange.Decide.newBuilder()
                .setRetry(retry)
                .setDeadUpTo(table.lastPosition())
                .build();
        long total = 0;
        boolean more = table.deadLetterCount(task) > 0;
        while (more) {
            long changed = propose(TaskChange.newBuilder().setTask(task).setDecide(decision));
            total += changed;
            more = changed == ChangeRules.DEAD_LETTERS_PER_CHANGE;
        }
        return total;
    }

    private void catchUp() {
        Waiting.await(node.readIndex(timeout), timeout, ReadUnavailableException::new);
        if (!FormatFeature.TIMERS_ON_DISK.isOn(node.formatLevel()) && table.size() > 0) {
            throw needsUpgrade();
        }
    }

    private static ProposalRejectedException needsUpgrade() {
        return new ProposalRejectedException(
                "Nothing was changed: retrying and cancelling by an operator need format level 3. Run 'raftify upgrade'.");
    }

    private long propose(TaskChange.Builder change) {
        if (!FormatFeature.TIMERS_ON_DISK.isOn(node.formatLevel())) {
            throw needsUpgrade();
        }

        Object changed = Waiting.await(
                proposer.get().propose(TaskHandlers.UPDATE, RowUpdates.arguments(List.of(change.build()))),
                timeout,
                OutcomeUnknownException::new);
        return (Long) Objects.requireNonNull(changed);
    }
}
