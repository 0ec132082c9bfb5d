package io.raftify.replication.agreement.simulation;

import io.raftify.replication.agreement.Entry;
import io.raftify.replication.agreement.Report;
import io.raftify.replication.agreement.Summary;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no answer is contradicted. It works from ground truth: the log, and the history of every state. It never asks a member
 * whether it is confirmed, or whether a gap applies.
 *
 * <p>Two answers about the same command may differ only in these gaps:
 *
 * <ul>
 *   <li>A hidden input or a change outside a command has made two states differ. Even then, no member shows a state that contradicts a
 *       note or a seal which it has read, and no note or seal contradicts an earlier one.
 *   <li>A member whose replay record has the last command has taken over with another build, and has warned of it. Only states since the last seal may
 *       differ, and no outcome.
 *   <li>An only voter has taken over although its replay record lacks a command since the last seal, and has warned of it.
 *   <li>An operator has trusted a member.
 * </ul>
 */
final class Checker {

    /** What the checker knows about one member. */
    private static final class Observed {
        /** The ids of the builds that it has run since the last election, as bits. */
        int builds;
        /** The last command that it has answered as the leader of the current term. */
        int answeredInTerm;

        /** The last command that a crash has removed from its replay record. */
        int lostRecord;

        boolean trusted;
        boolean warned;
        /** The last seal that it has read since it loaded its state, which it may have foreseen. */
        int seal;
        /** Whether it has computed its state from the first entry on, and has not given that state up. */
        boolean original;
        /** A mark at which it has heard that the leader has another digest, or 0. */
        long disputedMark;

        @Nullable State shown;
    }

    private record Guess(int after, int through) {}

    private final Cluster cluster;
    private final Observed[] observed = new Observed[7];

    /** By command, the last state from which its outcome was shown, and the last state that a reader has seen through. */
    private @Nullable State[] outcomes = new State[64];

    private @Nullable State[] states = new State[64];

    private final List<Guess> guesses = new ArrayList<>();
    private int amnesty;

    /** By field, the last switch to a build that lacks it. */
    private final int[] droppedAt = new int[2];

    /** By field, the last entry that a build which lacks it has decided. */
    private final int[] unwantedThrough = new int[2];

    /** The members that have been running and connected to the leader since its election, as bits. */
    private int steady;

    /** The members that have lost a disk, as bits. */
    private int wiped;

    /** Whether there has been a hidden input or a change outside a command. */
    private boolean disturbed;

    /** Whether a member has lost its disk or the end of its replay record, or an operator has deleted that record. */
    private boolean lostEvidence;

    Checker(Cluster cluster) {
        this.cluster = cluster;
        Arrays.setAll(observed, number -> new Observed());
    }

    private Observed of(Member member) {
        return observed[member.number()];
    }

    boolean wasDisturbed() {
        return disturbed;
    }

    boolean hasLostEvidence() {
        return lostEvidence;
    }

    // What happens to the members

    void disturbed() {
        disturbed = true;
    }

    void started(Member member) {
        of(member).builds |= 1 << member.build().id();
        of(member).trusted = false;
    }

    void interrupted(int members) {
        steady &= ~members;
    }

    void requestsCopy(Member member) {
        of(member).original = false;
    }

    void loads(Member member, Summary summary) {
        Observed known = of(member);
        // The writer may have foreseen a seal.
        known.seal = member.delivered();
        while (cluster.raft().get(known.seal).sealedMark() < summary.lastSeal().mark()) {
            known.seal++;
        }
        known.original = member.delivered() == 0;
        known.disputedMark = 0;
        known.shown = null;
    }

    void elected(Member leader) {
        steady = 0;
        of(leader).disputedMark = 0;
        for (Member member : cluster.members()) {
            of(member).builds = member.isUp() ? 1 << member.build().id() : 0;
            of(member).answeredInTerm = 0;
            of(member).warned = false;
            steady |= cluster.raft().connects(leader, member) ? member.bit() : 0;
        }
    }

    void trusted(Member member) {
        of(member).trusted = true;
        lostEvidence = true;
    }

    void losesDisk(Member member) {
        wiped |= member.bit();
        lostEvidence = true;
    }

    void losesRecord(Member member, int command) {
        lostEvidence = true;
        of(member).lostRecord = Math.max(of(member).lostRecord, command);
    }

    /** A leader that cannot apply a command is as good as lost, so it writes no further note. */
    void fails(Member member) {
        of(member).answeredInTerm = 0;
        of(member).original = false;
    }

