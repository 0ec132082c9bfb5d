package io.raftify.member.progress;

import io.raftify.member.common.KnownLeader;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells the member who leads. That news normally comes from the apply thread, in the order of the log. While that thread is late, the
 * pulses take its place, so that calls find the new leader and the application learns that this member no longer leads. Thread-safe.
 */
final class LeaderNews {

    private final KnownLeader known;
    private final BiConsumer<Long, @Nullable String> listeners;

    private long followedTerm;
    private long announcedTerm;

    /** While this is not 0, the apply thread's news is out of date unless it names a leader of this term or a later one. */
    private long awaitedTerm;

    /** @param listeners must not block */
    LeaderNews(KnownLeader known, BiConsumer<Long, @Nullable String> listeners) {
        this.known = known;
        this.listeners = listeners;
    }

    /** The apply thread has reached a change of the leader. */
    synchronized void applied(long term, @Nullable String leader) {
        if (leader != null) {
            followedTerm = term;
        }
        if (awaitedTerm == 0) {
            announce(term, leader);
        } else if (leader != null && term >= awaitedTerm) {
            awaitedTerm = 0;
            announceIfNew(term, leader);
        }
    }

    /** The last term whose leader the apply thread has named. */
    synchronized long followedTerm() {
        return followedTerm;
    }

    synchronized void steppedAside(long term) {
        if (followedTerm <= term) {
            awaitedTerm = Math.max(awaitedTerm, term + 1);
            announceIfNew(term, null);
        }
    }

    /**
     * Takes the latest pulses into account.
     *
     * @param leader null if no peer says that it leads
     * @param late whether this member is behind with its work, so that its apply thread may not name that leader soon
     */
    synchronized void heard(Assessment.@Nullable Leader leader, boolean late) {
        if (leader == null) {
            if (awaitedTerm != 0) {
                announceIfNew(announcedTerm, null);
            }
        } else if ((late || awaitedTerm != 0) && leader.term() > followedTerm && leader.term() >= awaitedTerm) {
            awaitedTerm = leader.term();
            announceIfNew(leader.term(), leader.nodeId());
        }
    }

    private void announceIfNew(long term, @Nullable String leader) {
        if (!Objects.equals(leader, known.get()) || (leader != null && term != announcedTerm)) {
            announce(term, leader);
        }
    }

    private void announce(long term, @Nullable String leader) {
        announcedTerm = term;
        known.set(leader);
        listeners.accept(term, leader);
    }
}
