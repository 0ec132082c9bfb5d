package io.raftify.member.progress;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.member.calls.Demand;
import io.raftify.member.progress.Observation.Comparison;
import io.raftify.member.progress.Observation.Fitness;
import io.raftify.member.progress.Observation.Indexes;
import io.raftify.member.wire.Pulse;
import io.raftify.node.StallReferee.Verdict;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Members that run the real {@link ProgressRule} in simulated time. Raft is reduced to one log, which each member stores and applies
 * at its own pace. All times are in milliseconds.
 */
final class ModelCluster {

    private static final long TICK = 20;
    private static final long HEARTBEAT = 100;
    private static final int MAX_UNSTORED = 30;
    private static final int MAX_IN_FLIGHT = 50;

    /** What can be wrong with one member. */
    enum Fault {
        NONE,
        /** It neither stores nor applies. */
        WRITES_HANG,
        /** It applies from memory, until too many entries wait for the disk. */
        SYNCS_HANG,
        APPLYING_HANGS,
        /** As the leader it appends nothing. */
        ADMISSION_HANGS,
        PORT_BLOCKED,
        CANNOT_DIAL
    }

    final class Member {

        final String name;
        final ProgressRule rule;
        Fault fault = Fault.NONE;
        boolean mayLead = true;

        /** From this entry on, it computes other results than the leader. */
        long differsFrom = Long.MAX_VALUE;

        /** How many times longer than the others it takes for a command. */
        double slowness = 1;

        @Nullable Assessment assessment;

        private final Set<String> arrived = new HashSet<>();
        private long term = 1;
        private long followedTerm = 1;
        private long last;
        private long stored;
        private long committed;
        private long applied;
        private long worked;
        private long synced;
        private long lookAt;
        private long compared;
        private boolean draining;

        Member(String name) {
            this.name = name;
            this.rule = new ProgressRule(
                    name,
                    Duration.ofMillis(electionTimeout),
                    0,
                    (ledTerm, last) -> endsAnswers && last.equals(answers()));
            this.lookAt = random.nextLong(200);
        }

        boolean serves() {
            return assessment == null || assessment.serves();
        }

        boolean declines() {
            return assessment != null && assessment.declines();
        }

        private boolean stores() {
            return fault != Fault.WRITES_HANG && fault != Fault.SYNCS_HANG;
        }

        private boolean applies() {
            return fault != Fault.WRITES_HANG && fault != Fault.APPLYING_HANGS;
        }
    }

    private record Delivery(long at, Runnable action) {}

    final List<Member> members = new ArrayList<>();
    final long electionTimeout;
    final SplittableRandom random;

    /** The time that the next command takes to apply. */
    LongSupplier cost = () -> 0;

    long syncTime;
    long commandEvery = 100;

    /** Whether the leader refuses commands on purpose. */
    boolean paused;

    /** False while the leader lets out another answer whenever it is about to step aside. */
    boolean endsAnswers = true;

    long lastAnswered;

    @Nullable Member leader;

    int resignations;
    long now;

    private final Set<String> voters = new TreeSet<>();
    private final List<Long> costs = new ArrayList<>();
    private final Deque<Long> inFlight = new ArrayDeque<>();
    private final PriorityQueue<Delivery> network = new PriorityQueue<>(Comparator.comparingLong(Delivery::at));
    private final Set<Member> cutOff = new HashSet<>();
    private long term = 1;
    private long served;
    private boolean refused;
    private long servedOnFollowerAt;
    private long longestOutage;
    private long electionAt;
    private @Nullable Member asked;

    ModelCluster(long seed, int size, long electionTimeout) {
        this.random = new SplittableRandom(seed);
        this.electionTimeout = electionTimeout;
        for (int i = 1; i <= size; i++) {
            members.add(new Member("n" + i));
            voters.add("n" + i);
        }
        leader = members.get(random.nextInt(size));
    }

    Member leader() {
        assertThat(leader).as("the leader").isNotNull();
        return leader;
    }

    List<Member> others(Member member) {
        return members.stream().filter(other -> other != member).toList();
    }

    /** These members reach the leader, but not each other. */
    void separate(List<Member> followers) {
        cutOff.addAll(followers);
    }

    /** The longest time without a result for a follower's caller since the last call of this method. */
    long takeLongestOutage() {
        long longest = Math.max(longestOutage, now - servedOnFollowerAt);
        longestOutage = 0;
        return longest;
    }

    /** The machine stands still, and only the clocks go on. */
    void freeze(long millis) {
        now += millis / TICK * TICK;
    }

    void run(long millis) {
        run(millis, () -> {});
    }

    void run(long millis, Runnable afterEachTick) {
        for (long end = now + millis; now < end; now += TICK) {
            while (!network.isEmpty() && network.element().at <= now) {
                network.remove().action.run();
            }
            if (leader == null) {
                elect();
            } else {
                lead(leader);
            }
            members.forEach(this::work);
            members.forEach(this::look);
            afterEachTick.run();
        }
    }

    private boolean reaches(Member from, Member to) {
        return from.fault != Fault.CANNOT_DIAL
                && to.fault != Fault.PORT_BLOCKED
                && !(cutOff.contains(from) && cutOff.contains(to));
    }