    void hasCopied(Member member, Summary summary) {
        cluster.count(Reached.COPY);
        State sealed = cluster.raft().committed().sealed().at(summary.lastSeal().mark());
        boolean overruled =
                cluster.raft().committed().sealedMark() != summary.lastSeal().mark();
        Violation.unless(
                overruled || sealed.value() == member.state().value(),
                "A copy spreads a state that no seal has confirmed.");
    }

    void warned(Member member) {
        of(member).warned = true;
    }

    void readsSeal(Member member, Logged seal) {
        if (seal.index() > of(member).seal) {
            of(member).seal = seal.index();
            of(member).disputedMark = 0;
        }
    }

    /** Notices when a follower has both its own digest and the leader's, and they differ. */
    void compares(Member member) {
        Member leader = cluster.raft().leader();
        Report report = leader == null || !disturbed ? null : member.heardFrom(leader);
        if (report == null
                || report.waitsFor() == null
                || report.build() != member.build().id()
                || member.believesToLead()) {
            return;
        }
        Report.Vote theirs = report.vote();
        Report.Vote own = theirs == null || member.isWriting()
                ? null
                : member.rules().report().vote();
        if (theirs != null && own != null && own.mark() == theirs.mark() && !own.equals(theirs)) {
            cluster.count(Reached.DISPUTE);
            of(member).disputedMark = own.mark();
        }
    }

    // What leaves a member

    void exposesOutcome(Member member, State state, boolean asLeader) {
        Logged read = cluster.raft().get(member.delivered());
        if (state.command() > read.sealedMark()
                || member.state().at(read.sealedMark()).outcomes()
                        != read.sealed().outcomes()) {
            requireAllowed(member);
        }
        if (asLeader) {
            cluster.count(Reached.RESULT);
            of(member).answeredInTerm = isOwnInThisTerm(member, state.command()) ? state.command() : 0;
        }
        tellOutcome(state);
    }

    void answersQuery(Member member) {
        Violation.unless(
                of(member).disputedMark == 0, "A member answers a query although the leader has another digest.");
        exposesState(member);
        cluster.count(Reached.QUERY);
        State state = member.state();
        cluster.countIf(state.foreign() == state.command() && state.command() > 0, Reached.QUERY_ON_OTHER_BUILD);
        for (int number = 0; number < 2; number++) {
            State.Field field = state.field(number);
            if (!member.build().has(number)) {
                cluster.countIf(field.lostAt() > unwantedThrough[number], Reached.QUERY_WITH_DROPPED_DATA);
            } else if (amnesty == 0) {
                Violation.unless(
                        field.lostAt() <= unwantedThrough[number], "Data is gone although the deciding build has it.");
                boolean dropped = field.since() < droppedAt[number] && droppedAt[number] <= member.delivered();
                Violation.unless(field.value() == 0 || !dropped, "Data that a switch has dropped is back.");
            }
        }
    }

    /** A query, a snapshot, a backup or a copy shows the whole state, and with it all the commands that led there. */
    @SuppressWarnings("ReferenceEquality")
    void exposesState(Member member) {
        requireAllowed(member);
        State known = of(member).shown;
        of(member).shown = member.state();
        for (State state = member.state(); state != null && state != known; state = state.previous()) {
            if (state.time() % 2 == 0) {
                tellOutcome(state);
                State told = states[state.command()];
                if (told == state) {
                    return;
                }
                if (told != null && told.value() != state.value()) {
                    requireGap(told, state, true, "A state that a reader has seen was taken back.");
                }
                states[state.command()] = state;
            }
        }
    }

    private void tellOutcome(State state) {
        if (state.command() >= outcomes.length) {
            outcomes = Arrays.copyOf(outcomes, 2 * state.command());
            states = Arrays.copyOf(states, 2 * state.command());
        }
        State told = outcomes[state.command()];
        if (told != null && told.outcome() != state.outcome()) {
            requireGap(told, state, false, "An outcome that a caller has received was taken back.");
        }
        outcomes[state.command()] = state;
    }

    private void requireGap(State told, State now, boolean onlyState, String message) {
        int command = now.command();
        if (onlyState && guesses.stream().anyMatch(guess -> guess.after < command && command < guess.through)) {
            cluster.count(Reached.GAP_AFTER_TAKE_OVER);
        } else if (told.taint() != now.taint()) {
            cluster.count(Reached.GAP_WITHIN_ONE_BUILD);
        } else {
            Violation.unless(command < amnesty, message);
        }
    }

