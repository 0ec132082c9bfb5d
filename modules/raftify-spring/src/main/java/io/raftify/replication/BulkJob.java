package io.raftify.replication;

import io.raftify.replication.BulkProgress.State;
import io.raftify.replication.stored.BulkStep;

/** The life cycle of a named job. It is replicated state, so the names of its fields are part of the stored format. */
final class BulkJob {

    private String name = "";
    private State state = State.NEW;
    private long entries;

    /** Starts or resumes the job, unless it is done. Returns whether it is a new one. */
    boolean start(String job) {
        if (job.isEmpty()) {
            throw new IllegalArgumentException(
                    "The job was not started: its name is empty. Give each job a name of its own.");
        }
        if (job.equals(name)) {
            state = state == State.DONE ? State.DONE : State.RUNNING;
            return false;
        }
        if (isRunning()) {
            throw new IllegalStateException("The job '" + job + "' was not started: the job '" + name
                    + "' is still running. Let it finish, or call stop() in a command.");
        }
        name = job;
        state = State.RUNNING;
        entries = 0;
        return true;
    }

    boolean isRunning() {
        return state == State.RUNNING;
    }

    void countEntry() {
        entries++;
    }

    /** The job fails if the step throws, and if its command is rolled back. */
    void run(Runnable step) {
        String job = name;
        BulkStep.afterRollback(() -> {
            if (name.equals(job)) {
                end(State.FAILED);
            }
        });
        try {
            step.run();
        } catch (Throwable thrown) {
            BulkStep.failed(thrown);
            end(State.FAILED);
            throw thrown;
        }
    }

    /** Has no effect unless the job is running. */
    void end(State result) {
        if (isRunning()) {
            state = result;
        }
    }

    BulkProgress progress() {
        return new BulkProgress(name, state, entries);
    }
}
