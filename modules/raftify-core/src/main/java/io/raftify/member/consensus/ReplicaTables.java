package io.raftify.member.consensus;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** What the engine needs to know about a replica's tables. The defaults describe a replica without any. Thread-safe. */
public interface ReplicaTables {

    ReplicaTables NONE = new ReplicaTables() {};

    /** Whether there are rows that need checkpoints. */
    default boolean isUsed() {
        return false;
    }

    /** Whether a requested snapshot must be taken after the current entry, instead of after all committed ones. */
    default boolean isCheckpointDue() {
        return false;
    }

    /** Whether the next entry must wait for a checkpoint. Polled by the apply thread; false once the checkpoint makes no progress. */
    default boolean mustPause() {
        return false;
    }

    /** Whether the tables let a follower store more commands. {@link ReplicaBacklog} judges how many it has yet to apply. */
    default boolean acceptsCommands() {
        return true;
    }

    /** Approximately what a snapshot transfer sends besides the state file. */
    default long storedBytes() {
        return 0;
    }

    /** The warning that rows stay in the heap although the member has a disk; null if they do not. */
    default @Nullable String heapWarning() {
        return null;
    }

    /** The self-contained table file for the snapshot with this state file. */
    default InputStream export(Path state) throws IOException {
        throw new IOException("This member has no tables");
    }

    /** Throws unless the disk can hold the rows of a received table file of this size. */
    default void checkRoomToLoad(long bytes) throws IOException {}
}
