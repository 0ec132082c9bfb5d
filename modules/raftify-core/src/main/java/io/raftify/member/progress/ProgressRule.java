package io.raftify.member.progress;

import com.google.protobuf.ByteString;
import io.raftify.member.progress.Observation.Fitness;
import io.raftify.member.progress.Observation.Indexes;
import io.raftify.member.progress.Stall.Others;
import io.raftify.member.wire.Pulse;
import io.raftify.member.wire.Pulse.Obstacle;
import io.raftify.seam.StallReferee.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One member's rule on progress: <em>work is waiting, it has not moved, and the other members could do it.</em> A member for which that
 * lasts is <em>stalled</em>. It is then not ready and declines to lead, and if it leads, it steps aside.
 *
 * <p>Every member has entries to store and to apply. A leader also has commands and reads to answer, and the calls that its followers
 * try to deliver; {@link Leading} has its part of the rule.
 *
 * <p>This class has no clock, lock, thread or I/O, and it is not thread-safe.
 */
final class ProgressRule {

    /** The time between two observations. */
    static final Duration PERIOD = Duration.ofMillis(200);

    /** A longer gap between two observations is a pause of this process, which is no evidence of anything. */
    private static final long LONGEST_STEP = 2 * PERIOD.toNanos();

    /** If nobody has been elected for this long, no other member could be, whatever their pulses say. */
    private static final int UNITS_TO_DECLINE = 5;

    private final String self;
    private final Timing timing;
    private final PeerPulses peers;
    private final Patience patience;
    private final OwnProof proof;

    private final Stall storing = new Stall();
    private final Stall applying = new Stall();
    private final Leading.Shared shared;
    private Leading leading;

    private long lookedAt;
    private long leaderless;

    /** The commit index at the previous observation. */
    private long committedBefore;

    /** The term in which this member has stepped aside, until it follows a later one; 0 otherwise. */
    private long asideIn;

    private Obstacle asideFor = Obstacle.NONE;

    /**
     * Begins without any stall.
     *
     * @param now by the monotonic clock, in nanoseconds
     * @param endAnswers see {@link io.raftify.seam.StallReferee#endAnswers}
     */
    ProgressRule(String self, Timing timing, long now, BiPredicate<Long, ByteString> endAnswers) {
        this.self = self;
        this.timing = timing;
        this.peers = new PeerPulses(timing.unit());
        this.patience = new Patience(timing);
        this.proof = new OwnProof(timing);
        this.shared = new Leading.Shared(timing, peers, patience, storing, applying, endAnswers);
        this.leading = new Leading(0, shared);
        this.lookedAt = now;
    }

    /** @param answer whether the pulse answers a call of this member */
    void heard(String peer, Pulse pulse, boolean answer) {
        peers.heard(peer, pulse, answer);
        patience.heard(pulse);
    }

    /** Ends the trial that an {@link Assessment} has begun. */
    void trialEnded(long now, Trial trial) {
        proof.trialEnded(now, trial);
    }

    /** The answers that the next observation compares; empty if no peer leads. */
    ByteString leaderAnswers() {
        Map.Entry<String, Pulse> leader = peers.leader();
        return leader == null ? ByteString.EMPTY : leader.getValue().getAnswers();
    }

    FurthestVoter furthestOf(Set<String> voters) {
        return peers.furthestOf(voters);
    }

    /** To be called once in every {@link #PERIOD}. */
    Assessment look(long now, Observation own) {
        long elapsed = Math.min(now - lookedAt, LONGEST_STEP);
        lookedAt = now;
        peers.age(elapsed);
        if (own.followedTerm() > asideIn) {
            asideIn = 0;
        }
        boolean leads = own.leads() && own.term() > asideIn;
        leaderless = leads || peers.leader() != null ? 0 : leaderless + elapsed;
        lookAtLog(elapsed, own.indexes());

        if (leading.term() != (leads ? own.term() : 0)) {
            leading = new Leading(leads ? own.term() : 0, shared);
        }
        Step step = leads ? leading.look(elapsed, own) : new Step.None();
        if (step instanceof Step.Resign) {
            leads = false;
            asideIn = own.term();
            asideFor = leading.obstacle();
            patience.steppedAside(own.term());
        }
        Assessment assessment = assess(now, own, leads, step);
        committedBefore = own.indexes().committed();
        return assessment;
    }

    // The work of every member

    private void lookAtLog(long elapsed, Indexes own) {
        boolean storedElsewhere = peers.anyThatMoves(peer -> peer.getStoredIndex() > own.stored());
        storing.look(
                elapsed,
                own.stored(),
                own.last() > own.stored(),
                Others.of(storedElsewhere, peers.any(Pulse::getSlowToStore)));

        // A member that receives no entries knows of the waiting work only from its peers.
        Predicate<Pulse> further = furtherThan(own);
        applying.look(
                elapsed,
                own.delivered() + own.applied(),
                peers.any(further) || own.committed() > own.delivered(),
                Others.of(peers.anyThatMoves(further), peers.any(Pulse::getSlowToApply)));
    }

    private static Predicate<Pulse> furtherThan(Indexes own) {
        return peer -> peer.getAppliedIndex() > own.delivered();
    }

    /** Whether the leader has long received no call of this member. */
    private boolean isUnheard(Observation own) {
        Map.Entry<String, Pulse> leader = peers.leader();
        return leader != null
                && leader.getValue().getTerm() >= own.term()
                && leader.getValue().getUnheardList().contains(self);
    }

