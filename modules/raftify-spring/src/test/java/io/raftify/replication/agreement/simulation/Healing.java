package io.raftify.replication.agreement.simulation;

import io.raftify.replication.agreement.Digest;
import io.raftify.replication.agreement.Entry;
import io.raftify.replication.agreement.Event;
import io.raftify.replication.agreement.Standing;
import io.raftify.replication.agreement.Wait;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends the faults of a run, and checks that the cluster then serves while commands never pause. A cluster that does not must name a
 * remedy, and the ground truth must show that it needs one.
 */
final class Healing {

    /** A cluster that is still busy after that many rounds without serving is in a loop. */
    private static final int MAX_ROUNDS = 150;

    /** The rounds that an election timeout lasts. A switch needs fewer. */
    private static final int TIMEOUT_ROUNDS = 24;

    private static final Call[] CALLS = {Call.VOID, Call.PLAIN, Call.RESULT, Call.READ};

    private final Cluster cluster;
    private final Raft raft;
    private final List<Member> members;
    private int rounds;

    /** Whether the cluster has healed. From then on, nothing may wait for a timeout. */
    private boolean healed;

    Healing(Cluster cluster) {
        this.cluster = cluster;
        raft = cluster.raft();
        members = cluster.members();
    }

    void run() {
        cluster.trace("The faults end.");
        raft.partition(0);
        cluster.checker().interrupted(Cluster.EVERYONE);
        cluster.cancelDeparture();
        for (Member member : members) {
            member.changeInput(0);
            member.failNextCommand(false);
            member.failNextWrite(false);
            if (!member.isUp()) {
                member.start(member.build());
            }
        }
        boolean returnsWithOneBuild = cluster.setup().ending() == Setup.Ending.RESTART_ALL;
        if (returnsWithOneBuild) {
            cluster.trace("All members are killed, and return with one build.");
            int build =
                    members.get(raft.last().index() % members.size()).build().id();
            cluster.perform(new Step(Step.Kind.RESTART_ALL, 0, build - 1));
            cluster.count(Reached.ALL_RETURNED_WITH_HARMLESS_EDIT);
        }
        if (serves()) {
            cluster.count(Reached.HEALED_ALONE);
        } else {
            Violation.unless(
                    !returnsWithOneBuild || cluster.checker().hasLostEvidence(),
                    "An edit that changes nothing needs an operator.");
            Violation.unless(
                    !hasOneBuildAndEqualStates(), "One build needs an operator although the states are equal.");
            applyRemedies();
        }

        healed = true;
        if (cluster.setup().ending() == Setup.Ending.LOSE_LAST_MEMBER) {
            loseLastMember();
        } else if (cluster.setup().ending() == Setup.Ending.STAY_SICK) {
            deploy(cluster.setup().builds().get(0));
            compareAll();
            new Availability(cluster).run();
            return;
        } else if (cluster.setup().target() >= 0) {
            deploy(cluster.setup().builds().get(cluster.setup().target()));
        }
        compareAll();
    }

    private boolean hasOneBuildAndEqualStates() {
        Logged committed = raft.committed();
        return committed.replaced() <= 1
                && !cluster.checker().wasDisturbed()
                && members.stream()
                        .filter(raft::isVoter)
                        .allMatch(voter -> voter.build().id() == committed.deciding()
                                && !voter.hasFailed()
                                && voter.snapshot().summary().loss() == null
                                && voter.state().command() == committed.lastCommand());
    }

    /** Whether a new command is answered, and every member that can hold the state answers a query that has seen it. */
    boolean serves() {
        int start = raft.last().index();
        long results = cluster.times(Reached.RESULT);
        int[] wanted = new int[members.size()];
        BooleanSupplier served = () -> {
            Member leader = raft.leader();
            boolean all = leader != null && leader.state().command() > start && cluster.times(Reached.RESULT) > results;
            if (!all) {
                return false;
            }
            for (Member member : members) {
                if (member.isUp() && canHoldState(member)) {
                    if (wanted[member.number()] == 0) {
                        wanted[member.number()] = member.answeredQueries() + 1;
                    }
                    if (member.answeredQueries() < wanted[member.number()]) {
                        member.query();
                        all &= member.answeredQueries() >= wanted[member.number()];
                    }
                }
            }
            return all && isDecidedByQuorum();
        };
        return work(true, served);
    }

