package io.raftify.storage;

import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftify.node.StorageStatus;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * One member's log, and a few small records beside it, open from creation until {@link #close()}.
 *
 * <p><b>Durability.</b> When an operation of {@link #log()} or {@link #keep} returns success, its effect is on stable
 * storage, unless {@link #status()} says otherwise. Operations are atomic: after a crash each is there whole or not at
 * all.
 *
 * <p><b>Failure.</b> The first operation that cannot be made durable, or that meets a damaged entry, puts the store
 * into a failed state for good. {@link #failure()} tells so <em>before</em> that operation returns or throws, so that
 * whoever sees the failure, or an answer that might depend on it, finds the flag up (guard G2). A failed store refuses
 * every write; a failed sync is never tried again, since pages that failed to sync are marked clean.
 */
public interface MemberStore extends AutoCloseable {

    /** The log, as the engine drives it. The same object at every call. */
    LogStorage log();

    /** The content last kept under this name; null if there is none. */
    byte @Nullable [] record(String name);

    /** Keeps a small record instead of the last one of this name; false if it may not be durable, and the store has failed. */
    boolean keep(String name, byte[] content);

    /**
     * Tells this disk from an earlier or later one of the same member: drawn when the store is first used, 36 characters.
     * Null for a store that is empty at every start anyway, as its user chose.
     */
    @Nullable String diskId();

    /** Type, durability, directory, format version and size, for people. Callable in every state. */
    StorageStatus status();

    /** Bytes that the store occupies on disk but will reuse for new entries; not part of the size in {@link #status()}. Any thread. */
    default long reusableBytes() {
        return 0;
    }

    /**
     * Bytes that become available if all entries are compacted. Any thread.
     *
     * @since 0.1.0
     */
    default long compactableBytes() {
        return status().sizeBytes();
    }

    /**
     * Called once the member's start is accepted, before it answers anyone. Until then, or until its first write, a
     * store should leave existing files unchanged. An error is reported through {@link #failure()}.
     */
    default void activate() {}

    /** Why the store failed and what may be done, for an operator; null while it has not. Any thread. */
    @Nullable String failure();

    /**
     * Looks whether a restart would find what is stored, and fails if not: somebody may have deleted the directory. Every
     * write looks as well; this is for a member that writes nothing. May block on the disk.
     */
    void checkInPlace();

    /**
     * Writes and syncs a few bytes that nobody reads, which takes about as long as {@link #keep}. A stalled leader steps aside only if this
     * write is fast enough on a majority, because an election needs their disks. A failure does not put the store into its failed state.
     * Called by one thread, beside the other operations. By default it writes nothing, so the store counts as fast enough.
     *
     * @since 0.1.0
     */
    default void writeScratch() throws IOException {}

    /**
     * Prepares to remove the bytes of truncated entries from the store's files, for {@code raftify compact}. The member then appends
     * an entry, truncates the log beyond it, and finishes the purge. Reads and writes continue meanwhile. By default, finishing fails.
     *
     * @since 0.1.0
     */
    default Purge beginPurge() throws IOException {
        return () -> {
            throw new IOException("its log store '" + status().type() + "' cannot erase truncated entries."
                    + " Implement MemberStore.beginPurge, or replace the member's data directory");
        };
    }

    /**
     * A removal of obsolete bytes that has begun. It needs no cleanup if it is abandoned.
     *
     * @since 0.1.0
     */
    @FunctionalInterface
    interface Purge {

        /** Returns when no file holds any part of an entry that was stored before the purge began, and throws otherwise. */
        void finish() throws IOException;
    }

    /** Releases files, locks and memory; idempotent. Waits for the operation in progress. */
    @Override
    void close();
}
