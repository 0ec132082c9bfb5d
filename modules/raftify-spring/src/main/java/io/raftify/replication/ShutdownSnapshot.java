package io.raftify.replication;

import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import io.raftify.node.Role;
import io.raftify.replication.admission.CommandAdmission;
import io.raftify.seam.Referee;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshot that a member writes when its application shuts down gracefully.
 *
 * @param closeRecord ends the replay record, so that entries which arrive during the snapshot count as new to the next version
 */
record ShutdownSnapshot(
        RaftNode node,
        ReplicatedStateMachine machine,
        CommandAdmission admission,
        HistorySettings settings,
        Runnable closeRecord)
        implements Runnable {

    private static final Logger log = LoggerFactory.getLogger(ShutdownSnapshot.class);

    private static final Duration CATCH_UP_WAIT = Duration.ofSeconds(1);

    @Override
    public void run() {
        Role role = node.status().role();
        if (settings.directory() == null
                || settings.shutdownTimeout().isZero()
                || role == Role.STOPPED
                || role == Role.REMOVED) {
            return;
        }
        try {
            String omitted = write();
            if (omitted != null) {
                warn(omitted);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            warn("the shutdown was interrupted");
        } catch (TimeoutException late) {
            warn(tooSlow());
        } catch (ExecutionException failed) {
            String doubt = doubt();
            warn(doubt != null ? doubt : describe(failed.getCause()));
        }
    }

    /** The wait for the last entry fails like a read, with a message that is meant for the caller of a query. */
    private static String describe(@Nullable Throwable failure) {
        if (failure instanceof ReadUnavailableException) {
            log.debug("The wait for the last entry has failed", failure);
            return "the member's state lacks the latest entries of its log, which is normal for a standby in a deployment";
        }
        return String.valueOf(failure);
    }

    /** Returns why a snapshot that is needed was not written; null if there is no such reason. */
    private @Nullable String write() throws InterruptedException, ExecutionException, TimeoutException {
        String doubt = doubt();
        if (doubt != null) {
            return doubt;
        }
        if (machine.isStuck()) {
            return "a command has been in progress for longer than raftify.proposal.timeout";
        }
        catchUp();
        long deadline = System.nanoTime() + settings.shutdownTimeout().toNanos();
        // The record is closed between two commands. A longer timeout of the read lets this wait end first.
        node.awaitApplied(node.applyingIndex(), settings.shutdownTimeout().plus(CATCH_UP_WAIT))
                .get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        closeRecord.run();
        doubt = doubt();
        if (doubt == null && machine.lastCommand() > node.status().snapshotIndex()) {
            long index = node.snapshot().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            log.info("Wrote a snapshot up to entry {} before shutting down", index);
        }
        return doubt;
    }

    /** Why the state is doubtful, which a snapshot would make permanent; null if it is not. */
    private @Nullable String doubt() {
        NodeStatus status = node.status();
        if (status.failure() != null) {
            return "the member has failed";
        }
        if (status.parked() != null) {
            return "the member is parked";
        }
        if (machine.refusal() != null || admission.differentStart() != null) {
            return "the member's state may differ from the other members'";
        }
        if (status.leaderId() == null && !Referee.of(machine).maySnapshot()) {
            return "no leader can confirm the member's state";
        }
        return machine.canSnapshot() ? null : "the replay of the log is not verified yet";
    }

    private String tooSlow() {
        CommandInProgress running = machine.inProgress();
        return (running == null ? "it" : "the command '" + running.command() + "'")
                + " takes longer than raftify.snapshot.shutdown-timeout ("
                + settings.shutdownTimeout().toMillis() + " ms)";
    }

    /** A follower learns that the last acknowledged command is committed only with the next heartbeat. */
    private void catchUp() throws InterruptedException {
        NodeStatus status = node.status();
        if (status.appliedIndex() < status.lastIndex() && status.leaderId() != null) {
            try {
                node.awaitApplied(status.lastIndex(), CATCH_UP_WAIT)
                        .get(2 * CATCH_UP_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException | TimeoutException notCommitted) {
                log.debug("The last entries are left to the next start", notCommitted);
            }
        }
    }

    private static void warn(String cause) {
        log.warn(
                "No snapshot was written at shutdown: {}. Nothing is lost: the next start replays and verifies the log.",
                cause);
    }
}
