package io.raftify.replication;

import io.raftify.node.NodeStatus;
import io.raftify.node.RaftNode;
import io.raftify.node.Role;
import io.raftify.replication.admission.CommandAdmission;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
        if (settings.directory() == null || settings.shutdownTimeout().isZero() || !isStateSound()) {
            return;
        }
        try {
            catchUp();
            closeRecord.run();
            if (isStateSound() && machine.lastCommand() > node.status().snapshotIndex()) {
                long index = node.snapshot().get(settings.shutdownTimeout().toMillis(), TimeUnit.MILLISECONDS);
                log.info("Wrote a snapshot up to entry {} before shutting down", index);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            warn("the shutdown was interrupted");
        } catch (TimeoutException late) {
            warn("it takes longer than raftify.snapshot.shutdown-timeout ("
                    + settings.shutdownTimeout().toMillis() + " ms)");
        } catch (ExecutionException failed) {
            warn(String.valueOf(failed.getCause()));
        }
    }

    /** A snapshot would make a doubtful state permanent, and would wait behind a command that is stuck. */
    private boolean isStateSound() {
        NodeStatus status = node.status();
        CommandInProgress running = machine.inProgress();
        return status.role() != Role.STOPPED
                && status.role() != Role.REMOVED
                && status.failure() == null
                && status.parked() == null
                && machine.refusal() == null
                && machine.canSnapshot()
                && admission.differentStart() == null
                && (running == null || running.duration().compareTo(CATCH_UP_WAIT) < 0);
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
