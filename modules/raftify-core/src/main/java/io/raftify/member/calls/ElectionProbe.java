package io.raftify.member.calls;

import io.raftify.member.peers.PeerWatch;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Tells an election, whose voters answer, from a lost quorum. Used by the timer of {@link Pending}. */
final class ElectionProbe {

    /** One to miss the leader, up to one more for the random delay, and two for a split vote. */
    private static final int ELECTION_TIMEOUTS = 4;

    /** However many calls wait. */
    private static final long ASK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final PeerWatch peers;
    private final long longestElectionNanos;
    private long askedAt = System.nanoTime() - ASK_EVERY_NANOS;

    ElectionProbe(PeerWatch peers, Duration electionTimeout) {
        this.peers = peers;
        this.longestElectionNanos = electionTimeout.toNanos() * ELECTION_TIMEOUTS;
    }

    long longestElectionNanos() {
        return longestElectionNanos;
    }

    /** Asks the other members for a sign of life, unless that was done just now. */
    void ask(long now) {
        if (now - askedAt >= ASK_EVERY_NANOS) {
            askedAt = now;
            peers.ask(true);
        }
    }

    boolean votersAnsweredSince(long nanos) {
        return peers.majorityAnsweredSince(nanos);
    }
}