    private void requireAllowed(Member member) {
        Logged read = cluster.raft().get(member.delivered());
        Logged foreseen = cluster.raft().get(of(member).seal);
        State atMark = member.state().at(foreseen.sealedMark());
        boolean matches = foreseen.sealed().digest().equals(atMark.digest());
        boolean overruled =
                foreseen.index() > member.delivered() && (foreseen.amnesty() > member.delivered() || matches);
        Violation.unless(
                overruled || read.allows(member.state()),
                "A member shows a state that contradicts a note or a seal which it has read.");
    }

    // What a leader does

    void handsOver(Member leader) {
        cluster.count(Reached.HAND_OVER);
        Logged committed = cluster.raft().committed();
        int evidence = Math.max(committed.noted().command(), committed.sealedMark());
        Violation.unless(
                of(leader).answeredInTerm <= evidence, "A leader hands over before its outcomes are in the log.");
        int last = cluster.raft().last().lastCommand();
        boolean tookLast = isOwnInThisTerm(leader, last);
        Violation.unless(
                disturbed || leader.hasFailed() || !tookLast || last <= evidence,
                "A leader hands over while its commands are on their way.");
    }

    private boolean isOwnInThisTerm(Member member, int command) {
        Raft raft = cluster.raft();
        return raft.isLeader(member)
                && raft.get(command).entry().term() == raft.last().entry().term();
    }

    void isOutvoted(Member leader) {
        cluster.count(Reached.LEADER_OUTVOTED);
        int against = 0;
        for (Member peer : cluster.members()) {
            Report report = leader.heardFrom(peer);
            against |= report != null
                            && report.vote() != null
                            && report.build() == leader.build().id()
                    ? peer.bit()
                    : 0;
        }
        boolean byVoters =
                Raft.isQuorum(against, cluster.raft().get(leader.delivered()).voters());
        Violation.unless(
                byVoters || hasLostData(leader.state()),
                "A leader gives way to members that are no quorum of the voters.");
    }

    void transfers(Member leader, Member target) {
        Report report = leader.heardFrom(target);
        int deciding = cluster.raft()
                .get(Math.max(leader.delivered(), of(leader).seal))
                .deciding();
        // A leader that could not read its snapshot knows of no command, and so of no deciding build. It can only
        // choose its own.
        int expected = leader.hasSkippedAllCommands() ? leader.build().id() : deciding;
        Violation.unless(
                report == null || deciding == 0 || report.build() == expected,
                "A transfer goes to a member that cannot decide.");
    }

    /** Another voter must be able to decide, by the builds that the member which has asked the question has heard of. */
    void letsGo(Member asking, Member leaving) {
        Logged read = cluster.raft().get(Math.max(asking.delivered(), of(asking).seal));
        int remaining = cluster.raft().get(asking.delivered()).voters() & ~leaving.bit();
        boolean able = false;
        for (Build build : cluster.setup().builds()) {
            int running = 0;
            for (Member voter : cluster.members()) {
                Report report = voter.equals(asking) ? asking.rules().report() : asking.heardFrom(voter);
                running |= report != null && report.build() == build.id() ? voter.bit() & remaining : 0;
            }
            boolean replaced =
                    (read.replaced() & cluster.raft().get(asking.delivered()).replaced() & (1 << build.id())) != 0;
            able |= replaced ? Raft.isQuorum(running, remaining) : running != 0;
        }
        Violation.unless(able, "A member leaves although no other voter could decide.");
    }

