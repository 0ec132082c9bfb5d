package io.raftify.member.progress;

import com.google.protobuf.ByteString;
import io.raftify.member.progress.Observation.Hold;
import io.raftify.member.progress.Observation.Indexes;
import io.raftify.member.progress.Stall.Others;
import io.raftify.member.wire.Pulse;
import io.raftify.member.wire.Pulse.Obstacle;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The part of the {@link ProgressRule} for one term of this member's leadership. It decides when the leader steps aside. Not thread-safe. */
final class Leading {

    /**
     * The parts of the rule that outlast a term.
     *
     * @param storing this member's entries to store
     * @param applying this member's entries to apply
     * @param endAnswers see {@link io.raftify.seam.StallReferee#endAnswers}
     */
    record Shared(
            Timing timing,
            PeerPulses peers,
            Patience patience,
            Stall storing,
            Stall applying,
            BiPredicate<Long, ByteString> endAnswers) {}

    private final long term;
    private final Timing timing;
    private final PeerPulses peers;
    private final Patience patience;
    private final Stall storing;
    private final Stall applying;
    private final BiPredicate<Long, ByteString> endAnswers;

    private final Stall entries = new Stall();
    private final Stall commands = new Stall();
    private final Stall reads = new Stall();

    /** A follower sends pulses all the time. So if it answers while none of its calls arrives, it cannot deliver them. */
    private final Map<String, Stall> deliveries = new TreeMap<>();

    /** The same, for the readiness of the follower. That needs no successor. */
    private final Map<String, Stall> silences = new TreeMap<>();

    private long undelivered;
    private boolean majorityIsSilent;

    /** The time that has not counted since this member last applied an entry. */
    private long excused;

    private boolean asksForProof;

    /** The time for which the patience has been over without proofs. */
    private long withoutProof;

    /** @param term 0 while this member does not lead */
    Leading(long term, Shared shared) {
        this.term = term;
        this.timing = shared.timing();
        this.peers = shared.peers();
        this.patience = shared.patience();
        this.storing = shared.storing();
        this.applying = shared.applying();
        this.endAnswers = shared.endAnswers();
    }

    long term() {
        return term;
    }

    Step look(long elapsed, Observation own) {
        Indexes log = own.indexes();
        // A voter that has only come as far as a leader that is stuck in an entry may be about to get stuck in it too.
        long needed = applying.isHeldUp() ? log.applied() + 1 : 0;
        Predicate<Pulse> isFarEnough = voter -> voter.getAppliedIndex() >= needed;
        // Any voter can win the election, so one that differs is enough to stay.
        boolean replaceable = successor(own, isFarEnough, any -> true) != null
                && own.voters().stream().map(peers::of).noneMatch(Pulse::getDiffers);
        boolean shared = applying.isHeldUp()
                && peers.any(Pulse::getSlowToApply)
                && !peers.any(peer -> peer.getAppliedIndex() > log.delivered());
        boolean isExcused = excuse(elapsed, own.hold());
        Others others = Others.of(replaceable && !isExcused, shared);

        entries.look(elapsed, log.delivered() + log.applied(), log.committed() > log.delivered(), others);
        commands.look(elapsed, own.commands().served(), own.commands().waiting() && !own.paused(), others);
        reads.look(elapsed, own.reads().served(), own.reads().waiting(), others);
        lookAtDeliveries(elapsed, own, others);

        long blame = Math.max(Math.max(entries.blame(), undelivered), Math.max(commands.blame(), reads.blame()));
        patience.led(elapsed, blame);
        long left = patienceFor(own.hold()) - blame;
        boolean isDue = left <= 0 && replaceable && !isExcused;
        asksForProof = left <= timing.unit();
        boolean lacksProof = left <= 0 && successor(own, isFarEnough, PeerPulses::hasProof) == null;
        withoutProof = lacksProof ? withoutProof + elapsed : 0;
        if (!isDue) {
            return new Step.None();
        }
        if (lacksProof) {
            return withoutProof > timing.unit() ? new Step.AwaitProofs() : new Step.None();
        }
        return stepAside(own, Math.max(needed, log.applied()));
    }

