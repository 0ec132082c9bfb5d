package io.raftify.replication.agreement;

/** The time as the rules know it, in milliseconds. */
final class Ticks {

    private final long electionTimeout;
    private long now;

    Ticks(long electionTimeout) {
        this.electionTimeout = electionTimeout;
    }

    long electionTimeout() {
        return electionTimeout;
    }

    /** The time of the last {@link Event.Tick}. */
    long now() {
        return now;
    }

    void advanceTo(long time) {
        now = time;
    }
}
