package io.raftify.member.progress;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftify.member.calls.Demand;
import io.raftify.member.progress.Observation.Comparison;
import io.raftify.member.progress.Observation.Fitness;
import io.raftify.member.progress.Observation.Hold;
import io.raftify.member.progress.Observation.Indexes;
import io.raftify.member.progress.Outages.Service;
import io.raftify.member.wire.Pulse;
import io.raftify.seam.StallReferee.Verdict;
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
    private static final long NO_READ = -1;
    private static final int MAX_UNSTORED = 30;

    /** The rule that the members follow. */
    enum Rule {
        CURRENT,
        PREVIEW_7,
        NEVER_STEPS_ASIDE
    }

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

        long syncTime;

        /** Whether it runs a release that neither asks for proofs nor gives them, and does not know what holds it up. */
        boolean isPreview7;

        int trials;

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
        private Hold work = Hold.NONE;
        private long workEndsAt;
        private boolean inDeposingQuery;
        private boolean inTrial;
        private long trialBegan;

        /** The entry for which the query of this member's caller waits. */
        private long readIndex = NO_READ;

        Member(String name) {
            this.name = name;
            this.rule = new ProgressRule(name, timing, 0, (ledTerm, last) -> endsAnswers && last.equals(answers()));
            this.isPreview7 = followed == Rule.PREVIEW_7;
            this.lookAt = random.nextLong(200);
        }

        boolean serves() {
            return assessment == null || assessment.serves();
        }

        boolean declines() {
            return assessment != null && assessment.declines();
        }

        void begin(Hold begun, long millis) {
            work = begun;
            workEndsAt = now + millis;
        }

        boolean isWorking() {
            return work != Hold.NONE;
        }

        private boolean stores() {
            return fault != Fault.WRITES_HANG && fault != Fault.SYNCS_HANG;
        }

        private boolean applies() {
            return fault != Fault.WRITES_HANG && fault != Fault.APPLYING_HANGS && work == Hold.NONE;
        }
    }

    private record Delivery(long at, Runnable action) {}

    final List<Member> members = new ArrayList<>();
    final long electionTimeout;
    final SplittableRandom random;
    final Outages outages = new Outages();

    /** The time that the next command takes to apply. */
    LongSupplier cost = () -> 0;

    long commandEvery = 100;

    /** Each caller waits for its result. Few callers therefore add no entries during a stall. */
    int callers = 50;

    /** Whether the leader refuses commands on purpose. */
    boolean paused;

    /** False while the leader lets out another answer whenever it is about to step aside. */
    boolean endsAnswers = true;

    long lastAnswered;

    @Nullable Member leader;

    int resignations;
    long now;

    private final Rule followed;
    private final Timing timing;
    private final Set<String> voters = new TreeSet<>();
    private final List<Long> costs = new ArrayList<>();
    private final Deque<Long> inFlight = new ArrayDeque<>();
    private final PriorityQueue<Delivery> network = new PriorityQueue<>(Comparator.comparingLong(Delivery::at));
    private final Set<Member> cutOff = new HashSet<>();
    private long term = 1;
    private long served;
    private boolean refused;
    private long firstOfTerm;
    private long electionAt;
    private @Nullable Member asked;

    /** The candidate whose votes are being stored. */
    private @Nullable Member winner;

    ModelCluster(long seed, int size, long electionTimeout, Rule followed) {
        this(seed, size, electionTimeout, followed, followed == Rule.NEVER_STEPS_ASIDE ? Duration.ofDays(1) : null);
    }

    /** @param patience null for the default */
    ModelCluster(long seed, int size, long electionTimeout, Rule followed, @Nullable Duration patience) {
        Timing defaults = Timing.of(Duration.ofMillis(electionTimeout));
        this.timing = patience == null ? defaults : defaults.withFirstPatience(patience);
        this.followed = followed;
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
        return outages.takeLongest(Service.COMMANDS_OF_FOLLOWERS, now);
    }

    long unit() {
        return Math.max(1_000, electionTimeout);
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
            members.forEach(this::query);
            members.forEach(this::look);
            if (leader != null && members.stream().anyMatch(Member::serves)) {
                outages.served(Service.READINESS, now);
            }
            afterEachTick.run();
        }
    }

    private boolean reaches(Member from, Member to) {
        return from.fault != Fault.CANNOT_DIAL
                && to.fault != Fault.PORT_BLOCKED
                && !(cutOff.contains(from) && cutOff.contains(to));
    }

    private void lead(Member current) {
        if (commandEvery > 0 && now % commandEvery == 0 && inFlight.size() < callers) {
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
            outages.served(Service.COMMANDS, now);
            if (current.fault != Fault.PORT_BLOCKED) {
                outages.served(Service.COMMANDS_OF_FOLLOWERS, now);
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
        if (now >= member.workEndsAt) {
            member.work = Hold.NONE;
            member.inDeposingQuery = false;
        }
        if (member.inTrial && member.stores() && now - member.trialBegan >= member.syncTime) {
            member.inTrial = false;
            long took = TimeUnit.MILLISECONDS.toNanos(Math.max(member.syncTime, now - member.trialBegan - TICK));
            member.rule.trialEnded(TimeUnit.MILLISECONDS.toNanos(now), new Trial(true, took, member.work.isQuery()));
        }
        if (member.stores() && member.stored < member.last && (member.synced += TICK) >= member.syncTime) {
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

    /** Each member has a caller that runs one linearizable query after another. */
    private void query(Member member) {
        Member current = leader;
        boolean confirms =
                current != null && current.committed >= firstOfTerm && (member == current || reaches(member, current));
        if (member.readIndex == NO_READ && confirms) {
            member.readIndex = current.committed;
        }
        boolean waitsBehindCommand = !member.applies() && member.applied < member.committed;
        if (member.readIndex != NO_READ && member.applied >= member.readIndex && !waitsBehindCommand) {
            member.readIndex = NO_READ;
            outages.served(Service.QUERIES, now);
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
                new Indexes(member.last, member.stored, member.committed, member.applied, member.applied, false, false),
                new Demand.Count(served, leads && (refused || !inFlight.isEmpty())),
                new Demand.Count(0, false),
                leads ? answers() : ByteString.EMPTY,
                compare(member),
                paused,
                !member.isPreview7 && member.applied < member.committed ? member.work : Hold.NONE,
                !member.isPreview7 && member.inDeposingQuery,
                Set.copyOf(member.arrived));
        member.arrived.clear();
        refused &= !leads;
        Assessment assessment = member.rule.look(TimeUnit.MILLISECONDS.toNanos(now), own);
        member.assessment = assessment;
        member.draining = assessment.step() instanceof Step.Drain;
        if (assessment.beginsTrial() && !member.isPreview7) {
            member.trials++;
            member.inTrial = true;
            member.trialBegan = now;
        }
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
            to.rule.heard(from.name, asSent(from, pulse), false);
            Assessment answer = to.assessment;
            if (answer != null) {
                network.add(new Delivery(
                        now + random.nextLong(40), () -> from.rule.heard(to.name, asSent(to, answer.pulse()), true)));
            }
        }));
    }

    private static Pulse asSent(Member sender, Pulse pulse) {
        return sender.isPreview7
                ? pulse.toBuilder().clearAsksForProof().clearProof().build()
                : pulse;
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
        former.inDeposingQuery = former.work.isQuery();
        resignations++;
        leader = null;
        asked = successor;
        electionAt = now + 100;
        inFlight.clear();
    }

    /** The voter that was asked goes first. If it fails, any voter stands after each timeout. */
    private void elect() {
        if (now >= electionAt && winner == null) {
            stand(asked != null ? asked : members.get(random.nextInt(members.size())));
            asked = null;
        }
        if (now >= electionAt && winner != null) {
            leader = winner;
            winner = null;
            leader.term = ++term;
            append(leader, 0);
            firstOfTerm = leader.last;
        }
    }

    /**
     * The candidate stores its own vote first. Each other voter then stores the term and its vote. As in the engine, a request for a vote
     * lasts for one election timeout, and a candidacy for one to two.
     */
    private void stand(Member candidate) {
        electionAt = now + electionTimeout;
        List<Long> votes = others(candidate).stream()
                .filter(voter -> voter.stores() && reaches(candidate, voter))
                .map(voter -> 2 * voter.syncTime)
                .filter(millis -> millis < electionTimeout)
                .sorted()
                .toList();
        int needed = members.size() / 2;
        if (candidate.declines() || !candidate.stores() || votes.size() < needed) {
            return;
        }
        long duration = candidate.syncTime + votes.get(needed - 1);
        if (duration < electionTimeout + random.nextLong(electionTimeout)) {
            winner = candidate;
            electionAt = now + duration;
        }
    }
}