    /** Returns whether the leader is held up by work that a change of leader would only lose, or repeat. */
    private boolean excuse(long elapsed, Hold hold) {
        if (!applying.isHeldUp()) {
            excused = 0;
            return false;
        }
        if ((hold != Hold.QUERY_BEFORE_TOKEN && hold != Hold.BACKUP_CAPTURE) || excused >= timing.longestWait()) {
            return false;
        }
        excused += elapsed;
        return true;
    }

    private long patienceFor(Hold hold) {
        return applying.isHeldUp() && wouldSpread(hold)
                ? Math.max(patience.nanos(), timing.longestWait())
                : patience.nanos();
    }

    /** Whether the query could follow the leadership, until no member is left to answer other queries. */
    private boolean wouldSpread(Hold hold) {
        if (hold.isQuery() && peers.any(Pulse::getInDeposingQuery)) {
            return true;
        }
        // The successor would run the query, so another peer has to remain.
        return hold == Hold.QUERY_THAT_FOLLOWS && peers.answeringQueries() < 2;
    }

    /** Drains until the voters have compared all answers of this leader, and a successor has applied that entry. */
    private Step stepAside(Observation own, long applied) {
        Predicate<Pulse> agrees = voter -> voter.getSameAnswers().equals(own.answers());
        boolean compared = own.voters().stream()
                .map(peers::of)
                .filter(voter -> PeerPulses.isFree(voter) && voter.getStoredIndex() >= applied)
                .allMatch(agrees);
        String successor =
                successor(own, agrees.and(voter -> voter.getAppliedIndex() >= applied), PeerPulses::hasProof);
        return successor != null && compared && endAnswers.test(term, own.answers())
                ? new Step.Resign(successor)
                : new Step.Drain();
    }

    /**
     * A voter that could lead without this member; null if there is none.
     *
     * @param test for that voter
     * @param ofMajority for that voter, and for each other voter of its majority
     */
    private @Nullable String successor(Observation own, Predicate<Pulse> test, Predicate<Pulse> ofMajority) {
        return peers.candidate(own.voters(), voter -> {
            long supporters =
                    peers.supporters(voter, own.voters()).filter(ofMajority).count();
            return test.and(ofMajority).test(peers.of(voter))
                    && supporters > own.voters().size() / 2;
        });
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
        Others otherCallers = majorityIsSilent && stepsAsideSoon(others) ? Others.UNKNOWN : Others.COULD;
        for (String peer : peers.all().keySet()) {
            boolean waiting = !own.arrived().contains(peer);
            deliveries.computeIfAbsent(peer, name -> new Stall()).look(elapsed, 0, waiting, unlessHeldUp(others));
            silences.computeIfAbsent(peer, name -> new Stall()).look(elapsed, 0, waiting, unlessHeldUp(otherCallers));
        }
        List<Long> blames = deliveries.entrySet().stream()
                .filter(delivery -> own.voters().contains(delivery.getKey()))
                .map(delivery -> delivery.getValue().blame())
                .sorted()
                .toList();
        undelivered = blames.size() < majority ? 0 : blames.get(blames.size() - majority);
    }

    /** Followers that cannot reach their leader stay ready if it steps aside soon. Otherwise no member might be ready afterwards. */
    private boolean stepsAsideSoon(Others others) {
        return others == Others.COULD && patience.nanos() <= 2 * timing.untilStalled() && withoutProof == 0;
    }

    /** The transport stops reading from a peer that has too many unanswered calls, so a silence then shows nothing. */
    private Others unlessHeldUp(Others others) {
        return commands.isHeldUp() ? Others.UNKNOWN : others;
    }

    /** Whether the patience has ended, or will end within a unit. */
    boolean asksForProof() {
        return asksForProof;
    }

    List<String> unheard() {
        return silences.entrySet().stream()
                .filter(silence -> silence.getValue().blame() >= timing.untilStalled())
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
