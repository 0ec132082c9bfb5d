package io.raftify.replication;

/**
 * The progress of a {@link BulkChange} or {@link BulkImport}.
 *
 * @param job the name of the latest job; empty before the first
 * @param entries how many entries the job has visited or imported
 * @since 0.1.0
 */
public record BulkProgress(String job, State state, long entries) {

    /** The state of the latest job. */
    public enum State {
        /** No job was started yet. */
        NEW,
        RUNNING,
        /** A command stopped the job. Starting it again resumes it. */
        STOPPED,
        /** The application's function threw an exception. Starting the job again resumes it at that entry. */
        FAILED,
        DONE
    }
}
