package io.raftify.seam;

/** Receives the durations of a member's work. It runs on the threads that do the work, so it must be thread-safe and return at once. */
@FunctionalInterface
public interface TimingListener {

    /** What was timed. Later versions may add steps. */
    enum Step {
        /** Writing a batch of entries to the local log and syncing it. */
        FSYNC,
        /** On the leader, from accepting an entry until a quorum has it and its batch is next to be applied. One sample per batch that has a command. */
        COMMIT,
        /** Applying one entry, except those by which members compare their states. */
        APPLY,
        /** Capturing the state for a snapshot, while commands wait. */
        SNAPSHOT_CAPTURE,
        /** Writing a captured snapshot in the background. */
        SNAPSHOT_WRITE,
        /** Loading a snapshot that the leader sent. */
        SNAPSHOT_INSTALL
    }

    /** A step has just completed. */
    void timed(Step step, long nanos);
}
