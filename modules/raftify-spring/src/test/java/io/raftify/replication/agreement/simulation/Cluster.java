package io.raftify.replication.agreement.simulation;

import io.raftify.replication.agreement.Entry;
import io.raftify.replication.agreement.Event;
import io.raftify.replication.agreement.Report;
import io.raftify.replication.agreement.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The members of one run, and what each kind of step does to them. A run is a function of its setup and its steps. */
@SuppressWarnings("EnumOrdinal") // The counters are an array, because they are on the hottest path.
final class Cluster {

    static final int EVERYONE = 0x7f;

    private static final int ALL_ENTRIES = 1 << 20;

    private final Setup setup;
    private final List<Member> members = new ArrayList<>();
    private final Raft raft;
    private final Checker checker;
    private final long[] reached = new long[Reached.values().length];
    private final @Nullable StringBuilder story;

    /** The departure that waits for its question, if any. An operator does one thing at a time. */
    private @Nullable Step departure;

    private boolean departureAppended;
    private int rounds;

    /** Whether anything has happened that is not part of an orderly operation. */
    private boolean faulted;

    Cluster(Setup setup, @Nullable StringBuilder story) {
        this.setup = setup;
        this.story = story;
        raft = new Raft(this, (1 << setup.voters()) - 1);
        checker = new Checker(this);
        for (int number = 0; number < setup.members(); number++) {
            members.add(new Member(this, number, setup.builds().get(0)));
        }
        members.forEach(member -> member.start(member.build()));
    }

    Setup setup() {
        return setup;
    }

    List<Member> members() {
        return members;
    }

    Member member(String name) {
        return members.get(name.charAt(1) - '0');
    }

    Raft raft() {
        return raft;
    }

    Checker checker() {
        return checker;
    }

    boolean hasFaulted() {
        return faulted;
    }

    boolean isDeparting() {
        return departure != null;
    }

    void count(Reached situation) {
        reached[situation.ordinal()]++;
    }

    void countIf(boolean condition, Reached situation) {
        reached[situation.ordinal()] += condition ? 1 : 0;
    }

    long times(Reached situation) {
        return reached[situation.ordinal()];
    }

    void trace(Member member, String verb, Object detail) {
        if (story != null) {
            story.append("    " + member.name() + " " + verb + " " + detail + "\n");
        }
    }

    void trace(Object heading) {
        if (story != null) {
            story.append(heading).append('\n');
        }
    }

    void perform(Step step) {
        trace(step);
        Member member = members.get(step.member());
        int argument = step.argument();
        faulted |= step.kind().compareTo(Step.Kind.TRUST) >= 0;
        switch (step.kind()) {
            case ROUND ->
                round(argument & EVERYONE, argument > EVERYONE ? Call.of((argument >> 7) - 1) : null, step.member());
            case COMMAND -> command(Call.of(argument));
            case PARTITION -> {
                raft.partition(argument);
                checker.interrupted(EVERYONE);
            }
            case START -> {
                if (!member.isUp()) {
                    start(member, setup.builds().get(argument));
                }
            }
            case RESTART_ALL -> restartAll(setup.builds().get(argument));
            case STOP_ALL -> stopAll(step.member());
            case LOSE_DISK -> loseDisk(member);
            case CHANGE_INPUT -> {
                checker.disturbed();
                member.changeInput(argument);
            }
            default -> {
                if (member.isUp()) {
                    performWhileUp(step, member, argument);
                }
            }
        }
        advanceDeparture();
    }

    private void performWhileUp(Step step, Member member, int argument) {
        switch (step.kind()) {
            case NOTE -> note(member);
            case REPLICATE -> raft.replicate(member, argument);
            case APPLY -> member.apply(argument);
            case HASH -> member.finishHash();
            case WRITE -> member.finishSnapshot();
            case COPY -> member.advanceCopy();
            case ANNOUNCE -> member.announce();
            case HEAR -> member.hear(members.get(argument % members.size()), argument / members.size());
            case HAND_OVER -> member.finishHandOver();
            case QUERY -> member.query();
            case RETRY -> member.resolve(member.delivered() - argument);
            case SNAPSHOT -> member.step(new Event.SnapshotDue());
            case CHECKPOINT -> member.checkpoint();
            case TRY_AGAIN -> member.passTime(Member.ELECTION_TIMEOUT + 1);
            case COMPACT -> member.compact();
            case COMPARE -> member.step(new Event.ComparisonDue());
            case TIME_OUT -> member.passTime(Member.HOUR);
            case STOP, REDEPLOY, DEMOTE, REMOVE -> beginDeparture(step, member);
            case TRANSFER -> transferByOperator(member);
            case PROMOTE -> promote(member);
            case TRUST -> member.trust();
            case CRASH -> crash(member, argument);
            case RESTART -> {
                crash(member, 0);
                member.start(setup.builds().get(argument));
            }
            case ELECT -> raft.elect(member);
            case FAIL_COPY -> member.failCopy();
            case FAIL_WRITE -> member.failNextWrite(true);
            case FAIL_COMMAND -> member.failNextCommand(true);
            case TAMPER -> {
                checker.disturbed();
                member.tamper(argument);
            }
            default -> throw new IllegalArgumentException(step.toString());
        }
    }

