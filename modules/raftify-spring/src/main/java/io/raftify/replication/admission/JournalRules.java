package io.raftify.replication.admission;

import io.raftify.replication.ReplicatedMethod;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the journals demand of a command. Internal to raftify.
 *
 * @since 0.1.0
 */
@NullMarked
public interface JournalRules {

    /** Whether the command can add to a journal, and adopts no entries. */
    boolean canAdd(ReplicatedMethod command);

    /** Why the command may not add the first entry to a journal now; null if nothing stands against it. It does not block. */
    @Nullable String objectionToFirstEntry(ReplicatedMethod command);

    /** Brings {@link #objectionToFirstEntry} up to date. It can block only while a journal has no entries. */
    void awaitReceivers(ReplicatedMethod command, Duration patience);

    /** See {@link io.raftify.seam.Referee#objectionToResume}. */
    CompletableFuture<@Nullable String> objectionToResume(Duration timeout);
}