    private boolean canHoldState(Member member) {
        Member leader = raft.leader();
        return leader == null || leader.state().loadWith(member.build(), 0) != null;
    }

    /** If a quorum runs one build and can hold the state, that build decides. */
    private boolean isDecidedByQuorum() {
        for (Build build : cluster.setup().builds()) {
            int running = 0;
            for (Member member : members) {
                running |= member.isUp() && member.build().equals(build) && canHoldState(member) ? member.bit() : 0;
            }
            if (Raft.isQuorum(running, raft.committed().voters())) {
                return raft.committed().deciding() == build.id();
            }
        }
        return true;
    }

    /** Runs fair rounds until the condition holds. Returns false if even the timeouts change nothing any more. */
    boolean work(boolean withCommands, BooleanSupplier done) {
        int idleTimeouts = 0;
        int logAtTimeout = -1;
        int sinceLargeCopy = 0;
        for (int round = 1; round <= MAX_ROUNDS; round++) {
            cluster.trace("A fair round.");
            long largeCopies = cluster.times(Reached.LARGE_COPY);
            boolean progress =
                    cluster.round(Cluster.EVERYONE, withCommands ? CALLS[rounds % CALLS.length] : null, rounds);
            rounds++;
            if (done.getAsBoolean()) {
                return true;
            }
            // A large copy cancels a switch, which then needs its rounds again. Each member has only a few such copies.
            sinceLargeCopy = cluster.times(Reached.LARGE_COPY) > largeCopies ? 1 : sinceLargeCopy + 1;
            if (!progress || sinceLargeCopy % TIMEOUT_ROUNDS == 0) {
                Violation.unless(
                        !healed || dropsData() || cluster.checker().wasDisturbed(),
                        "A healthy cluster waits for a timeout.");
                idleTimeouts = raft.last().lastCommand() == logAtTimeout ? idleTimeouts + 1 : 0;
                logAtTimeout = raft.last().lastCommand();
                if (idleTimeouts == 4 && !progress) {
                    return false;
                }
                timeOut(idleTimeouts % 2 == 1 || sinceLargeCopy % (2 * TIMEOUT_ROUNDS) == 0);
            }
        }
        throw new Violation("The cluster stays busy without getting anywhere.");
    }

    private void timeOut(boolean compare) {
        cluster.trace("An election timeout passes.");
        for (Member member : members) {
            if (member.isUp()) {
                member.passTime(compare ? Member.ELECTION_TIMEOUT + 1 : Member.HOUR);
                if (compare) {
                    member.step(new Event.ComparisonDue());
                }
                member.failCopy();
            }
        }
    }