    /**
     * Lets these members do all their pending work once. A command is appended first, if one is given. Returns whether anything happened.
     *
     * @param candidate the first member that stands for election if there is no leader
     */
    boolean round(int active, @Nullable Call call, int candidate) {
        boolean progress = electIfNecessary(candidate);
        Member leader = raft.leader();
        int end = raft.last().index();
        if (call != null) {
            command(call);
        } else if (leader != null) {
            note(leader);
        }
        for (int pass = 0; pass < 2; pass++) {
            for (Member member : members) {
                if (member.isIn(active)) {
                    raft.replicate(member, ALL_ENTRIES);
                }
            }
        }
        for (Member member : members) {
            if (works(member, active)) {
                progress |= member.advanceCopy();
                do {
                    progress |= member.apply(ALL_ENTRIES);
                } while (member.finishHash() || member.finishSnapshot());
                member.announce();
            }
        }
        // Followers hear from each other less often than from the leader, unless nothing else happens.
        boolean everyPair = ++rounds % 4 == 0 || !progress;
        for (Member member : members) {
            if (works(member, active)) {
                for (Member peer : members) {
                    if (everyPair || member.equals(leader) || peer.equals(leader)) {
                        progress |= member.hear(peer, 0);
                    }
                }
            }
        }
        progress |= leader != null && leader.isUp() && leader.isIn(active) && leader.finishHandOver();
        return advanceDeparture() || progress || end != raft.last().index();
    }

    private static boolean works(Member member, int active) {
        return member.isUp() && member.isIn(active) && member.sickness() != Sickness.STUCK;
    }

    private boolean electIfNecessary(int first) {
        Member leader = raft.leader();
        if (leader == null || !raft.reachesQuorum(leader)) {
            for (int i = 0; i < members.size(); i++) {
                if (raft.elect(members.get((first + i) % members.size()))) {
                    return true;
                }
            }
        }
        return false;
    }

    private void command(Call call) {
        Member leader = raft.leader();
        if (leader != null && leader.rules().mayTakeCommands()) {
            raft.append(
                    leader,
                    new Entry.Command(leader.build().id()),
                    call,
                    raft.last().voters());
        }
    }

    /** An idle leader appends an entry for its note. */
    private void note(Member member) {
        if (member.delivered() == raft.last().index() && member.rules().note() != null) {
            raft.append(member, new Entry.Blank(), null, raft.last().voters());
        }
    }

    private void start(Member member, Build build) {
        // Half of the voters can agree on a build, and still be no quorum. With replaced builds only, they then wait
        // for the operator.
        faulted |= raft.voterCount() % 2 == 0 && (raft.last().replaced() & (1 << build.id())) != 0;
        member.start(build);
    }

    private void crash(Member member, int unrecorded) {
        if (departure != null && departure.member() == member.number()) {
            departure = null;
        }
        member.crash(unrecorded);
    }

    void restartAll(Build build) {
        members.forEach(member -> crash(member, 0));
        members.forEach(member -> member.start(build));
    }

