package io.raftify.actuate;

import io.raftify.node.ProposalRejectedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Lets the {@link RaftEndpoint} ask for a scheduled backup ahead of its time. Internal to raftify. */
public interface BackupTrigger {

    /** Refuses every request. */
    BackupTrigger NONE = (request, timeout) -> CompletableFuture.failedFuture(new ProposalRejectedException(
            "No backup was written, because this member has no location for it. Set raftify.backup.location."));

    /**
     * Asks the leader for a backup, and waits for it in the calling thread.
     *
     * @param request a later call with the same number waits for the same backup
     * @return the backup's name, or a failure with {@code OutcomeUnknownException} if the backup is not finished in time
     */
    CompletableFuture<String> backUpNow(long request, Duration timeout);
}