    /** Checks an entry that the leader appends, and returns it with its ground truth. */
    Logged appending(Member leader, Logged last, Entry entry, @Nullable Call call, int voters) {
        int index = (int) entry.index();
        State state = leader.state();
        State noted = last.noted();
        if (call != null) {
            Violation.unless(
                    last.deciding() == 0 || leader.build().id() == last.deciding(),
                    "A build that does not decide takes a command.");
            Violation.unless(last.allows(state), "A leader takes a command with a state that contradicts the log.");
        }
        if (entry.note() != null) {
            noted = state.at(entry.note().command());
            noted = noted.command() < last.noted().command() ? last.noted() : noted;
            Violation.unless(last.allows(state), "A note contradicts the log.");
        }
        Violation.unless(
                of(leader).answeredInTerm <= Math.max(noted.command(), last.sealedMark()),
                "An entry lacks the outcomes that were answered.");
        if (!(entry.content() instanceof Entry.Seal seal)) {
            return new Logged(
                    entry,
                    call,
                    voters,
                    call != null ? index : last.lastCommand(),
                    call != null ? leader.build().id() : last.deciding(),
                    last.replaced(),
                    noted,
                    last.sealed(),
                    last.sealedMark(),
                    last.amnesty(),
                    last.guess());
        }
        int mark = (int) seal.mark();
        int build = seal.build() == 0 ? last.deciding() : (int) seal.build();
        boolean forgot = Integer.bitCount(cluster.raft().get(leader.delivered()).voters()) == 1
                && (of(leader).lostRecord > last.sealedMark()
                        || (cluster.setup().members() == 1 && !leader.remembersLastCommand()));
        boolean ordered = (of(leader).trusted || forgot) && of(leader).warned;
        boolean guessed = false;
        cluster.countIf(last.lastCommand() > mark, Reached.SEAL_AFTER_LATER_COMMANDS);
        boolean unanimous =
                !ordered && of(leader).warned && state.foreign() <= last.sealedMark() && allHadState(leader, mark);
        cluster.countIf(unanimous, Reached.TAKE_OVER_OF_EQUAL_STATES);
        if (ordered) {
            cluster.count(of(leader).trusted ? Reached.TAKE_OVER_BY_TRUST : Reached.GAP_OF_AN_ONLY_VOTER);
        } else if (unanimous && disturbed) {
            // A hidden input may have changed a result on all voters alike.
            noted = State.INITIAL;
        } else {
            Violation.unless(last.allows(state), "A seal contradicts the log.");
            checkVote(leader, last, mark);
            boolean incomplete = state.first().lostAt() > unwantedThrough[0]
                    || state.second().lostAt() > unwantedThrough[1];
            Violation.unless(
                    !incomplete
                            || last.amnesty() > 0
                            || build != last.deciding()
                            || !seal.digest().equals(state.at(mark).digest()),
                    "A seal drops data without a switch.");
            if (state.foreign() > last.sealedMark()) {
                guessed = checkTakeOver(leader, last);
            }
            if (build != last.deciding() && last.deciding() != 0) {
                checkSwitch(leader, last, build);
            }
        }
        of(leader).warned = false;
        return new Logged(
                entry,
                null,
                voters,
                last.lastCommand(),
                build,
                (last.replaced() | (1 << last.deciding())) & ~(1 << build),
                ordered ? State.INITIAL : noted,
                state.at(mark),
                mark,
                ordered ? index : last.amnesty(),
                guessed ? index : last.guess());
    }

    /** Whether every voter has told the leader that it had the leader's state at that mark. */
    private boolean allHadState(Member leader, int mark) {
        int voters = cluster.raft().get(leader.delivered()).voters();
        Report.Vote own = new Report.Vote(mark, leader.state().at(mark).digest());
        return cluster.members().stream()
                .filter(voter -> voter.isIn(voters) && !voter.equals(leader))
                .map(leader::heardFrom)
                .allMatch(report -> report != null && own.equals(report.vote()));
    }

    /** One member whose state was changed outside a command must not overrule a quorum that could have outvoted it. */
    private void checkVote(Member leader, Logged last, int mark) {
        State own = leader.state().at(mark);
        if (own.taint() == 0) {
            return;
        }
        int against = 0;
        for (Member voter : cluster.members()) {
            if (voter.isIn(steady) && voter.build().equals(leader.build()) && voter.delivered() >= mark) {
                State theirs = voter.state();
                Report report = leader.heardFrom(voter);
                boolean intact = theirs.taint() == 0
                        && theirs.foreign() == 0
                        && last.replaced() <= 1
                        && of(voter).original
                        && !voter.hasReplayedDifferently()
                        && (report == null || report.build() == leader.build().id());
                boolean sameOutcomes = theirs.command() == last.lastCommand()
                        && leader.state().command() == last.lastCommand()
                        && theirs.outcomes() == leader.state().outcomes();
                against |= intact && sameOutcomes && last.allows(theirs) ? voter.bit() : 0;
            }
        }
        int voters = cluster.raft().get(leader.delivered()).voters();
        Violation.unless(!Raft.isQuorum(against, voters), "One member has changed the state of all.");
    }

