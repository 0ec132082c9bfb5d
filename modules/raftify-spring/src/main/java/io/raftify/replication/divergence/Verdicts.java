package io.raftify.replication.divergence;

import io.raftify.node.RaftNode;
import io.raftify.replication.wire.Checkpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports each difference between members once, and stops this member if its state does not count. Used by the comparing thread. */
final class Verdicts {

    private static final Logger log = LoggerFactory.getLogger(DivergenceWatch.class);

    /** What it would answer as leader may be wrong; on a quiet cluster nothing else ends its leadership. */
    private static final Duration HAND_OVER_WAIT = Duration.ofSeconds(5);

    private final RaftNode member;
    private final Divergence divergence;
    private final Verification verification;
    private final DigestJudge judge;
    private final DivergenceWatch.Listener listener;
    private final Runnable announce;
    private final Consumer<Runnable> later;

    /** The differences that were reported, by index. */
    private final Map<Long, DigestVote> told = new HashMap<>();

    private volatile @Nullable String stalemate;

    /**
     * @param announce announces this member's digests again
     * @param later runs a task on the comparing thread after a pause
     */
    Verdicts(
            RaftNode member,
            Divergence divergence,
            Verification verification,
            DigestJudge judge,
            DivergenceWatch.Listener listener,
            Runnable announce,
            Consumer<Runnable> later) {
        this.member = member;
        this.divergence = divergence;
        this.verification = verification;
        this.judge = judge;
        this.listener = listener;
        this.announce = announce;
        this.later = later;
    }

    /** The warning about a difference that has stayed without a majority. Callable from any thread. */
    @Nullable String stalemate() {
        return stalemate;
    }

    /**
     * Records a dispute with the leader, and replaces a snapshot that may hold the disputed state without the doubt.
     *
     * @param index 0 if there is none
     */
    void disputedAfter(long index, boolean otherSideAnswered) {
        boolean begins = index != 0 && otherSideAnswered && !verification.isDisputed();
        verification.disputedAfter(index, otherSideAnswered);
        if (begins && member.status().snapshotIndex() > Math.min(index - 1, verification.verifiedThrough())) {
            // A second snapshot needs a new entry.
            var unused = verification.appendBarrier().thenRun(() -> snapshot(index));
        }
    }

    void endStalemate() {
        stalemate = null;
    }

    void forgetAllBut(List<Checkpoint> checkpoints) {
        told.keySet().retainAll(checkpoints.stream().map(Checkpoint::getIndex).toList());
    }

    boolean wasTold(DigestVote vote) {
        return told.containsValue(vote);
    }

    /** The vote, or the reported one after the same entry if that {@linkplain DigestVote#stillClears still clears} this member. */
    DigestVote uphold(String self, long index, Set<String> members, DigestVote vote) {
        DigestVote earlier = told.get(index);
        return earlier != null
                        && vote.odd().contains(self)
                        && earlier.stillClears(self, members, member.divergedPeers())
                ? earlier
                : vote;
    }

    /** A reported difference still holds after this entry. */
    void lasts(long index, DigestVote vote) {
        told.put(index, vote);
    }

    void tell(String self, Checkpoint mine, Map<String, Checkpoint> taken, DigestVote vote) {
        Set<String> members = taken.keySet();
        long index = mine.getIndex();
        String cause = judge.cause(self, members);
        if (vote.undecided()) {
            stalemate = "The state of " + members + " differs in " + vote.fields()
                    + ", and no majority says who is right. Start the missing member, or remove it if it is lost.";
            log.error(
                    "The state of members {} differs after entry {} in {}, and no majority says who is right: {}."
                            + " Bring the other members up, so that they decide.",
                    members,
                    index,
                    vote.fields(),
                    cause);
        } else if (vote.odd().contains(self)) {
            if (!stopServing(self, mine, taken, vote, cause)) {
                return;
            }
        } else if (!vote.answered().isEmpty()) {
            log.error(
                    "The state of {} differs from that of {}, {}, after entry {} in {}: {}. They stop serving."
                            + " Stop the calls that differ, then run 'raftify trust' on the leader.",
                    vote.odd(),
                    vote.answered(),
                    Divergence.ANSWERED,
                    index,
                    vote.fields(),
                    cause);
            putIntoSnapshot(index);
        } else {
            log.error(
                    "The state of {} differs from that of the majority after entry {} in {}: {}."
                            + " That member stops serving. Fix the cause, then run 'raftify repair' on it.",
                    vote.odd(),
                    index,
                    vote.fields(),
                    cause);
            putIntoSnapshot(index);
        }
        told.put(index, vote);
        listener.diverged(index, vote.odd(), vote.fields());
    }

    /**
     * The odd member is to be filled from a snapshot. From the log it would apply again what did not do the same everywhere,
     * and perhaps by a command that was mended since. A log begins behind its last snapshot but one.
     */
    private void putIntoSnapshot(long index) {
        if (member.status().firstIndex() > index || divergence.reason() != null) {
            return;
        }
        snapshot(index);
        later.accept(() -> putIntoSnapshot(index));
    }

    private void snapshot(long index) {
        var unused = member.snapshot().exceptionally(failure -> {
            log.debug("No snapshot of what comes after entry {} yet", index, failure);
            return 0L;
        });
    }

    /** @return false if the state that was judged is not there any more */
    private boolean stopServing(
            String self, Checkpoint mine, Map<String, Checkpoint> taken, DigestVote vote, String cause) {
        boolean nobodyIsRight = vote.odd().equals(taken.keySet());
        String majority = nobodyIsRight ? Divergence.NO_MAJORITY : "the majority";
        String mismatch = verification.mismatch();
        String where = "the state of member " + self + " differs from that of "
                + (vote.answered().isEmpty() ? majority : vote.answered() + ", " + Divergence.ANSWERED + ",")
                + " after entry " + mine.getIndex()
                + " in " + vote.fields() + (nobodyIsRight ? " (" + vote.sides(taken) + ")" : "") + ": " + cause
                + (mismatch == null ? "" : "; " + mismatch);
        return stopServing(self, mine, where);
    }

    boolean stopServing(String self, Checkpoint mine, String where) {
        if (!divergence.found(where, mine)) {
            return false;
        }
        log.error("Member {} stops serving: {}.", self, divergence.reason());
        announce.run(); // Gives up its authority, and takes note of the disputed digests.
        if (!member.handOverLeadership(HAND_OVER_WAIT)) {
            // It parks at the next entry and hands over then.
            log.debug("Member {} leads until the next entry: nobody took over", self);
        }
        return true;
    }
}