    /** Stops one member after the other gracefully, although no other could continue. The leader takes commands meanwhile. */
    private void stopAll(int first) {
        cancelDeparture();
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get((first + i) % members.size());
            command(Call.RESULT);
            if (member.isUp()) {
                member.shutDown();
            }
        }
    }

    /** Raft itself survives only if another voter has all committed entries. */
    private void loseDisk(Member member) {
        long holders = members.stream()
                .filter(other -> raft.isVoter(other) && !other.equals(member))
                .filter(other -> other.logEnd >= raft.committed().index())
                .count();
        if (holders > 0 && raft.voterCount() >= 3 && times(Reached.DISK_LOST) == 0 && !raft.isChangingVoters()) {
            count(Reached.DISK_LOST);
            if (member.isUp()) {
                crash(member, 0);
            }
            member.loseDisk();
        }
    }

    boolean transfer(Member leader, Member target) {
        if (!raft.isLeader(leader) || !raft.connects(leader, target)) {
            return false;
        }
        raft.replicate(target, ALL_ENTRIES);
        return raft.elect(target);
    }

    private void transferByOperator(Member target) {
        Member leader = raft.leader();
        if (leader != null && departure == null && leader.rules().mayTransferTo(target.name())) {
            checker.transfers(leader, target);
            transfer(leader, target);
        }
    }

    private void promote(Member learner) {
        Member leader = raft.leader();
        if (leader != null
                && departure == null
                && !raft.isChangingVoters()
                && !raft.isVoter(learner)
                && raft.voterCount() < 5) {
            // A new voter can take away the quorum of a switch that is under way.
            faulted |= !leader.rules().mayTakeCommands();
            raft.append(leader, new Entry.Blank(), null, raft.last().voters() | learner.bit());
        }
    }

    private void beginDeparture(Step step, Member member) {
        boolean changesVoters = step.kind() == Step.Kind.DEMOTE || step.kind() == Step.Kind.REMOVE;
        if (departure == null
                && !raft.isChangingVoters()
                && (!changesVoters || (raft.isVoter(member) && raft.voterCount() > 1))) {
            if (!changesVoters && transferBeforeStop(member)) {
                stop(step, member);
                return;
            }
            departure = step;
            departureAppended = false;
            member.step(new Event.Leaving(true));
        }
    }

    /** A leader that has a successor needs no seal. It appends its last note and transfers. */
    private boolean transferBeforeStop(Member member) {
        for (Member successor : members) {
            if (raft.isLeader(member)
                    && !successor.equals(member)
                    && member.rules().mayTransferTo(successor.name())) {
                checker.transfers(member, successor);
                if (member.rules().note() != null) {
                    raft.append(member, new Entry.Blank(), null, raft.last().voters());
                }
                Report report = Objects.requireNonNull(member.heardFrom(successor));
                if (transfer(member, successor)) {
                    count(Reached.TRANSFER_BEFORE_STOP);
                    // The successor may have restarted with another build since its report.
                    faulted |= report.build() != successor.build().id();
                    return true;
                }
            }
        }
        return false;
    }

    private void stop(Step step, Member member) {
        member.shutDown();
        if (step.kind() == Step.Kind.REDEPLOY) {
            start(member, setup.builds().get(step.argument()));
        }
    }

    /** The last voter of the deciding build leaves its own removal to a confirmed voter of another build. */
    private boolean transferBeforeRemoval(Member leader) {
        Member successor = null;
        for (Member voter : members) {
            Report report = raft.isVoter(voter) ? leader.heardFrom(voter) : null;
            if (report != null && report.build() == leader.rules().deciding()) {
                return false;
            }
            successor = report != null && report.standing() == Standing.CONFIRMED ? voter : successor;
        }
        if (successor == null || leader.build().id() != leader.rules().deciding()) {
            return false;
        }
        leader.announce();
        boolean transferred = transfer(leader, successor);
        countIf(transferred, Reached.TRANSFER_BEFORE_REMOVAL);
        return transferred;
    }

    void cancelDeparture() {
        if (departure != null) {
            members.get(departure.member()).step(new Event.Leaving(false));
            departure = null;
        }
    }

    /** Asks the one question for the member that departs, and goes on if the answer is yes. */
    private boolean advanceDeparture() {
        Step step = departure;
        if (step == null) {
            return false;
        }
        Member member = members.get(step.member());
        List<String> names = List.of(member.name());
        if (step.kind() == Step.Kind.STOP || step.kind() == Step.Kind.REDEPLOY) {
            if (raft.isVoter(member) && raft.voterCount() > 1) {
                if (!member.rules().canContinueWithout(names)) {
                    count(Reached.DEPARTURE_DELAYED);
                    return false;
                }
                checker.letsGo(member, member);
            }
            boolean unfinished =
                    member.delivered() < raft.last().index() || !member.rules().mayExposeState();
            if (raft.voterCount() == 1 && raft.isLeader(member) && unfinished) {
                // A single member does not ask, but it waits until it can store all that it has taken.
                return false;
            }
            departure = null;
            stop(step, member);
            return true;
        }
        Member leader = raft.leader();
        if (!departureAppended) {
            departureAppended = leader != null && leader.rules().canContinueWithout(names);
            if (departureAppended && leader != null) {
                checker.letsGo(leader, member);
                if (step.kind() == Step.Kind.REMOVE && leader.equals(member) && transferBeforeRemoval(leader)) {
                    departureAppended = false;
                    return true;
                }
                raft.append(leader, new Entry.Blank(), null, raft.last().voters() & ~member.bit());
            }
            return departureAppended;
        }
        if (raft.isChangingVoters()) {
            return false;
        }
        cancelDeparture();
        if (step.kind() == Step.Kind.REMOVE && !raft.isVoter(member)) {
            member.crash(0);
            member.loseDisk();
        }
        return true;
    }
}