    /** Returns whether the takeover may change what readers have seen since the last seal. */
    private boolean checkTakeOver(Member leader, Logged last) {
        if (!of(leader).warned) {
            cluster.count(Reached.TAKE_OVER_OF_HELD_ANSWERS);
            return false;
        }
        Violation.unless(leader.state().command() == last.lastCommand(), "A member guesses without the last command.");
        if (leader.remembersLastCommand()) {
            cluster.count(Reached.TAKE_OVER_BY_WHO_ANSWERED);
        } else {
            cluster.count(Reached.TAKE_OVER_OF_UNSEEN_COMMANDS);
        }
        for (State state = leader.state();
                state != null && state.command() > last.sealedMark();
                state = state.previous()) {
            Violation.unless(
                    state.time() % 2 == 1 || !leader.remembersOtherThan(state),
                    "A member guesses against its own replay record.");
        }
        for (Member voter : cluster.members()) {
            State state = voter.state();
            boolean able =
                    voter.isIn(steady & cluster.raft().get(leader.delivered()).voters())
                            && voter.build().id() == last.deciding()
                            && !voter.hasFailed()
                            && state.command() == last.lastCommand()
                            && last.allows(state);
            boolean simple = !disturbed && last.guess() == 0 && last.amnesty() == 0 && !hasLostData(state);
            Violation.unless(!able || !simple, "A member guesses although a running voter has the state.");
        }
        return true;
    }

    private static boolean hasLostData(State state) {
        return state.first().lostAt() > 0 || state.second().lostAt() > 0;
    }

    private void checkSwitch(Member leader, Logged last, int build) {
        int voters = cluster.raft().get(leader.delivered()).voters();
        int left = 0;
        int running = 0;
        int stayed = 0;
        int stored = wiped;
        int replayed = 0;
        for (Member member : cluster.members()) {
            int builds = of(member).builds;
            stored |= member.snapshot().state().command() == last.lastCommand() ? member.bit() : 0;
            replayed |= replayLeadsTo(member, build, leader.state(), last) ? member.bit() : 0;
            left |= (builds & ~(1 << last.deciding())) != 0 ? member.bit() : 0;
            running |= (builds & (1 << build)) != 0 ? member.bit() : 0;
            stayed |= member.isIn(steady) && member.build().id() == last.deciding() ? member.bit() : 0;
        }
        boolean back = (last.replaced() & (1 << build)) != 0;
        Violation.unless(Raft.isQuorum(left, voters), "A canary decides.");
        boolean takesOver = leader.state().foreign() > last.sealedMark() || leader.hasReplayedDifferently();
        Violation.unless(
                takesOver || Raft.isQuorum(stored | replayed, voters),
                "After a switch, only a minority of the disks has the state.");
        cluster.countIf(!takesOver && !Raft.isQuorum(stored, voters), Reached.SWITCH_WITHOUT_SNAPSHOT);
        if (!Raft.isQuorum(running, voters)) {
            cluster.count(Reached.SWITCH_WITHOUT_QUORUM_OF_ONE_BUILD);
            Violation.unless(!back, "A replaced build decides again without a quorum.");
            Violation.unless((stayed & voters) == 0, "A minority takes over beside a voter of the deciding build.");
        }
        cluster.count(Reached.SWITCH);
        cluster.countIf(back, Reached.SWITCH_BACK);
    }

    /** Whether that build computes the state from the member's snapshot and the log. A hidden input makes that unknowable. */
    private boolean replayLeadsTo(Member member, int buildId, State expected, Logged last) {
        Build build = cluster.setup().builds().get(buildId - 1);
        State state = member.snapshot().state().loadWith(build, 0);
        for (int index = member.snapshot().index() + 1; state != null && index <= last.index(); index++) {
            Call call = cluster.raft().get(index).call();
            state = call == null ? state : state.run(index, call, build, 0, true);
        }
        return state != null && (disturbed || state.digest().equals(expected.digest()));
    }

    void committed(Logged before, Logged logged) {
        int index = logged.index();
        amnesty = logged.amnesty();
        if (logged.guess() == index) {
            guesses.add(new Guess(before.sealedMark(), index));
        }
        cluster.countIf(logged.voters() != before.voters(), Reached.VOTERS_CHANGED);
        for (int field = 0; field < 2 && logged.deciding() != 0; field++) {
            if (!cluster.setup().builds().get(logged.deciding() - 1).has(field)) {
                unwantedThrough[field] = index;
                if (logged.deciding() != before.deciding()) {
                    droppedAt[field] = index;
                    cluster.countIf(before.sealed().field(field).value() != 0, Reached.SWITCH_DROPS_DATA);
                }
            }
        }
    }
}
