package io.raftify.member.progress;

import com.google.protobuf.ByteString;
import io.raftify.member.progress.Observation.Fitness;
import io.raftify.member.progress.Observation.Indexes;
import io.raftify.member.progress.Stall.Others;
import io.raftify.member.wire.Pulse;
import io.raftify.member.wire.Pulse.Obstacle;
import io.raftify.node.StallReferee.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
 * try to deliver. The rule does not ask why any of that work stands still.
 *
 * <p>This class has no clock, lock, thread or I/O, and it is not thread-safe.
 */
final class ProgressRule {

    /** The time between two observations. */
    static final Duration PERIOD = Duration.ofMillis(200);

    /** A longer gap between two observations is a pause of this process, which is no evidence of anything. */
    private static final long LONGEST_STEP = 2 * PERIOD.toNanos();

    /** The other durations are multiples of a <em>unit</em>: this, or the election timeout if that is longer. */
    private static final Duration SHORTEST_UNIT = Duration.ofSeconds(1);

    /** Leaves a unit and a half of the promised four for noticing the stall, and for the election. */
    private static final double UNITS_TO_STEP_ASIDE = 2.5;

    /** Longer than a leader takes to step aside, so that its stall makes no other member unready. */
    private static final int UNITS_TO_STALL = 4;

    /** If nobody has been elected for this long, no other member could be, whatever their pulses say. */
    private static final int UNITS_TO_DECLINE = 5;

    /** Followers that cannot reach their leader stay ready if it steps aside this soon. Otherwise no member might be ready afterwards. */
    private static final int UNITS_TO_AWAIT_SUCCESSOR = 2 * UNITS_TO_STALL;

    private final String self;
    private final long unit;
    private final PeerPulses peers;
    private final Patience patience;
    private final BiPredicate<Long, ByteString> endAnswers;

    private final Stall storing = new Stall();
    private final Stall applying = new Stall();
    private Leading leading = new Leading(0);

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
     * @param endAnswers see {@link io.raftify.node.StallReferee#endAnswers}
     */
    ProgressRule(String self, Duration electionTimeout, long now, BiPredicate<Long, ByteString> endAnswers) {
        this.endAnswers = endAnswers;
        this.self = self;
        this.unit = Math.max(SHORTEST_UNIT.toNanos(), electionTimeout.toNanos());
        this.peers = new PeerPulses(unit);
        this.patience = new Patience((long) (UNITS_TO_STEP_ASIDE * unit));
        this.lookedAt = now;
    }

    /** How long a pulse counts. Any thread may ask. */
    Duration unit() {
        return Duration.ofNanos(unit);
    }

    /** @param answer whether the pulse answers a call of this member */
    void heard(String peer, Pulse pulse, boolean answer) {
        peers.heard(peer, pulse, answer);
        patience.heard(pulse);
    }

    /** The answers that the next observation compares; empty if no peer leads. */
    ByteString leaderAnswers() {
        Map.Entry<String, Pulse> leader = peers.leader();
        return leader == null ? ByteString.EMPTY : leader.getValue().getAnswers();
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

        if (leading.term != (leads ? own.term() : 0)) {
            leading = new Leading(leads ? own.term() : 0);
        }
        Step step = leads ? leading.look(elapsed, own) : new Step.None();
        if (step instanceof Step.Resign) {
            leads = false;
            asideIn = own.term();
            asideFor = leading.obstacle();
            patience.steppedAside(own.term());
        }
        Assessment assessment = assess(own, leads, step);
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
                others(storedElsewhere, peers.any(Pulse::getSlowToStore)));

        // A member that receives no entries knows of the waiting work only from its peers.
        Predicate<Pulse> further = peer -> peer.getAppliedIndex() > own.delivered();
        applying.look(
                elapsed,
                own.delivered() + own.applied(),
                peers.any(further) || own.committed() > own.delivered(),
                others(peers.anyThatMoves(further), peers.any(Pulse::getSlowToApply)));
    }

