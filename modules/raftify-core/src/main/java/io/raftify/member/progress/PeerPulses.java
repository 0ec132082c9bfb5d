package io.raftify.member.progress;

import io.raftify.member.wire.Pulse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The recent pulses of the other members. Not thread-safe. */
final class PeerPulses {

    private static final Comparator<Pulse> FITTER_LAST =
            Comparator.comparing((Pulse pulse) -> !pulse.getInLongQuery()).thenComparingLong(Pulse::getStoredIndex);

    private final long lifetime;
    private final SortedMap<String, Pulse> pulses = new TreeMap<>();
    private final Map<String, Long> heardAt = new HashMap<>();
    private final Map<String, Long> answeredAt = new HashMap<>();

    /** When each peer last stored an entry or had none waiting, if that was recently. */
    private final Map<String, Long> storedAt = new HashMap<>();

    /** The same for applying. */
    private final Map<String, Long> appliedAt = new HashMap<>();

    private long time;

    /** @param lifetime for how many nanoseconds a pulse counts */
    PeerPulses(long lifetime) {
        this.lifetime = lifetime;
    }

    /** @param answer whether the pulse answers a call of this member */
    void heard(String peer, Pulse pulse, boolean answer) {
        Pulse before = of(peer);
        if (!pulse.getSlowToStore() || pulse.getStoredIndex() != before.getStoredIndex()) {
            storedAt.put(peer, time);
        }
        if (!pulse.getSlowToApply() || pulse.getAppliedIndex() != before.getAppliedIndex()) {
            appliedAt.put(peer, time);
        }
        pulses.put(peer, pulse);
        heardAt.put(peer, time);
        if (answer) {
            answeredAt.put(peer, time);
        }
    }

    void age(long elapsed) {
        time += elapsed;
        heardAt.values().removeIf(at -> time - at > lifetime);
        answeredAt.values().removeIf(at -> time - at > lifetime);
        storedAt.values().removeIf(at -> time - at > lifetime);
        appliedAt.values().removeIf(at -> time - at > lifetime);
        pulses.keySet().retainAll(heardAt.keySet());
    }

    /** By node id. */
    SortedMap<String, Pulse> all() {
        return pulses;
    }

    /** The peers that answer this member's calls. */
    Set<String> reached() {
        return new TreeSet<>(answeredAt.keySet());
    }

    boolean any(Predicate<Pulse> test) {
        return pulses.values().stream().anyMatch(test);
    }

    /** As {@link #any}, but without the peers whose own entries have stood still for as long as a pulse counts. */
    boolean anyThatMoves(Predicate<Pulse> test) {
        return moving().anyMatch(test);
    }

    /** How many peers can answer their callers' queries, at least now and then. */
    long answeringQueries() {
        return moving().filter(pulse -> pulse.getObstacle() == Pulse.Obstacle.NONE)
                .count();
    }

    private Stream<Pulse> moving() {
        return pulses.entrySet().stream()
                .filter(peer -> storedAt.containsKey(peer.getKey()) && appliedAt.containsKey(peer.getKey()))
                .map(Map.Entry::getValue);
    }

    /** The peer that leads in the highest term; null if none leads. */
    Map.@Nullable Entry<String, Pulse> leader() {
        return pulses.entrySet().stream()
                .filter(peer -> peer.getValue().getLeads())
                .max(Comparator.comparingLong(peer -> peer.getValue().getTerm()))
                .orElse(null);
    }

    /**
     * Of the voters that could lead at once and pass the test, the one with the longest log; null if there is none. A voter in a long
     * query comes last.
     */
    @Nullable String candidate(Set<String> voters, Predicate<String> test) {
        return pulses.entrySet().stream()
                .filter(peer -> voters.contains(peer.getKey()) && isFree(peer.getValue()) && test.test(peer.getKey()))
                .max(Map.Entry.comparingByValue(FITTER_LAST))
                .map(Map.Entry::getKey)
                .orElse(null);
    }

    /** A pulse has the index of its sender's state. A report would also count the entries that a standby has only passed over. */
    FurthestVoter furthestOf(Set<String> voters) {
        long furthest = voters.stream()
                .mapToLong(voter -> of(voter).getAppliedIndex())
                .max()
                .orElse(0);
        String successor = pulses.keySet().stream()
                .filter(peer -> voters.contains(peer) && of(peer).getAppliedIndex() == furthest)
                .filter(voter -> wouldTakeCommands(of(voter)) && reachesMajority(of(voter), voters))
                .findFirst()
                .orElse(null);
        return new FurthestVoter(furthest, successor);
    }

    private static boolean wouldTakeCommands(Pulse pulse) {
        return (pulse.getMayLead() || pulse.getMayLeadAfterStart()) && !pulse.getSlowToStore();
    }

    /** Unlike {@link #hasMajority}, this counts this member too. */
    private static boolean reachesMajority(Pulse voter, Set<String> voters) {
        return 1 + voter.getReachesList().stream().filter(voters::contains).count() > voters.size() / 2;
    }

    /** Whether the sender could lead at once. */
    static boolean isFree(Pulse pulse) {
        return pulse.getMayLead() && !pulse.getSlowToStore() && !pulse.getSlowToApply();
    }

    /** Whether the sender has just shown that it can store a vote in time. A release that cannot show that is trusted. */
    static boolean hasProof(Pulse pulse) {
        return pulse.getProof() != Pulse.Proof.MISSING;
    }

    /** Whether that peer could be elected and commit entries without this member. */
    boolean hasMajority(String candidate, Set<String> voters) {
        return supporters(candidate, voters).count() > voters.size() / 2;
    }

    /** The pulses of the voters that would vote for that peer and store its entries, including its own. */
    Stream<Pulse> supporters(String candidate, Set<String> voters) {
        Pulse own = of(candidate);
        return voters.stream()
                .filter(voter -> voter.equals(candidate) || own.getReachesList().contains(voter))
                .map(this::of)
                .filter(pulse -> pulse.getVotes() && !pulse.getSlowToStore());
    }

    /** An empty pulse if there is no recent one. */
    Pulse of(String peer) {
        return pulses.getOrDefault(peer, Pulse.getDefaultInstance());
    }
}