    private void lead(Member current) {
        if (commandEvery > 0 && now % commandEvery == 0 && inFlight.size() < MAX_IN_FLIGHT) {
            if (paused
                    || current.draining
                    || current.fault == Fault.ADMISSION_HANGS
                    || current.last - current.stored > MAX_UNSTORED) {
                refused = true;
            } else {
                append(current, cost.getAsLong());
                inFlight.add(current.last);
            }
        }
        for (Member follower : others(current)) {
            if (reaches(current, follower) && (follower.term == term || follower.stores())) {
                follower.term = term;
                follower.last = Math.min(current.last, follower.stored + MAX_UNSTORED);
                if (now % HEARTBEAT == 0) {
                    follower.committed = Math.min(current.committed, follower.last);
                }
            }
        }
        List<Long> stored = members.stream()
                .map(member -> member.term == term ? member.stored : 0)
                .sorted()
                .toList();
        current.committed = Math.max(current.committed, stored.get((stored.size() - 1) / 2));
        while (!inFlight.isEmpty() && inFlight.element() <= current.applied) {
            lastAnswered = inFlight.remove();
            served++;
            if (current.fault != Fault.PORT_BLOCKED) {
                longestOutage = Math.max(longestOutage, now - servedOnFollowerAt);
                servedOnFollowerAt = now;
            }
        }
    }

    private void append(Member current, long millis) {
        costs.add(millis);
        current.last = costs.size();
    }

    private ByteString answers() {
        return ByteString.copyFromUtf8(Long.toString(lastAnswered));
    }

    private static Comparison compare(Member member) {
        ByteString answers = member.rule.leaderAnswers();
        long answered = answers.isEmpty() ? 0 : Long.parseLong(answers.toStringUtf8());
        if (member.applied < answered) {
            return new Comparison(answers, Verdict.BEHIND);
        }
        member.compared = Math.max(member.compared, answered);
        return new Comparison(answers, answered < member.differsFrom ? Verdict.SAME : Verdict.DIFFERENT);
    }

    private void work(Member member) {
        if (member.stores() && member.stored < member.last && (member.synced += TICK) >= syncTime) {
            member.synced = 0;
            member.stored = member.last;
        }
        if (!member.applies()) {
            return;
        }
        member.worked += member.applied < member.committed ? TICK : 0;
        while (member.applied < member.committed
                && member.worked >= costs.get((int) member.applied) * member.slowness) {
            member.worked = 0;
            member.applied++;
        }
        if (leader != null && member.term == term) {
            member.followedTerm = term;
        }
    }

    private void look(Member member) {
        if (now < member.lookAt) {
            return;
        }
        member.lookAt = now + ProgressRule.PERIOD.toMillis() + random.nextLong(20);
        boolean leads = member == leader;
        Observation own = new Observation(
                member.term,
                leads,
                member.followedTerm,
                voters,
                member.mayLead ? Fitness.LEADS : Fitness.VOTES,
                new Indexes(member.last, member.stored, member.committed, member.applied, member.applied, false),
                new Demand.Count(served, leads && (refused || !inFlight.isEmpty())),
                new Demand.Count(0, false),
                leads ? answers() : ByteString.EMPTY,
                compare(member),
                paused,
                Set.copyOf(member.arrived));
        member.arrived.clear();
        refused &= !leads;
        Assessment assessment = member.rule.look(TimeUnit.MILLISECONDS.toNanos(now), own);
        member.assessment = assessment;
        member.draining = assessment.step() instanceof Step.Drain;
        others(member).forEach(peer -> exchange(member, peer, assessment.pulse()));
        if (assessment.step() instanceof Step.Resign resign) {
            resign(member, resign.successor());
        }
    }

    private void exchange(Member from, Member to, Pulse pulse) {
        if (!reaches(from, to)) {
            return;
        }
        network.add(new Delivery(now + random.nextLong(40), () -> {
            to.arrived.add(from.name);
            to.rule.heard(from.name, pulse, false);
            Assessment answer = to.assessment;
            if (answer != null) {
                network.add(
                        new Delivery(now + random.nextLong(40), () -> from.rule.heard(to.name, answer.pulse(), true)));
            }
        }));
    }

    private void resign(Member former, String name) {
        Member successor = members.stream()
                .filter(member -> member.name.equals(name))
                .findFirst()
                .orElseThrow();
        assertThat(successor.mayLead).as("the successor can continue the state").isTrue();
        assertThat(successor.applied)
                .as("the successor has all that was answered")
                .isGreaterThanOrEqualTo(former.applied);
        assertThat(successor.compared)
                .as("the last answer that the successor has compared")
                .isEqualTo(lastAnswered);
        assertThat(successor.differsFrom)
                .as("the successor's first other result")
                .isGreaterThan(lastAnswered);
        resignations++;
        leader = null;
        asked = successor;
        electionAt = now + 100;
        inFlight.clear();
    }

    /** The voter that was asked goes first. If it fails, any voter stands after each timeout. */
    private void elect() {
        if (now < electionAt) {
            return;
        }
        Member candidate = asked != null ? asked : members.get(random.nextInt(members.size()));
        asked = null;
        electionAt = now + electionTimeout;
        long votes = members.stream()
                .filter(voter -> voter.stores() && (voter == candidate || reaches(candidate, voter)))
                .count();
        if (candidate.declines() || !candidate.stores() || votes <= members.size() / 2) {
            return;
        }
        leader = candidate;
        candidate.term = ++term;
        append(candidate, 0);
    }
}