    /** Whether the calls of a majority do not reach the leader. A follower is then not at fault, and may succeed it. */
    private boolean isLeaderUnreachable() {
        Map.Entry<String, Pulse> leader = peers.leader();
        return leader != null && leader.getValue().getObstacle() == Obstacle.CALLERS;
    }

    private boolean isStalled(Stall stall) {
        return stall.blame() >= timing.untilStalled();
    }

    private Obstacle obstacle(Observation own) {
        if (asideIn != 0) {
            return asideFor;
        }
        if (!isServing(own)) {
            return Obstacle.NONE;
        }
        if (leading.isUnreachable()) {
            return Obstacle.CALLERS;
        }
        if (isStalled(storing)) {
            return Obstacle.DISK;
        }
        if (isStalled(applying)) {
            return obstacleToApplying(own.indexes());
        }
        return isUnheard(own) && !isLeaderUnreachable() ? Obstacle.LEADER : Obstacle.NONE;
    }

    /** Any other member is not ready for another reason, and says so itself. */
    private static boolean isServing(Observation own) {
        return own.fitness() == Fitness.VOTES || own.fitness() == Fitness.LEADS;
    }

    private Obstacle obstacleToApplying(Indexes own) {
        if (own.installing()) {
            return Obstacle.SNAPSHOT;
        }
        if (storing.isHeldUp()) {
            return Obstacle.DISK;
        }
        return own.committed() > own.delivered() ? Obstacle.APPLYING : Obstacle.ENTRIES;
    }

    // Conclusions

    private Assessment assess(long now, Observation own, boolean leads, Step step) {
        Indexes log = own.indexes();
        Obstacle obstacle = obstacle(own);
        Verdict verdict = own.comparison().verdict();
        boolean wouldLead = own.fitness() == Fitness.LEADS && obstacle == Obstacle.NONE;
        Pulse.Builder pulse = Pulse.newBuilder()
                .setTerm(own.term())
                .setLeads(leads)
                .setStoredIndex(log.stored())
                .setAppliedIndex(log.applied())
                .setSlowToStore(storing.isHeldUp() || log.heldBack())
                .setSlowToApply(log.delivered() < committedBefore)
                .setVotes(own.fitness() != Fitness.NONE && obstacle != Obstacle.DISK && obstacle != Obstacle.CALLERS)
                .setMayLead(wouldLead && verdict != Verdict.DIFFERENT)
                .setMayLeadAfterStart(own.fitness() == Fitness.STARTING_TO_LEAD && verdict != Verdict.DIFFERENT)
                .setDiffers(wouldLead && verdict == Verdict.DIFFERENT)
                .setAnswers(own.answers())
                .setSameAnswers(verdict == Verdict.SAME ? own.comparison().answers() : ByteString.EMPTY)
                .addAllReaches(peers.reached())
                .addAllUnheard(leads ? leading.unheard() : List.of())
                .setAsksForProof(leads && leading.asksForProof())
                .setInDeposingQuery(own.inDeposingQuery())
                .setObstacle(obstacle);
        patience.describe(pulse);
        proof.describe(now, pulse);

        boolean late = own.fitness() != Fitness.NONE && (pulse.getSlowToApply() || pulse.getSlowToStore());
        // The peers do not hear of this obstacle, because the leader names itself as the cause.
        Obstacle here = obstacle == Obstacle.NONE && isServing(own) && isUnheard(own) ? Obstacle.LEADER : obstacle;
        boolean serves = here == Obstacle.NONE || (leads && servesOwnCallers(here));
        return new Assessment(
                pulse.build(),
                serves,
                obstacle != Obstacle.NONE && couldAnotherBeElected(own),
                obstacle != Obstacle.NONE && peers.candidate(own.voters(), voter -> true) != null,
                step,
                pulse.getVotes() && isAskedForProof(own) && proof.beginTrial(now),
                leaderByPulses(),
                late,
                peers.any(furtherThan(log)) && !peers.anyThatMoves(furtherThan(log)),
                stalled(here));
    }

    private boolean isAskedForProof(Observation own) {
        return own.voters().contains(self) && peers.any(Pulse::getAsksForProof);
    }

    /** A leader needs no incoming call. It needs no disk either, until too many entries wait for it. */
    private boolean servesOwnCallers(Obstacle obstacle) {
        return (obstacle == Obstacle.DISK || obstacle == Obstacle.CALLERS) && !isStalled(applying);
    }

    /**
     * A voter with a log as long as this member's can be elected with this member's vote. A peer that says that it leads does not count,
     * because this member only stands when it gets no heartbeats from that peer.
     */
    private boolean couldAnotherBeElected(Observation own) {
        String candidate = peers.candidate(own.voters(), voter -> {
            Pulse pulse = peers.of(voter);
            return !pulse.getLeads()
                    && (pulse.getStoredIndex() >= own.indexes().last() || peers.hasMajority(voter, own.voters()));
        });
        return candidate != null && leaderless < UNITS_TO_DECLINE * timing.unit();
    }

    private Assessment.@Nullable Leader leaderByPulses() {
        Map.Entry<String, Pulse> leader = peers.leader();
        return leader == null ? null : new Assessment.Leader(leader.getValue().getTerm(), leader.getKey());
    }

    private SortedMap<String, Obstacle> stalled(Obstacle own) {
        SortedMap<String, Obstacle> stalled = new TreeMap<>();
        peers.all().forEach((peer, pulse) -> stalled.put(peer, pulse.getObstacle()));
        stalled.put(self, own);
        stalled.values().removeIf(obstacle -> obstacle == Obstacle.NONE);
        return stalled;
    }
}