    private void applyRemedies() {
        Violation.unless(cluster.hasFaulted() || dropsData(), "Orderly operations have stopped the cluster.");
        Member leader = Objects.requireNonNull(raft.leader());
        Wait wait = leader.rules().waitsFor();
        Violation.unless(
                wait == Wait.DECIDING_BUILD || wait == Wait.STATE || wait == Wait.SWITCH,
                "A stopped cluster names no remedy.");
        Build deciding =
                cluster.setup().builds().get(Math.max(0, raft.committed().deciding() - 1));
        // After a result has varied, the voters continue only if all of them have a state.
        boolean cannotCompareVariedResult =
                cluster.times(Reached.RESULT_VARIED) > 0 && members.stream().anyMatch(Member::hasFailed);
        for (Member member : members) {
            boolean able = member.build().equals(deciding) && canRecompute(member, deciding, true);
            Violation.unless(
                    !able || member.hasFailed() || cluster.checker().wasDisturbed() || cannotCompareVariedResult,
                    "The cluster waits although a running voter can continue.");
            Violation.unless(
                    !mayGuess(member) || cannotCompareVariedResult,
                    "The cluster waits although the member that answered last can continue.");
        }

        cluster.trace("All members restart with the deciding build.");
        cluster.restartAll(deciding);
        boolean recomputable = members.stream().anyMatch(member -> canRecompute(member, deciding, true));
        // A replay record also has outcomes that nobody has seen, so it can contradict the state of a member that has
        // taken over.
        long unseenTakeOvers =
                cluster.times(Reached.TAKE_OVER_OF_HELD_ANSWERS) + cluster.times(Reached.TAKE_OVER_OF_UNSEEN_COMMANDS);
        boolean onlyRecordsObject =
                unseenTakeOvers > 0 && members.stream().anyMatch(member -> canRecompute(member, deciding, false));
        if (serves()) {
            cluster.count(Reached.HEALED_WITH_DECIDING_BUILD);
            return;
        }
        Violation.unless(
                !recomputable, "The deciding build does not heal the cluster, although a voter can compute the state.");
        boolean tookOver = cluster.times(Reached.TAKE_OVER_OF_HELD_ANSWERS)
                        + cluster.times(Reached.TAKE_OVER_BY_WHO_ANSWERED)
                        + cluster.times(Reached.TAKE_OVER_OF_UNSEEN_COMMANDS)
                > 0;
        boolean lostMember = cluster.times(Reached.DISK_LOST) + cluster.times(Reached.VOTERS_CHANGED) > 0;
        Violation.unless(
                cluster.checker().wasDisturbed()
                        || dropsData()
                        || (tookOver && lostMember)
                        || onlyRecordsObject
                        || raft.committed().amnesty() > 0,
                "The state is lost, although members have differed only by their builds.");

        cluster.trace("An operator trusts a voter.");
        cluster.restartAll(cluster.setup().builds().get(0));
        if (!serves()) {
            members.stream().filter(raft::isVoter).findFirst().orElseThrow().trust();
            Violation.unless(serves(), "Not even an operator can heal the cluster.");
        }
        cluster.count(Reached.HEALED_BY_OPERATOR);
    }

    private boolean mayGuess(Member member) {
        boolean oneBuild = members.stream().allMatch(other -> other.build().equals(member.build()));
        boolean contradictsNothing =
                raft.committed().allows(member.state()) && !member.hasReplayedDifferently() && !member.hasFailed();
        boolean answeredLast =
                member.state().command() == raft.committed().lastCommand() && member.remembersLastCommand();
        boolean simple = !dropsData() && !cluster.checker().wasDisturbed();
        // An operator's choice overrules an earlier seal. Without a snapshot, a replay contradicts that seal again.
        boolean replaysOverruledSeal =
                member.snapshot().index() < raft.committed().amnesty();
        return raft.isVoter(member)
                && oneBuild
                && answeredLast
                && contradictsNothing
                && simple
                && !replaysOverruledSeal;
    }

    private boolean dropsData() {
        return cluster.setup().builds().stream().anyMatch(build -> build.fields() != Build.ALL_FIELDS);
    }

    /** Whether that build computes the state that counts from the disk of this voter, with no doubt along the way. */
    private boolean canRecompute(Member member, Build build, boolean withRecord) {
        Member.Image snapshot = member.snapshot();
        State state = snapshot.state();
        if (!raft.isVoter(member)
                || snapshot.summary().loss() != null
                || !state.digest().equals(digestOf(state.loadWith(build, 0)))) {
            return false;
        }
        boolean remembersOther = false;
        for (int index = snapshot.index() + 1; index <= raft.committed().index(); index++) {
            Logged logged = raft.get(index);
            Call call = logged.call();
            if (call != null) {
                state = state.run(index, call, build, 0, logged.deciding() == build.id());
                remembersOther |= withRecord && member.remembersOtherThan(state);
            }
            boolean seals = logged.sealedMark() != raft.get(index - 1).sealedMark();
            if (!logged.allows(state) || (seals && !passesSeal(state, logged))) {
                return false;
            }
        }
        return !remembersOther && state.foreign() < raft.committed().sealedMark();
    }

