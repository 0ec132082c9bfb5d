package io.raftify.seam;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * What a member asks before it writes a snapshot or a backup, or sends a copy of its state. No method blocks.
 *
 * @since 0.1.0
 */
public interface SnapshotReferee {

    default boolean maySnapshot() {
        return true;
    }

    /** Completes when the entries that follow the last command are applied, or are not worth waiting for. It never fails. */
    default CompletableFuture<?> pendingComparison() {
        return CompletableFuture.completedFuture(null);
    }

    /** The member needs a snapshot, but {@link #maySnapshot} was false. */
    default void snapshotDue() {}

    /** The member fixes its state for a snapshot. It runs the result once that is on disk. Called between entries. */
    default Runnable snapshotting() {
        return () -> {};
    }

    /** Whether the newest snapshot may lack data of the state that counts, or have other data. */
    default boolean isSnapshotInDoubt() {
        return false;
    }

    /** Calls back between entries: with true if the peer may copy the current state, and with false if it has to ask another member. */
    default void copyRequested(String peer, long atLeast, Consumer<Boolean> answer) {
        answer.accept(false);
    }
}