    private static Others others(boolean done, boolean slow) {
        if (done) {
            return Others.COULD;
        }
        return slow ? Others.SLOW_TOO : Others.UNKNOWN;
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
        return stall.blame() >= UNITS_TO_STALL * unit;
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

    // The work of a leader

    /** The stalls of this member in one term of its leadership. */
    private final class Leading {

        private final long term;
        private final Stall entries = new Stall();
        private final Stall commands = new Stall();
        private final Stall reads = new Stall();

        /** A follower sends pulses all the time. So if it answers while none of its calls arrives, it cannot deliver them. */
        private final Map<String, Stall> deliveries = new TreeMap<>();

        /** The same, for the readiness of the follower. That needs no successor. */
        private final Map<String, Stall> silences = new TreeMap<>();

        private long undelivered;
        private boolean majorityIsSilent;

        Leading(long term) {
            this.term = term;
        }

        Step look(long elapsed, Observation own) {
            Indexes log = own.indexes();
            // A voter that has only come as far as a leader that is stuck in an entry may be about to get stuck in it
            // too.
            long proof = applying.isHeldUp() ? log.applied() + 1 : 0;
            // Any voter can win the election, so one that differs is enough to stay.
            boolean replaceable = successor(own, voter -> voter.getAppliedIndex() >= proof) != null
                    && own.voters().stream().map(peers::of).noneMatch(Pulse::getDiffers);
            boolean shared = applying.isHeldUp()
                    && peers.any(Pulse::getSlowToApply)
                    && !peers.any(peer -> peer.getAppliedIndex() > log.delivered());
            Others others = others(replaceable, shared);

            entries.look(elapsed, log.delivered() + log.applied(), log.committed() > log.delivered(), others);
            commands.look(elapsed, own.commands().served(), own.commands().waiting() && !own.paused(), others);
            reads.look(elapsed, own.reads().served(), own.reads().waiting(), others);
            lookAtDeliveries(elapsed, own, others);

            long blame = Math.max(Math.max(entries.blame(), undelivered), Math.max(commands.blame(), reads.blame()));
            patience.led(elapsed, blame);
            return blame >= patience.nanos() && replaceable
                    ? stepAside(own, Math.max(proof, log.applied()))
                    : new Step.None();
        }

        /** Drains until the voters have compared all answers of this leader, and a successor has applied that entry. */
        private Step stepAside(Observation own, long applied) {
            Predicate<Pulse> agrees = voter -> voter.getSameAnswers().equals(own.answers());
            boolean compared = own.voters().stream()
                    .map(peers::of)
                    .filter(voter -> PeerPulses.isFree(voter) && voter.getStoredIndex() >= applied)
                    .allMatch(agrees);
            String successor = successor(own, agrees.and(voter -> voter.getAppliedIndex() >= applied));
            return successor != null && compared && endAnswers.test(term, own.answers())
                    ? new Step.Resign(successor)
                    : new Step.Drain();
        }

        /** A voter that passes the test, and could lead without this member; null if there is none. */
        private @Nullable String successor(Observation own, Predicate<Pulse> test) {
            return peers.candidate(
                    own.voters(), voter -> test.test(peers.of(voter)) && peers.hasMajority(voter, own.voters()));
        }

        /** One follower cannot tell which side is at fault, so only the time counts for which a majority has delivered nothing. */
        private void lookAtDeliveries(long elapsed, Observation own, Others others) {
            deliveries.keySet().retainAll(peers.all().keySet());
            silences.keySet().retainAll(peers.all().keySet());
            int majority = own.voters().size() / 2 + 1;
            long silent = own.voters().stream()
                    .filter(voter ->
                            silences.containsKey(voter) && silences.get(voter).isHeldUp())
                    .count();
            majorityIsSilent = silent >= majority;
            boolean stepsAsideSoon =
                    majorityIsSilent && others == Others.COULD && patience.nanos() <= UNITS_TO_AWAIT_SUCCESSOR * unit;
            Others otherCallers = stepsAsideSoon ? Others.UNKNOWN : Others.COULD;
            for (String peer : peers.all().keySet()) {
                boolean waiting = !own.arrived().contains(peer);
                deliveries.computeIfAbsent(peer, name -> new Stall()).look(elapsed, 0, waiting, unlessHeldUp(others));
                silences.computeIfAbsent(peer, name -> new Stall())
                        .look(elapsed, 0, waiting, unlessHeldUp(otherCallers));
            }
            List<Long> blames = deliveries.entrySet().stream()
                    .filter(delivery -> own.voters().contains(delivery.getKey()))
                    .map(delivery -> delivery.getValue().blame())
                    .sorted()
                    .toList();
            undelivered = blames.size() < majority ? 0 : blames.get(blames.size() - majority);
        }

        /** The transport stops reading from a peer that has too many unanswered calls, so a silence then shows nothing. */
        private Others unlessHeldUp(Others others) {
            return commands.isHeldUp() ? Others.UNKNOWN : others;
        }

        List<String> unheard() {
            return silences.entrySet().stream()
                    .filter(silence -> isStalled(silence.getValue()))
                    .map(Map.Entry::getKey)
                    .toList();
        }

        /** Whether this leader has long served only its own callers. */
        boolean isUnreachable() {
            return majorityIsSilent && !unheard().isEmpty();
        }

        /** The likeliest cause of the stall, for operators. */
        Obstacle obstacle() {
            if (undelivered >= patience.nanos()) {
                return Obstacle.CALLERS;
            }
            if (storing.isHeldUp()) {
                return Obstacle.DISK;
            }
            return entries.isHeldUp() ? Obstacle.APPLYING : Obstacle.ANSWERING;
        }
    }

    // Conclusions

    private Assessment assess(Observation own, boolean leads, Step step) {
        Indexes log = own.indexes();
        Obstacle obstacle = obstacle(own);
        Verdict verdict = own.comparison().verdict();
        boolean wouldLead = own.fitness() == Fitness.LEADS && obstacle == Obstacle.NONE;
        Pulse.Builder pulse = Pulse.newBuilder()
                .setTerm(own.term())
                .setLeads(leads)
                .setStoredIndex(log.stored())
                .setAppliedIndex(log.applied())
                .setSlowToStore(storing.isHeldUp())
                .setSlowToApply(log.delivered() < committedBefore)
                .setVotes(own.fitness() != Fitness.NONE && obstacle != Obstacle.DISK && obstacle != Obstacle.CALLERS)
                .setMayLead(wouldLead && verdict != Verdict.DIFFERENT)
                .setDiffers(wouldLead && verdict == Verdict.DIFFERENT)
                .setAnswers(own.answers())
                .setSameAnswers(verdict == Verdict.SAME ? own.comparison().answers() : ByteString.EMPTY)
                .addAllReaches(peers.reached())
                .addAllUnheard(leads ? leading.unheard() : List.of())
                .setObstacle(obstacle);
        patience.describe(pulse);

        boolean late = isServing(own) && (pulse.getSlowToApply() || pulse.getSlowToStore());
        // The peers do not hear of this obstacle, because the leader names itself as the cause.
        Obstacle here = obstacle == Obstacle.NONE && isServing(own) && isUnheard(own) ? Obstacle.LEADER : obstacle;
        boolean serves = here == Obstacle.NONE || (leads && servesOwnCallers(here));
        return new Assessment(
                pulse.build(),
                serves,
                obstacle != Obstacle.NONE && couldAnotherBeElected(own),
                obstacle != Obstacle.NONE && peers.candidate(own.voters(), voter -> true) != null,
                step,
                leaderByPulses(),
                late,
                stalled(here));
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
        return candidate != null && leaderless < UNITS_TO_DECLINE * unit;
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