    /** Until its switch, a leader that has dropped a field seals the digest from before that loss. A replay by its build contradicts that seal. */
    private static boolean passesSeal(State state, Logged logged) {
        Digest digest = state.at(logged.sealedMark()).digest();
        return digest.equals(logged.sealed().digest())
                && logged.entry().content() instanceof Entry.Seal seal
                && digest.matches(seal.digest());
    }

    private static @Nullable Object digestOf(@Nullable State state) {
        return state == null ? null : state.digest();
    }

    /** A rolling deployment under load, in which each member waits for the one question and the next waits for its readiness. */
    private void deploy(Build build) {
        cluster.trace("A rolling deployment begins.");
        // A switch that was given up during the faults waits for its next attempt.
        members.stream().filter(Member::isUp).forEach(member -> member.passTime(Member.HOUR));
        // The last member of the deciding build cannot stop while no other member could continue, so it comes last.
        int deciding = raft.committed().deciding();
        Comparator<Member> order = Comparator.comparing(member -> member.build().id() == deciding);
        for (Member member : members.stream().sorted(order).toList()) {
            if (!member.build().equals(build) && !build.strict()) {
                cluster.perform(new Step(Step.Kind.REDEPLOY, member.number(), build.id() - 1));
                Violation.unless(work(true, () -> !cluster.isDeparting()), "A member can never stop.");
                int commit = raft.committed().index();
                BooleanSupplier ready =
                        () -> member.delivered() > commit && member.rules().isReady();
                Violation.unless(work(true, ready), "A member never becomes ready.");
                Member leader = raft.leader();
                Violation.unless(
                        isDecidedByQuorum() || (leader != null && leader.build().equals(build)) || dropsData(),
                        "A member is ready although the build of the quorum still depends on the old one.");
            }
        }
        Violation.unless(serves(), "A rolling deployment has stopped the cluster.");
    }

    /** A harmless edit costs no fault tolerance: one voter short of a quorum runs it, and the old build's voters all crash. */
    private void loseLastMember() {
        Build old = cluster.setup().builds().get(0);
        Build edited = cluster.setup().builds().get(1);
        deploy(old);
        Member leader = Objects.requireNonNull(raft.leader());
        List<Member> others = members.stream()
                .filter(member -> raft.isVoter(member) && !member.equals(leader))
                .toList();
        if (others.size() < 2) {
            return;
        }
        cluster.trace("Only the leader keeps the old build.");
        others.forEach(Member::shutDown);
        int quorum = raft.voterCount() / 2 + 1;
        others.subList(0, quorum - 1).forEach(member -> member.start(edited));
        // The first commands can be answered before the leader has noticed that it is alone.
        for (int i = 0; i < 2; i++) {
            Violation.unless(serves(), "A lone leader does not serve.");
        }
        for (int i = 0; i < rounds % 4; i++) {
            cluster.round(Cluster.EVERYONE, Call.VOID, 0);
        }

        cluster.trace("The leader is lost for good.");
        long guesses = cluster.times(Reached.TAKE_OVER_BY_WHO_ANSWERED);
        leader.crash(0);
        others.get(quorum - 1).start(edited);
        cluster.count(Reached.LAST_MEMBER_LOST);
        Violation.unless(
                serves() && guesses == cluster.times(Reached.TAKE_OVER_BY_WHO_ANSWERED),
                "A harmless edit has cost fault tolerance.");
    }

    /** After a last comparison, every member that can hold the state shows it, and all show the same. */
    private void compareAll() {
        cluster.trace("The commands end.");
        int start = raft.last().index();
        Objects.requireNonNull(raft.leader()).step(new Event.ComparisonDue());
        BooleanSupplier compared = () -> raft.committed().sealedMark() > start
                && members.stream()
                        .filter(member -> member.isUp() && canHoldState(member))
                        .allMatch(member -> member.delivered() == raft.last().index()
                                && member.rules().standing() == Standing.CONFIRMED
                                && member.rules().mayExposeState());
        Violation.unless(work(false, compared), "A member never catches up.");
        for (Member member : members) {
            if (member.isUp() && member.rules().mayExposeState()) {
                cluster.checker().answersQuery(member);
            }
        }
    }
}
