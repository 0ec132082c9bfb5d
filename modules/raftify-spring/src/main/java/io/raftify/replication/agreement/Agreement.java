package io.raftify.replication.agreement;

import static io.raftify.replication.agreement.Standing.CONFIRMED;
import static io.raftify.replication.agreement.Standing.COPYING;
import static io.raftify.replication.agreement.Standing.FORWARDING;
import static io.raftify.replication.agreement.Standing.UNCONFIRMED;

import io.raftify.replication.agreement.Entry.Command;
import io.raftify.replication.agreement.Entry.Mark;
import io.raftify.replication.agreement.Entry.Note;
import io.raftify.replication.agreement.Entry.Seal;
import io.raftify.replication.agreement.Report.Claim;
import io.raftify.replication.agreement.Report.Preparation;
import io.raftify.replication.agreement.Report.Vote;
import io.raftify.replication.agreement.Summary.Loss;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whose state counts, as one member sees it.
 *
 * <p>Raft makes the members agree on the commands, but they can compute different results from them: during a deployment, after a
 * change of settings, or through a mistake. This class keeps one promise in spite of that: <em>an answer that a caller has received
 * stays true.</em>
 *
 * <p>A <em>build</em> is a version of the code and its settings. One build <em>decides</em> at a time, and the leader writes the
 * evidence of what it computed into the log. A <em>note</em> is a hash of the outcomes so far. At a <em>mark</em>, every member computes
 * a digest of its state. A <em>seal</em> follows some entries later, and says which digest counts and which build decides.
 *
 * <ol>
 *   <li>A member is confirmed until it runs a command that another build decides. A seal that it matches confirms it again.
 *   <li>Only confirmed state leaves a member. {@link #mayExpose} is the one gate.
 *   <li>A member that contradicts a note is no longer confirmed. If it contradicts a seal, it copies sealed state from a peer.
 *   <li>A leader takes commands only if it is confirmed and runs the deciding build. Otherwise it switches or hands over.
 *   <li>Only a switch changes the deciding build. It needs a quorum that has left the old build, and one that has the state on its disks.
 *   <li>A seal is final, so the voters can outvote the leader before it seals, but not on outcomes that callers may have seen.
 *   <li>A leader whose build has no quorum holds its answers until they are sealed, so that another build can continue without it.
 *   <li>If no running voter is confirmed, a voter with a {@link Claim} takes over.
 *   <li>Any build may decide a command that has reached nobody. Every member proves that with a {@link MemberPromise}.
 *   <li>Voters that all have the same state continue, although a result has varied. Otherwise the cluster waits, and says for what.
 * </ol>
 *
 * <p>For example, build X charges a fee of 1, and build Y charges 2. A member restarts with Y and runs a payment, so it is unconfirmed
 * and answers no query. The next seal contradicts it, so it copies the state with the fee of 1. When a second member of three runs Y,
 * both show in a rehearsal that they can copy and store in time. The leader then pauses commands and seals. Both members copy and store
 * that state, the leader hands over, and its successor appends the switch.
 * Only payments after the switch cost 2.
 *
 * <p>This class has no clock, lock, thread or I/O, and it is not thread-safe. A <em>shell</em> passes events to {@link #step} and
 * performs the actions. The other public methods change nothing, and their answers hold until the next step.
 */
public final class Agreement {

    /** In place of a build. */
    public static final long NONE = 0;

    /** In place of an index that is never reached. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final int MAX_REPLACED = 16;

    /** A voter that could not lead is not asked again for this part of an election timeout. */
    private static final int HAND_OVERS_PER_TIMEOUT = 4;

    /** The calls that a switch has delayed get the disk and the processor for this many election timeouts, before a snapshot does. */
    private static final int TIMEOUTS_BEFORE_OWED_SNAPSHOT = 2;

    /** What the shell does with the next committed entry. */
    public enum Next {
        APPLY,
        PASS_OVER,
        /** Leave the state at the mark, and deliver the entries after it as {@link Event.Foreseen}. */
        LOOK_AHEAD,
        /** Wait for a digest or a snapshot. */
        WAIT
    }

    /** What the member knew of its state when it stopped for a copy that it can do without. */
    private record SetAside(Summary summary, Standing standing, long confirmedThrough) {}

    private final String self;
    private final List<Action> actions = new ArrayList<>();
    private long build;
    private boolean canHold = true;
    private final long electionTimeout;
    private final Timeouts timeouts;

    /** The time of the last {@link Event.Tick}. */
    private long now;

    // What the log says, up to the last entry that was applied or passed over.

    private long index;
    private long term;
    private long lastCommand;
    private Seal lastSeal = Summary.INITIAL.lastSeal();

    /** The builds that a switch has replaced, oldest first. */
    private List<Long> replaced = List.of();

    /** The mark that waits for its seal, or 0. A later mark or a new term cancels it. */
    private long openMark;

    private boolean markHolds;

    /** No answer that depends on a command after this entry may leave any member yet. */
    private long heldAfter = NEVER;

    /** The highest index so far. It is ahead of {@link #index} while the member applies entries again after a load. */
    private long reached;

    // What this member knows about its own state.

    private Standing standing = COPYING;

    /** The last entry up to which the state was confirmed, or -1. */
    private long confirmedThrough = -1;

    /** The last command that this member may have computed wrongly. Only the seal of a later mark confirms the state. */
    private long lastDoubt;

    /** This member's running hashes that no note or seal has covered yet. */
    private final Deque<Note> unchecked = new ArrayDeque<>();

    /** This member's digest at the open mark, once it is computed. */
    private @Nullable Digest captured;

    /** The seal of the open mark, if it has arrived before this member's digest. */
    private @Nullable Seal earlySeal;

    /** Set while the state lacks data that the deciding build has. Such a state is confirmed only for the build that lost the data. */
    private @Nullable Loss loss;

    /** Whether the leader has voted for another digest, and no seal has settled the difference yet. */
    private boolean disputed;

    /** Whether this member would soon have the state after a seal. Until then, no leader pauses commands for a switch to its build. */
    private boolean prepared;

    /** Whether this member has loaded a copy. The first one can take long, and later ones have only the recent changes. */
    private boolean hasCopied;

    /** The last command that was answered with the outcome that it has here, as the replay record shows. */
    private long lastAnswered;

    /** The running hash after the last entry that was applied, including the details. */
    private long outcomes;

    /** The last command of another build that the replay record does not have. */
    private long lastUnrecorded;

    /** The command that the deciding build did not finish here; 0 if there is none, or if a note shows that a leader has finished it. */
    private long unfinished;

    /** The last command whose note this member has contradicted. */
    private long lastContradiction;

    /** The last command that may give every member another state. */
    private long lastErratic;

    /** The last command up to which a read index has shown that callers got other outcomes than this member has. */
    private long lastOtherAnswer;

    /** The entry up to which an operator accepts this member's state, or 0. */
    private long trustedThrough;

    /** Whether the member is returning to a state that it had given up. That state must not pass the gate when it is loaded. */
    private boolean reloading;

    /** Set while the member copies although its state has matched the seal. */
    private @Nullable SetAside aside;

    private final Promises promises = new Promises();

    // What waits for this member's state.

    private boolean readerWaits;
    private boolean snapshotDue;
    private boolean storing;

    /** Whether a replay of the log might not lead to this state again. The member applies nothing until the state is stored. */
    private boolean mustStore;

    /** The last command in the snapshot on disk, or -1 if that snapshot does not lead to the current state. */
    private long stored;

    /** See {@link Preparation#kept}. */
    private long kept;

    /** Whether a switch to this build has relied on this member's replay. The member stores its state once it has caught up. */
    private boolean owesSnapshot;

    /** When this member has read the last switch. */
    private long switchedAt;

    /** For each peer that wants a copy, the index that the copy must have reached. */
    private final Map<String, Long> copyRequests = new LinkedHashMap<>();

    /** A mark whose seal will not come, because the member has seen a later mark or term. */
    private long cancelledMark;

    /** A mark whose seal takes too long for a query or a copy. */
    private long overdueMark;

    private boolean awaitsCopy;
    private final CopyAttempts copies = new CopyAttempts();

    // What this member knows about the others.

    private List<String> voters = List.of();
    private List<String> learners = List.of();

    /** In the order in which the peers were first heard after a silence. */
    private final Map<String, Report> reports = new LinkedHashMap<>();

    private final Set<String> silent = new HashSet<>();
    private List<String> stalled = List.of();
    private @Nullable Report leader;
    private boolean leaving;

    // What only a leader uses.

    /** The term in which this member leads, or 0. */
    private long ledTerm;

    /** The last term in which this member has led. */
    private long lastLedTerm = -1;

    private Wait wait = Wait.LEADER;

    /** Whether a mark or a seal of this leader is on its way through the log. There is at most one. */
    private boolean appending;

    /** Whether this leader has refused all commands since it appended its last mark. */
    private boolean quiet;

    /** Whether a quorum has voted against this leader, which now repeats the vote while commands pause. */
    private boolean recounting;

    private boolean handingOver;

    private final FailedPeers failedSuccessors = new FailedPeers();

    /** Whether this member was already leaving when it was elected. Nothing else then makes it hand over. */
    private boolean electedWhileLeaving;

    private SwitchAttempts switches;

    /** Whether this leader has waited too long to switch to its own build. It hands back, unless a retry comes first. */
    private boolean postponed;

    private boolean comparisonDue;

    /** @param electionTimeout in milliseconds */
    public Agreement(String self, long build, long electionTimeout) {
        require(build != NONE, "a member has a build");
        this.self = self;
        this.build = build;
        this.electionTimeout = electionTimeout;
        this.timeouts = new Timeouts(electionTimeout);
        this.switches = new SwitchAttempts(electionTimeout);
    }

    /** Takes one event into account, and returns what the shell must do now, in order. */
    public List<Action> step(Event event) {
        handle(event);
        compareWithLeader();
        if (mayExposeState()) {
            promises.show(lastCommand);
        }
        if (leads()) {
            lead();
        }
        updatePromise();
        serveWhatWaits();
        requestCopy();
        checkInvariants();
        List<Action> result = actions.isEmpty() ? List.of() : List.copyOf(actions);
        actions.clear();
        return result;
    }

    private void handle(Event event) {
        if (event instanceof Event.Applied applied) {
            apply(applied);
        } else if (event instanceof Event.Heard heard) {
            hear(heard.report());
        } else if (event instanceof Event.PassedOver passed) {
            require(isStopped(), "only a member without a usable state passes over entries");
            read(passed.entry());
        } else if (event instanceof Event.Foreseen foreseen) {
            foresee(foreseen.entry());
        } else if (event instanceof Event.Captured digest) {
            capture(digest);
        } else if (event instanceof Event.Loaded loaded) {
            load(loaded);
        } else if (event instanceof Event.Stored snapshot) {
            storing = false;
            stored = snapshot.summary().lastCommand();
            kept = Math.max(kept, snapshot.summary().lastSeal().mark());
            mustStore &= snapshotDue;
        } else if (event instanceof Event.StoreFailed) {
            storing = false;
            snapshotDue |= mustStore;
            // If the state has a value that cannot be stored, only a command can replace it.
            mustStore &= !leads();
        } else if (event instanceof Event.Unfinished next) {
            unfinished = standing == CONFIRMED || claim() == Claim.ANSWERED ? next.command() : 0;
        } else if (event instanceof Event.Failed) {
            stop(COPYING);
        } else if (event instanceof Event.Doubted) {
            reloading = false;
            doubtLoaded();
        } else if (event instanceof Event.Runs runs) {
            build = runs.build();
            canHold = runs.canHold();
        } else if (event instanceof Event.ReaderWaits) {
            readerWaits = true;
        } else if (event instanceof Event.LeaderAnswered answered) {
            if (hasOtherOutcomes(answered.note())) {
                // The note is not in the log, and the result may only vary. So the member stays confirmed.
                lastOtherAnswer = Math.max(lastOtherAnswer, answered.note().command());
            }
        } else if (event instanceof Event.SnapshotDue) {
            snapshotDue = true;
        } else if (event instanceof Event.ComparisonDue) {
            comparisonDue = leads();
        } else if (event instanceof Event.Tick tick) {
            passTime(tick.now());
        } else if (event instanceof Event.CopyRequested request) {
            copyRequests.put(request.peer(), request.atLeast());
        } else if (event instanceof Event.CopyFailed) {
            awaitsCopy = false;
            copies.failed(now);
        } else if (event instanceof Event.Resumed) {
            resume();
        } else if (event instanceof Event.Silent lost) {
            forget(lost.peer());
        } else if (event instanceof Event.Stalled changed) {
            stalled = List.copyOf(changed.members());
        } else if (event instanceof Event.Voters changed) {
            voters = List.copyOf(changed.voters());
        } else if (event instanceof Event.Learners changed) {
            learners = List.copyOf(changed.learners());
        } else if (event instanceof Event.ExposedEarlier limit) {
            promises.exposedEarlier(limit.command());
        } else if (event instanceof Event.Promised promise) {
            promises.written(promise.command());
        } else if (event instanceof Event.Elected elected) {
            beginTerm(elected.term());
        } else if (event instanceof Event.Deposed) {
            ledTerm = 0;
            appending = false;
        } else if (event instanceof Event.Leaving departure) {
            leaving = departure.leaving();
        } else if (event instanceof Event.HandOverFailed failure) {
            handingOver = false;
            failedSuccessors.add(failure.voter(), now);
        } else if (event instanceof Event.Trusted trusted) {
            trust(trusted.through());
        } else {
            throw new IllegalArgumentException("There is no rule for " + event);
        }
    }

    // The gate and the question

    /**
     * The one gate: whether what this member has computed up to that command may leave it. A result, a retry, an event or an effect asks
     * with the index of its command. Whatever reads the current state asks {@link #mayExposeState}.
     */
    public boolean mayExpose(long command) {
        return command <= exposedThrough();
    }

    /** The last entry that {@link #mayExpose} lets out; -1 if there is none. */
    public long exposedThrough() {
        long confirmed = disputed || earlySeal != null ? -1 : Math.min(confirmedThrough, heldAfter);
        return Math.min(confirmed, promises.limit(lastSeal.mark()));
    }

    /** Whether the current state may leave this member. */
    public boolean mayExposeState() {
        return mayExpose(lastCommand);
    }

    /** Whether a linearizable query may read the current state. A follower first compares it after an erratic command, or after another result than the leader's. */
    public boolean mayServeReaders() {
        return mayExposeState() && lastOtherAnswer <= lastSeal.mark() && (leads() || lastErratic <= lastSeal.mark());
    }

    /** Whether this member has reached the command that the note names. */
    public boolean hasRead(Note note) {
        return note.command() <= index;
    }

    /** Whether {@link #mayServeReaders} would hold after {@link Event.LeaderAnswered} with that note. The shell may then omit the event. */
    public boolean mayServeReadersAfter(Note answered) {
        return mayServeReaders() && !hasOtherOutcomes(answered);
    }

    private boolean hasOtherOutcomes(Note answered) {
        for (Iterator<Note> latest = unchecked.descendingIterator(); latest.hasNext(); ) {
            Note own = latest.next();
            if (own.command() <= answered.command()) {
                return own.command() == answered.command() && own.outcomes() != answered.outcomes();
            }
        }
        return false;
    }

    /** Whether the current state may be stored with its {@link #summary}. Whoever loads it needs the digest for the coming seal. */
    public boolean mayStore() {
        return mayExposeState() && (openMark == 0 || captured != null);
    }

    /** Whether the gate stays open after a command that this build has taken. */
    public boolean staysOpenAfter(Command command) {
        return heldAfter == NEVER && !withholds() && (command.build() == build || command.build() == NONE);
    }

    /**
     * The one question: can another voter continue the confirmed state if these members go? A stop, a removal and a demotion wait for
     * it. If this member is among them, the shell first sends {@link Event.Leaving}, which pauses commands until the member has gone.
     */
    public boolean canContinueWithout(Collection<String> members) {
        // Only reports from a successor's term tell what has become of the last commands of a former leader.
        if (leads() ? !hasCaughtUp() : term <= lastLedTerm) {
            return false;
        }
        // While this leader could still take a command, no report tells whether its successor will have the state.
        boolean takesStateAlong = leads() && decides() && members.contains(self);
        if (takesStateAlong && !isSettled()) {
            return false;
        }
        List<Report> staying = new ArrayList<>(currentVoters());
        staying.removeIf(voter -> members.contains(voter.member()) || voter.leaving());
        long remaining =
                voters.stream().filter(voter -> !members.contains(voter)).count();
        for (Report voter : staying) {
            // A member of another build has the latest state only while no leader takes commands.
            boolean keepsUp = takesStateAlong
                    ? voter.sealedMark() == lastSeal.mark()
                    : leads() || voter.waitsFor() != null || voter.build() == deciding();
            // A member that could not read its snapshot does not know which builds were replaced.
            boolean needsQuorum = isStopped() ? voter.build() != deciding() : replaced.contains(voter.build());
            boolean mayLead = !needsQuorum || 2L * count(staying, other -> other.build() == voter.build()) > remaining;
            if (voter.standing() == CONFIRMED && keepsUp && mayLead) {
                return true;
            }
        }
        return false;
    }

    /** Whether a member that has started and caught up may report that it is ready. An orchestrator then stops the next member, so the member that completes the quorum of a new build waits until that build can continue. */
    public boolean isReady() {
        List<Report> current = currentVoters();
        // After an unfinished command, nothing continues until the orchestrator has replaced every voter.
        if (mayTakeCommandsWith(build) || claim() == Claim.UNFINISHED) {
            return true;
        }
        if (buildOfQuorum(current) != build) {
            return knowsAllVoters(current);
        }
        return canContinueWithout(current.stream()
                .filter(voter -> voter.build() != build)
                .map(Report::member)
                .toList());
    }

    /** Whether an operator may transfer the leadership to that member. Any other member would hand it back at once. */
    public boolean mayTransferTo(String member) {
        Report voter = find(currentVoters(), each -> each.member().equals(member));
        Digest vote = ballot().voteOf(member);
        boolean differs =
                vote != null && captured != null && !beforeLoss(captured).matches(vote);
        // The first command of a cluster may be on its way, and then the build that has taken it decides.
        return voter != null
                && decides(voter)
                && (lastCommand > 0 || voter.build() == build)
                && !voter.leaving()
                && !differs;
    }

    /** Whether this follower would take commands after an election, without any help from its present leader. */
    public boolean maySucceedLeader() {
        boolean maySwitch = standing == CONFIRMED && buildOfQuorum(currentVoters()) == build;
        return !leaving && (mayTransferTo(self) || maySwitch || mayContinueHeldState());
    }

    /** Whether that note, an earlier one or the leader's vote shows a difference that no seal has settled yet. */
    public boolean differsFromLeader(Note answered) {
        return disputed || lastOtherAnswer > lastSeal.mark() || hasOtherOutcomes(answered);
    }

    /** Whether the shell may append a command now. */
    public boolean mayTakeCommands() {
        return leads() && (wait == Wait.NOTHING || wait == Wait.VOTES);
    }

    /** What the cluster waits for, as far as this member knows. */
    public Wait waitsFor() {
        if (leads()) {
            return wait;
        }
        Wait reported = leader != null && leader.term() >= term ? leader.waitsFor() : null;
        return reported != null ? reported : Wait.LEADER;
    }

    /** Whether this member has given up on getting the state soon. It cannot answer queries, so it is not ready. */
    public boolean cannotCopy() {
        return copies.hasGivenUp();
    }

    /** Whether the leader waits for this member to keep a sealed state, so that a copy is urgent. */
    public boolean isRehearsing() {
        return leader != null && leader.preparation().rehearsal() > kept;
    }

    /** Whether the leader holds its answers, and therefore seals after every batch of commands. */
    public boolean isHolding() {
        return heldAfter != NEVER;
    }

    public Standing standing() {
        return standing;
    }

    /** The last command that this member has applied or passed over. */
    public long lastCommand() {
        return lastCommand;
    }

    /** The last seal that this member has read. */
    public Seal lastSeal() {
        return lastSeal;
    }

    /** The build that decides the next command. With {@link #NONE}, as in a new cluster, that is the build of whoever leads. */
    public long deciding() {
        return lastSeal.build();
    }

    /** What the shell announces to the peers, whenever it has changed. */
    public Report report() {
        return new Report(
                self,
                build,
                standing,
                index,
                term,
                lastSeal.mark(),
                stored,
                loss == null,
                prepared,
                captured == null ? null : new Vote(openMark, beforeLoss(captured)),
                wantsSeal(),
                claim(),
                leaving,
                leads() ? wait : null,
                new Preparation(true, replays(), kept, leads() ? switches.rehearsal() : 0),
                promise());
    }

    // Following the log (rule 1)

    /** What the shell does with the next committed entry. */
    public Next next() {
        if (isStopped()) {
            return Next.PASS_OVER;
        }
        if (earlySeal != null || mustStore) {
            return Next.WAIT;
        }
        // A seal confirms the state at its mark. Under load, a member that went on would have left that state when the
        // seal arrives.
        boolean needsThisSeal = openMark == index && openMark != overdueMark && needsSealedState();
        // Each command adds to the changes in memory, which only a snapshot releases. So no timeout ends this pause.
        // A leader must go on, because it writes the seal only when it has caught up.
        boolean needsAnySeal = cannotStore() && !leads();
        boolean pauses = openMark != 0 && openMark != cancelledMark && (needsThisSeal || needsAnySeal);
        return pauses ? Next.LOOK_AHEAD : Next.APPLY;
    }

    private void apply(Event.Applied applied) {
        require(!isStopped() && earlySeal == null && !mustStore, "the shell applies an entry only if next() allows it");
        Entry entry = applied.entry();
        outcomes = applied.outcomes() + applied.details();
        if (entry.content() instanceof Command command) {
            unchecked.add(new Note(entry.index(), applied.outcomes()));
            lastAnswered = applied.recorded() ? entry.index() : lastAnswered;
            lastErratic = applied.erratic() ? entry.index() : lastErratic;
            if (command.build() == NONE) {
                // Without notes there is no evidence. The members then vote on their digests, as in earlier releases.
                standing = CONFIRMED;
                loss = null;
            } else if (command.build() != build) {
                standing = UNCONFIRMED;
                lastDoubt = entry.index();
                lastUnrecorded = applied.recorded() ? lastUnrecorded : entry.index();
            }
        }
        if (standing == CONFIRMED) {
            confirmedThrough = entry.index();
        }
        if (entry.note() != null) {
            check(entry.note());
        }
        read(entry);
    }

    private void check(Note note) {
        if (note.command() >= unfinished) {
            unfinished = 0;
        }
        if (!matches(note)) {
            contradict(note);
        }
    }

    /** Learns what an entry says about the cluster. A member does this even if it has no usable state. */
    private void read(Entry entry) {
        require(entry.index() > index, "entries arrive in order");
        index = entry.index();
        if (entry.term() != term) {
            term = entry.term();
            closeMark();
        }
        if (index > reached) {
            reached = index;
            appending &= !(term == ledTerm && (entry.content() instanceof Mark || entry.content() instanceof Seal));
        }
        if (entry.content() instanceof Command command) {
            lastCommand = index;
            if (command.build() != deciding()) {
                // This is the first command of a cluster, or a leader of an earlier release has taken it.
                replaced = List.of();
                lastSeal = new Seal(lastSeal.mark(), lastSeal.digest(), command.build());
            }
        } else if (entry.content() instanceof Mark mark) {
            open(mark);
        } else if (entry.content() instanceof Seal seal && seal.mark() == openMark) {
            receive(seal);
        }
    }

    private boolean matches(Note note) {
        while (!unchecked.isEmpty() && unchecked.element().command() <= note.command()) {
            Note own = unchecked.remove();
            if (own.command() == note.command()) {
                return own.outcomes() == note.outcomes();
            }
        }
        // An earlier note or a seal has covered that command.
        return true;
    }

    private void open(Mark mark) {
        closeMark();
        openMark = index;
        markHolds = mark.hold();
        if (markHolds) {
            // The hold begins here and not at the seal, because commands between the two would otherwise be answered
            // without a seal.
            heldAfter = Math.min(heldAfter, index);
        }
        if (!isStopped()) {
            actions.add(new Action.Capture(index));
        }
    }

    private void closeMark() {
        openMark = 0;
        captured = null;
        earlySeal = null;
    }

    private void foresee(Entry entry) {
        require(next() == Next.LOOK_AHEAD, "the shell looks ahead only if next() says so");
        if (entry.term() != term || entry.content() instanceof Mark) {
            cancelledMark = openMark;
        } else if (entry.content() instanceof Seal seal && seal.mark() == openMark) {
            receive(seal);
        }
    }

    private void capture(Event.Captured digest) {
        if (digest.mark() == openMark && !isStopped()) {
            captured = digest.digest();
            if (earlySeal != null) {
                receive(earlySeal);
            }
        }
    }

    private void receive(Seal seal) {
        Digest own = captured;
        if (own == null && !isStopped()) {
            earlySeal = seal;
            return;
        }
        // The first command of a cluster can overtake a seal that names no build yet.
        long successor = seal.build() == NONE ? deciding() : seal.build();
        if (successor != deciding() && deciding() != NONE) {
            replaceBuild(successor);
            switches = new SwitchAttempts(electionTimeout);
            owesSnapshot = successor == build && stored < lastCommand;
            switchedAt = now;
        }
        lastSeal = new Seal(seal.mark(), seal.digest(), successor);
        heldAfter = markHolds ? seal.mark() : NEVER;
        disputed = false;
        copies.sealed();
        closeMark();
        if (own != null && !isStopped()) {
            compare(own, seal);
        }
    }

    private void replaceBuild(long successor) {
        List<Long> builds = new ArrayList<>(replaced);
        builds.remove(Long.valueOf(successor));
        builds.add(deciding());
        replaced = List.copyOf(builds.subList(Math.max(0, builds.size() - MAX_REPLACED), builds.size()));
    }

    /** A matching seal confirms the state as it was at the mark. The member may have run doubtful commands since then. */
    private void compare(Digest own, Seal seal) {
        boolean endsTrust = trustedThrough != 0 && seal.mark() > trustedThrough;
        boolean takesOver = standing == UNCONFIRMED && term == ledTerm;
        if (loss != null && loss.index() < seal.mark() && own.matches(seal.digest())) {
            // The state that counts lacks the same data, as after a switch to the build that dropped it.
            loss = null;
        }
        if (!beforeLoss(own).matches(seal.digest())) {
            contradict(seal.mark());
        } else if (loss == null || loss.build() == build) {
            unchecked.removeIf(note -> note.command() < seal.mark());

            standing = Math.min(lastDoubt, lastCommand) < seal.mark() ? CONFIRMED : UNCONFIRMED;
            confirmedThrough = standing == CONFIRMED ? index : Math.max(confirmedThrough, seal.mark());
            if (trustedThrough == 0 && beforeLoss(own).prefersCopyOf(seal.digest()) && hasLastingSource()) {
                setAside();
                return;
            }
            prepared = true;
            kept = stored >= 0 ? seal.mark() : kept;
            // After a restart, nobody would vouch for the replay that has led to this state.
            if ((endsTrust || takesOver) && standing == CONFIRMED && isSealed()) {
                mustStore = true;
                snapshotDue = true;
            }
        }
        if (endsTrust) {
            trustedThrough = 0;
        }
    }

    /** A state that this build has only loaded stands for the complete state from which it was loaded. */
    private Digest beforeLoss(Digest digest) {
        return loss != null && loss.build() == build && loss.after().matches(digest) ? loss.before() : digest;
    }

    /** The leader's vote shows a difference long before the seal does, if the seal waits for a voter that is down. */
    private void compareWithLeader() {
        // A member that must store has sealed state. If its gate closed, it could neither store nor reach the next
        // seal.
        if (captured != null && !mustStore && !leads() && leader != null && leader.build() == build) {
            Vote vote = leader.vote();
            disputed |= vote != null
                    && vote.mark() == openMark
                    && !beforeLoss(captured).matches(vote.digest());
        }
    }

    // Letting the state out (rule 2)

    /** Everything that reads the state leaves here, behind the gate. */
    private void serveWhatWaits() {
        if (isStopped()) {
            copyRequests.keySet().forEach(peer -> actions.add(new Action.RefuseCopy(peer)));
            copyRequests.clear();
        }
        if (standing == CONFIRMED && stored < lastCommand && !storing && isSnapshotNeededForSwitch()) {
            snapshotDue = true;
        }
        if (owesSnapshot && isCurrent() && now - switchedAt >= TIMEOUTS_BEFORE_OWED_SNAPSHOT * electionTimeout) {
            owesSnapshot = false;
            snapshotDue |= standing == CONFIRMED && !storing;
        }
        if (readerWaits && mayServeReaders()) {
            readerWaits = false;
            actions.add(new Action.ServeReaders());
        }
        if (!mayStore()) {
            return;
        }
        if (snapshotDue && !storing) {
            snapshotDue = false;
            storing = true;
            actions.add(new Action.Store(summary()));
        }
        if (!copyRequests.isEmpty() && isSealed()) {
            for (String peer : List.copyOf(copyRequests.keySet())) {
                if (copyRequests.getOrDefault(peer, NEVER) <= index) {
                    copyRequests.remove(peer);
                    actions.add(new Action.SendCopy(peer, summary()));
                }
            }
        }
    }

    /** A switch needs a quorum with the state on its disks. For a member of the next build, its replay is enough. */
    private boolean isSnapshotNeededForSwitch() {
        // The leader of the old build counts only the voters of the next one, and its snapshot would lengthen the
        // pause.
        if (waitsFor() != Wait.SWITCH || (leads() && decides())) {
            return false;
        }
        boolean accepted = leads() || (leader != null && leader.preparation().rehearses());
        return !(accepted && replays() && buildOfQuorum(currentVoters()) == build);
    }

    private boolean replays() {
        return standing == CONFIRMED && stored >= 0;
    }

    /** Whether a seal covers the last command, and no further comparison has begun. */
    public boolean isCompared() {
        return isSealed() && openMark == 0 && !appending;
    }

    private boolean isSealed() {
        return lastCommand < lastSeal.mark();
    }

    /** Whether something waits that only the seal of the current state can let out. */
    private boolean needsSealedState() {
        return (readerWaits && !mayServeReaders()) || cannotStore() || (!copyRequests.isEmpty() && !isSealed());
    }

    private boolean cannotStore() {
        return snapshotDue && !mayExposeState();
    }

    private boolean wantsSeal() {
        if (isStopped()) {
            return copies.wantsSeal();
        }
        boolean urgent = !prepared || waitsFor() == Wait.SWITCH || lastContradiction > lastSeal.mark();
        boolean bound = standing == CONFIRMED && !promises.mayHaveForgotten() && withholds() && isCurrent();
        return needsSealedState() || bound || (standing == UNCONFIRMED && urgent);
    }

    /** What a snapshot or a copy of the current state carries. */
    public Summary summary() {
        return new Summary(
                index,
                term,
                lastCommand,
                lastSeal,
                replaced,
                openMark,
                markHolds,
                heldAfter,
                captured,
                List.copyOf(unchecked),
                loss);
    }

    // Replacing the state (rule 3)

    private boolean isStopped() {
        return standing == COPYING || standing == FORWARDING;
    }

    /** A result can differ while the state does not, as with a clock reading. So a note only casts doubt, and the next seal decides. */
    private void contradict(Note note) {
        standing = UNCONFIRMED;
        confirmedThrough = Math.min(confirmedThrough, Math.min(lastSeal.mark(), note.command() - 1));
        lastDoubt = Math.max(lastDoubt, note.command());
        lastContradiction = note.command();
        prepared = hasCopied;
    }

    /** The log shows that this state is wrong. Only an operator's trust lets the member keep it. */
    private void contradict(long entry) {
        if (entry <= trustedThrough) {
            doubtAll(entry);
        } else {
            stop(COPYING);
        }
    }

    private void doubtAll(long entry) {
        standing = UNCONFIRMED;
        confirmedThrough = -1;
        lastDoubt = Math.max(lastDoubt, entry);
    }

    private void stop(Standing reason) {
        standing = reason;
        aside = null;
        prepared = hasCopied;
        confirmedThrough = -1;
        captured = null;
        mustStore = false;
        unchecked.clear();
    }

    /** Whether a voter takes commands, or could. Any other voter may still lose its confirmation, and a learner cannot seal for a copy. */
    private boolean hasLastingSource() {
        return find(confirmedVoters(), voter -> voter.build() == deciding() || voter.waitsFor() == Wait.NOTHING)
                != null;
    }

    private List<Report> confirmedVoters() {
        return sources().stream().filter(peer -> voters.contains(peer.member())).toList();
    }

    private void setAside() {
        SetAside usable = new SetAside(summary(), standing, confirmedThrough);
        stop(COPYING);
        aside = usable;
    }

    /** Whether this member copies although its state has matched the last seal that it compared. */
    public boolean hasSetAside() {
        return aside != null;
    }

    /** Whether the shell must send {@link Event.Resumed}, because no voter is left that could send the copy. */
    public boolean mayResume() {
        return aside != null && !awaitsCopy && confirmedVoters().isEmpty();
    }

    private void resume() {
        require(mayResume(), "the shell resumes only if the rules allow it");
        SetAside usable = Objects.requireNonNull(aside);
        returnTo(usable.summary);
        standing = usable.standing;
        confirmedThrough = usable.confirmedThrough;
    }

    private List<Report> sources() {
        return reports.values().stream()
                .filter(peer -> peer.standing() == CONFIRMED && isUsableBy(build, peer))
                .toList();
    }

    private void requestCopy() {
        if (standing != COPYING || awaitsCopy || !copies.mayAsk()) {
            return;
        }
        List<Report> sources = sources();
        if (!sources.isEmpty() && !mayResume()) {
            awaitsCopy = true;
            actions.add(new Action.RequestCopy(copies.choose(sources, bestSourceFirst()), index));
        }
    }

    /** A copy stalls the commands of its source, so a follower is preferred while the leader takes commands. */
    private Comparator<Report> bestSourceFirst() {
        boolean serves = waitsFor() == Wait.NOTHING;
        return Comparator.comparing((Report peer) -> stalled.contains(peer.member()))
                .thenComparing(peer -> peer.build() != deciding())
                .thenComparing(this::isFollowerNotWorthWaitingFor)
                .thenComparing(peer -> (peer.waitsFor() != null) == serves);
    }

    /**
     * After a switch, the followers of the new build have just started, and can be seconds behind. The copy of a small state stalls the
     * leader for much less.
     */
    private boolean isFollowerNotWorthWaitingFor(Report peer) {
        boolean mayBeBehind = peer.waitsFor() == null && peer.sealedMark() < lastSeal.mark();
        return mayBeBehind && canHold && replaced.contains(build);
    }

    private static boolean isUsableBy(long build, Report peer) {
        return peer.complete() || peer.build() == build;
    }

    private void load(Event.Loaded event) {
        Summary summary = event.summary();
        restore(summary);
        Digest loaded = event.loaded();
        if (loaded == null) {
            hasCopied = false;
            // An earlier run may have shown this snapshot.
            promises.show(index);
            stop(FORWARDING);
            return;
        }
        if (event.copy() && !beforeLoss(event.written()).matches(lastSeal.digest())) {
            // The source has changed since the seal, or another build has dropped data from it.
            copies.wasWrong(now);
            stop(COPYING);
            return;
        }
        copies.succeeded();
        promises.show(lastCommand);
        boolean convertedBack = loss != null && loss.build() != build && loaded.matches(loss.before());
        if (convertedBack) {
            // Another build has only converted the state, and this build has converted it back.
            loss = null;
            captured = captured == null ? null : loaded;
        }
        boolean lostByOtherBuild = loss != null && loss.build() != build;
        if (!convertedBack && !loaded.matches(event.written())) {
            loss = new Loss(build, index, event.written(), loaded);
            if (lostByOtherBuild) {
                // No seal can tell whether both losses together have left the state that counts.
                contradict(index);
                return;
            }
        }
        if (reloading) {
            doubtLoaded();
            if (openMark != 0 && captured == null) {
                // The seal of that mark would wait for a digest forever.
                actions.add(new Action.Capture(openMark));
            }
        } else if (lostByOtherBuild) {
            // If the log goes on with a switch to that build, its seal confirms this state.
            standing = UNCONFIRMED;
            confirmedThrough = -1;
        } else if (event.copy()) {
            hasCopied = true;
            prepared = true;
            stored = -1;
            mustStore = true;
            snapshotDue = true;
        } else {
            kept = lastSeal.mark();
        }
    }

    private void doubtLoaded() {
        if (!isStopped()) {
            doubtAll(index);
            stored = -1;
        }
    }

    /** Continues the log from the place that the summary describes. */
    private void returnTo(Summary summary) {
        aside = null;
        index = summary.index();
        term = summary.term();
        lastCommand = summary.lastCommand();
        lastSeal = summary.lastSeal();
        replaced = summary.replaced();
        openMark = summary.openMark();
        markHolds = summary.markHolds();
        heldAfter = summary.heldAfter();
        captured = summary.captured();
        unchecked.clear();
        unchecked.addAll(summary.unchecked());
        loss = summary.loss();
    }

    private void restore(Summary summary) {
        returnTo(summary);

        // Only confirmed state passes the gate, so whatever can be loaded was confirmed.
        standing = CONFIRMED;
        confirmedThrough = index;
        reached = Math.max(reached, index);
        stored = lastCommand;
        lastDoubt = 0;
        lastContradiction = 0;
        lastErratic = 0;
        lastOtherAnswer = 0;
        cancelledMark = 0;
        overdueMark = 0;
        earlySeal = null;
        disputed = false;
        lastAnswered = 0;
        owesSnapshot = false;
        lastUnrecorded = 0;
        unfinished = 0;
        storing = false;
        mustStore = false;
        awaitsCopy = false;
    }

    // Hearing from the others

    private void hear(Report report) {
        reports.put(report.member(), report);
        silent.remove(report.member());
        if (report.waitsFor() != null && (leader == null || report.term() >= leader.term())) {
            leader = report;
        } else if (leader != null && leader.member().equals(report.member())) {
            leader = null;
        }
    }

    private void forget(String peer) {
        reports.remove(peer);
        copyRequests.remove(peer);
        silent.add(peer);
        if (leader != null && leader.member().equals(peer)) {
            leader = null;
        }
    }

    /**
     * The reports of the voters that have reached the current term, including this member's own. An older report may come from before a
     * restart with another build, and it says nothing about the commands that the last leader left behind.
     */
    private List<Report> currentVoters() {
        List<Report> current = new ArrayList<>();
        for (String voter : voters) {
            Report report = voter.equals(self) ? report() : reports.get(voter);
            if (report != null && report.term() >= term) {
                current.add(report);
            }
        }
        return current;
    }

    /** Whether every voter has either reported in this term or is unreachable. */
    private boolean knowsAllVoters(List<Report> current) {
        return current.size() + voters.stream().filter(silent::contains).count() == voters.size();
    }

    /** Whether this member has read all that its leader had read at its last report. */
    private boolean isCurrent() {
        return leads() ? hasCaughtUp() : leader != null && leader.term() == term && leader.index() <= index;
    }

    private int quorum() {
        return voters.size() / 2 + 1;
    }

    private long buildOfQuorum(List<Report> current) {
        Report member = find(current, one -> count(current, other -> other.build() == one.build()) >= quorum());
        return member == null ? NONE : member.build();
    }

    // Leading (rule 4)

    private boolean leads() {
        return ledTerm != 0;
    }

    private boolean hasCaughtUp() {
        return term == ledTerm && index == reached;
    }

    private boolean decides() {
        return standing == CONFIRMED && loss == null && mayTakeCommandsWith(build);
    }

    private boolean mayTakeCommandsWith(long candidate) {
        return candidate == deciding() || deciding() == NONE;
    }

    private boolean decides(Report voter) {
        return voter.standing() == CONFIRMED && voter.complete() && mayTakeCommandsWith(voter.build());
    }

    /** Whether this leader has paused commands and has sealed all that it took. */
    private boolean isSettled() {
        return quiet && !appending && openMark == 0;
    }

    private void beginTerm(long newTerm) {
        ledTerm = newTerm;
        lastLedTerm = newTerm;
        wait = Wait.LEADER;
        silent.clear();
        disputed = false;
        appending = false;
        quiet = false;
        recounting = false;
        handingOver = false;
        postponed = false;
        electedWhileLeaving = leaving;
        switches.cancel();
    }

    /** The note for the next entry that this leader appends. It covers the outcomes that callers may have seen, and no others. */
    public @Nullable Note note() {
        if (leads() && hasCaughtUp() && standing == CONFIRMED) {
            for (Iterator<Note> latest = unchecked.descendingIterator(); latest.hasNext(); ) {
                Note note = latest.next();
                if (mayExpose(note.command())) {
                    return note;
                }
            }
        }
        return null;
    }

    private void lead() {
        if (!hasCaughtUp()) {
            wait = Wait.LEADER;
        } else if (handingOver) {
            wait = Wait.HAND_OVER;
        } else if (standing != CONFIRMED) {
            wait = leadUnconfirmed();
        } else if (!decides()) {
            wait = leadWithOtherBuild();
        } else {
            wait = leadWithDecidingBuild();
        }
        if (mayTakeCommands()) {
            quiet = false;
            electedWhileLeaving = false;
            switches.serves(now);
        }
    }

    /** The ordinary leader. It takes commands unless it has a reason to pause, and it seals what it took before a pause. */
    private Wait leadWithDecidingBuild() {
        boolean mixed = hearsOtherBuild();
        Wait pause = Wait.NOTHING;
        if (mustStore) {
            pause = Wait.SNAPSHOT;
        } else if (leaving) {
            pause = depart();
        } else if (recounting) {
            pause = Wait.SEAL;
        } else if (mixed) {
            pause = prepareSwitch();
        } else {
            switches.cancel();
        }
        if (handingOver) {
            return Wait.HAND_OVER;
        }
        boolean hold = mixed && canHold && isAlone();
        boolean holdChanges = hold != (heldAfter != NEVER);
        boolean settles = pause != Wait.NOTHING && !mustStore && !quiet;
        boolean rehearses = switches.rehearsal() > lastSeal.mark();
        boolean needsSeal = holdChanges || lastCommand > heldAfter || settles || rehearses;
        Wait vote = seal(needsSeal ? Purpose.NOW : Purpose.ON_REQUEST, hold);
        return pause == Wait.NOTHING ? vote : pause;
    }

    private Wait depart() {
        Report successor = electedWhileLeaving ? find(successors(), voter -> mayTransferTo(voter.member())) : null;
        return successor == null ? Wait.DEPARTURE : handOver(successor);
    }

    /** The current voters, in the order in which this leader offers them the leadership. */
    private List<Report> successors() {
        List<Report> current = currentVoters();
        current.sort(failedSuccessors.order());
        return current;
    }

    private Wait handOver(Report successor) {
        long recently = now - electionTimeout / HAND_OVERS_PER_TIMEOUT;
        if (!appending && !failedSuccessors.hasFailedSince(successor.member(), recently)) {
            handingOver = true;
            actions.add(new Action.HandOver(successor.member()));
        }
        return Wait.HAND_OVER;
    }

    // The passing of time

    private void passTime(long time) {
        now = time;
        copies.passTime(now);
        failedSuccessors.forgetOld(now);
        Timeouts.Due due = timeouts.at(now, awaited(), hearsOtherBuild());
        if (due == Timeouts.Due.TIMEOUT) {
            giveUp();
        } else if (due == Timeouts.Due.RETRY) {
            tryAgain();
        }
    }

    /** The mark at which this member pauses, or why it refuses commands; null if it does neither. */
    private @Nullable Object awaited() {
        if (next() == Next.LOOK_AHEAD) {
            return index;
        }
        return leads() && !mayTakeCommands() ? wait : null;
    }

    private void tryAgain() {
        postponed = false;
        // A promise that could not be written is tried again.
        if (promises.isUnwritten()) {
            actions.add(new Action.Withhold(promises.withheld()));
        }
        standing = standing == FORWARDING ? COPYING : standing;
    }

    /** A timeout ends a pause, but it never decides whose state counts. */
    private void giveUp() {
        overdueMark = openMark;
        // A snapshot that hangs must not stop the cluster for longer than one that fails.
        if (leads() && storing) {
            mustStore = false;
        }
        postponed |= wait == Wait.SWITCH || wait == Wait.SEAL || wait == Wait.REPORTS;
        handingOver = false;
        recounting = false;
    }

    // Switching to another build (rule 5)

    private boolean hearsOtherBuild() {
        for (Report peer : reports.values()) {
            if (peer.build() != build && voters.contains(peer.member())) {
                return true;
            }
        }
        return false;
    }

    /**
     * The deciding build pauses commands once a quorum has shown in a rehearsal that it can continue with another build. It hands over
     * once that quorum has the state.
     */
    private Wait prepareSwitch() {
        List<Report> current = successors();
        long next = buildOfQuorum(current);
        Predicate<Report> willing = voter -> voter.build() == next && !voter.leaving();
        Predicate<Report> fit = voter -> voter.prepared() || voter.standing() == CONFIRMED;
        if (next == build || count(current, willing.and(fit)) < quorum()) {
            switches.cancel();
            return Wait.NOTHING;
        }
        long rehearsal = switches.rehearsal();
        if (rehearsal != 0
                && count(current, willing.and(voter -> voter.preparation().kept() >= rehearsal)) >= quorum()) {
            switches.rehearsed(
                    now, count(current, willing.and(voter -> voter.preparation().rehearses())) >= quorum());
        }
        if (!switches.pauses(now)) {
            switches.rehearseIfDue(index, now);
            return Wait.NOTHING;
        }
        Predicate<Report> able =
                willing.and(voter -> hasOnDisk(voter, next)).and(voter -> voter.sealedMark() == lastSeal.mark());
        // A process that has only just started runs commands slowly.
        List<String> bySeniority = List.copyOf(reports.keySet());
        current.sort(failedSuccessors.order().thenComparingInt(voter -> bySeniority.indexOf(voter.member())));
        Report successor = find(current, able);
        return successor != null && isSettled() && count(current, able) >= quorum() ? handOver(successor) : Wait.SWITCH;
    }

    /** Whether that build finds the current state on the voter's disk, in a snapshot or by a replay that it has already made. */
    private boolean hasOnDisk(Report voter, long next) {
        boolean replayed = voter.preparation().replays() && voter.build() == next && voter.index() >= lastCommand;
        return voter.standing() == CONFIRMED && (voter.stored() >= lastCommand || replayed);
    }

    /** A confirmed leader whose build does not decide takes no commands. It switches if it may, and otherwise hands over. */
    private Wait leadWithOtherBuild() {
        List<Report> current = successors();
        Report decider = find(current, voter -> decides(voter) && !voter.leaving());
        if (mayDecide(build, current) && !(postponed && decider != null)) {
            boolean safe = deciding() == NONE
                    || count(current, voter -> hasOnDisk(voter, build) && isUsableBy(build, voter)) >= quorum();
            seal(safe ? Purpose.SWITCH : Purpose.ON_REQUEST, false);
            // Followers write a snapshot when they hear of a wait for the switch, which is of no use once it is safe.
            return safe ? Wait.SEAL : Wait.SWITCH;
        }
        // This member may have been elected for a switch, and may only lack the reports that allow it.
        boolean informed = postponed || knowsAllVoters(current);
        Report successor = decider != null
                ? decider
                : find(
                        current,
                        voter ->
                                voter.standing() == CONFIRMED && !voter.leaving() && mayDecide(voter.build(), current));
        if (informed && successor != null) {
            return handOver(successor);
        }
        // The voters that could decide need a seal to copy this state.
        seal(Purpose.ON_REQUEST, false);
        return informed ? stranded(current) : Wait.REPORTS;
    }

    /** Whether the builds that the voters run allow that one to decide. No timeout makes this true. */
    private boolean mayDecide(long candidate, List<Report> current) {
        if (mayTakeCommandsWith(candidate)) {
            return true;
        }
        long ofQuorum = buildOfQuorum(current);
        if (ofQuorum != NONE) {
            return candidate == ofQuorum;
        }
        return current.size() >= quorum()
                && knowsAllVoters(current)
                && find(current, voter -> voter.build() == deciding()) == null
                && !replaced.contains(candidate);
    }

    // Marking, voting and sealing (rule 6)

    /** What the next seal of this leader is for. */
    private enum Purpose {
        /** The leader needs none, but it seals for a member that asks, and for a routine comparison. */
        ON_REQUEST,
        /** The leader needs a seal of its current state. */
        NOW,
        /** The seal makes this member's build decide, with the state that this member has. */
        SWITCH
    }

    /** Takes the next step from a mark to its seal. Returns what the vote waits for. */
    private Wait seal(Purpose purpose, boolean hold) {
        if (appending) {
            return Wait.NOTHING;
        }
        if (openMark == 0 && (purpose != Purpose.ON_REQUEST || comparisonDue || anyoneWantsSeal())) {
            appendMark(hold);
        }
        return captured == null ? Wait.NOTHING : countVotes(captured, purpose, hold);
    }

    /** The leader seals unless the voters against it, together with those that have not voted yet, could be a quorum. */
    private Wait countVotes(Digest digest, Purpose purpose, boolean hold) {
        if (loss != null && loss.index() >= openMark) {
            // This digest came with a copy, and describes the state before this build dropped data from it.
            appendMark(hold);
            return Wait.NOTHING;
        }
        if (standing == CONFIRMED && loss != null && !loss.after().matches(digest)) {
            // This state has changed since it was loaded, so it no longer stands for the complete state.
            return resign();
        }
        int against = ballot().largestOpposition(beforeLoss(digest));
        if (against + missingVotes() < quorum()) {
            appendSeal(digest, purpose);
            return Wait.NOTHING;
        }
        if (against < quorum()) {
            return against == 0 ? Wait.NOTHING : Wait.VOTES;
        }
        if (quiet && note() == null) {
            return resign();
        }
        // Callers may have seen outcomes that the voters have not checked yet. The next mark carries them,
        // and a voter that contradicts them loses its vote.
        recounting = true;
        appendMark(hold);
        return Wait.SEAL;
    }

    /** This leader has learned that its own state is wrong. */
    private Wait resign() {
        recounting = false;
        stop(COPYING);
        return leadUnconfirmed();
    }

    private void appendSeal(Digest digest, Purpose purpose) {
        recounting = false;
        Claim claim = claim();
        if (standing == UNCONFIRMED && claim != Claim.HELD) {
            actions.add(new Action.Warn(claim, claim == Claim.TRUSTED ? 0 : lastSeal.mark()));
        }
        // Only a switch drops data for all members.
        append(
                purpose == Purpose.SWITCH
                        ? new Seal(openMark, digest, build)
                        : new Seal(openMark, beforeLoss(digest), deciding()));
    }

    private boolean anyoneWantsSeal() {
        for (Report peer : reports.values()) {
            // A peer that has loaded the snapshot of an earlier release does not know the last seal.
            if (peer.wantsSeal() && (peer.sealedMark() == lastSeal.mark() || peer.index() >= index)) {
                return true;
            }
        }
        return wantsSeal();
    }

    private void appendMark(boolean hold) {
        comparisonDue = false;
        quiet = true;
        append(new Mark(hold));
    }

    private void append(Entry.Content content) {
        appending = true;
        actions.add(new Action.Append(content));
    }

    private Ballot ballot() {
        return new Ballot(openMark, build, voters, reports);
    }

    private int missingVotes() {
        return ballot().missing(voter -> !voter.equals(self) && !isExcused(voter));
    }

    /** After an erratic command, a voter that is down or stalled would compute yet another state, so the leader does not wait for it. */
    private boolean isExcused(String voter) {
        return lastErratic > lastSeal.mark() && (silent.contains(voter) || stalled.contains(voter));
    }

    // Holding answers (rule 7)

    /** Whether the loss of this leader could leave a quorum in which nobody runs the deciding build. */
    private boolean isAlone() {
        int same = 0;
        for (String voter : voters) {
            Report report = reports.get(voter);
            if (voter.equals(self) || (report != null && report.build() == build && !report.leaving())) {
                same++;
            }
        }
        return same < quorum();
    }

    // Continuing without a confirmed voter (rules 8 to 10)

    /** Why this state may count although no seal has confirmed it. */
    private Claim claim() {
        if (standing != UNCONFIRMED) {
            return Claim.NONE;
        }
        if (confirmedThrough >= heldAfter) {
            return Claim.HELD;
        }
        if (trustedThrough != 0 && trustedThrough >= lastCommand) {
            return Claim.TRUSTED;
        }
        if (unfinished > lastSeal.mark() && contradictsNothing()) {
            return Claim.UNFINISHED;
        }
        boolean answeredLastCommand = lastAnswered != 0 && lastAnswered == lastCommand;
        return answeredLastCommand && contradictsNothing() ? Claim.ANSWERED : Claim.NONE;
    }

    /** Whether this member could take over from a leader that holds its answers, without hearing from that leader again. */
    private boolean mayContinueHeldState() {
        return claim() == Claim.HELD && buildOfQuorum(currentVoters()) == build;
    }

    private boolean contradictsNothing() {
        // An only voter has nobody to copy from. If its replay record is complete, it goes by that, which tolerates
        // results that vary.
        boolean goesByRecord = voters.size() == 1 && lastUnrecorded <= lastSeal.mark();
        boolean matchesNotes = lastContradiction <= lastSeal.mark() || goesByRecord;
        return confirmedThrough >= lastSeal.mark() && matchesNotes;
    }

    private boolean withholds() {
        return promises.limit(lastSeal.mark()) != NEVER;
    }

    /** A member makes its promise when no voter can continue otherwise. A seal ends it, whichever build has written that seal. */
    private void updatePromise() {
        if (promises.mayHaveForgotten()
                && isCurrent()
                && (leads() || Objects.requireNonNull(leader).standing() == CONFIRMED)) {
            // A takeover that relied on a forgotten promise would be in the log by now. A replay has to reach it too.
            actions.add(promises.limitForgotten(lastSeal.mark()));
        }
        boolean stranded = waitsFor() == Wait.DECIDING_BUILD || waitsFor() == Wait.STATE;
        if (stranded && isCurrent() && !isSealed() && promises.withheld() < lastCommand) {
            actions.add(promises.withhold(lastCommand));
        }
    }

    private @Nullable MemberPromise promise() {
        if (!promises.covers(lastCommand) || isSealed()) {
            return null;
        }
        long exposed = promises.exposed(lastCommand);
        long repeated = contradictsNothing() ? Math.max(lastAnswered, confirmedThrough) : -1;
        return new MemberPromise(lastCommand, exposed, repeated, outcomes);
    }

    /** Whether every member, learners included, has promised that the voter's state changes nothing that it has shown. */
    private boolean keepsAllAnswers(Report voter) {
        MemberPromise own = voter.promise();
        if (own == null || own.command() != lastCommand) {
            return false;
        }
        return Stream.concat(voters.stream(), learners.stream()).allMatch(member -> {
            Report report = member.equals(self) ? report() : reports.get(member);
            MemberPromise promise = report == null ? null : report.promise();
            return promise != null && own.keepsAnswersOf(promise);
        });
    }

    /** A leader that is not confirmed looks for a voter that is. Only if there is none does a claim count. */
    private Wait leadUnconfirmed() {
        List<Report> current = currentVoters();
        // The best successor comes first.
        current.sort(failedSuccessors.order().thenComparing(Report::leaving).thenComparing(voter -> !decides(voter)));
        Report confirmed = find(current, voter -> voter.standing() == CONFIRMED);
        if (confirmed != null) {
            return handOver(confirmed);
        }
        // Nobody has seen a held answer, so a voter that runs but does not report, as a sick leader does, cannot
        // object.
        if (!knowsAllVoters(current) && !mayContinueHeldState()) {
            return Wait.REPORTS;
        }
        // Any other voter may have finished that command, and may have lost its record since.
        boolean noneFinished = count(current, voter -> voter.claim() == Claim.UNFINISHED) == voters.size();
        Predicate<Report> mayTakeOver = voter -> switch (voter.claim()) {
            case NONE -> keepsAllAnswers(voter) && mayDecide(voter.build(), current);
            case HELD, ANSWERED -> mayDecide(voter.build(), current);
            case UNFINISHED -> (noneFinished || keepsAllAnswers(voter)) && mayDecide(voter.build(), current);
            case TRUSTED -> true;
        };
        if (mayTakeOver.test(report())) {
            // The seal is a switch, because this build has computed the commands since the last seal.
            seal(Purpose.SWITCH, false);
            return Wait.SEAL;
        }
        Report heir = find(current, mayTakeOver);
        if (heir != null) {
            return handOver(heir);
        }
        return sealEqualStates(current) ? Wait.SEAL : stranded(current);
    }

    /**
     * A result that varies makes every member doubt its state. If all voters have the same state, there is nothing to choose. A quorum
     * is not enough, because the absent leader may have answered from another state. Returns whether the comparison is under way.
     */
    private boolean sealEqualStates(List<Report> current) {
        boolean doubtsOnlyNotes = standing == UNCONFIRMED && confirmedThrough >= 0 && loss == null;
        Predicate<Report> alike = voter -> voter.build() == deciding() && voter.standing() == UNCONFIRMED;
        if (!doubtsOnlyNotes || lastContradiction <= lastSeal.mark() || count(current, alike) < voters.size()) {
            return false;
        }
        if (!appending && openMark == 0) {
            appendMark(false);
        }
        Digest own = captured;
        if (appending || own == null || count(current, this::hasVoted) < voters.size()) {
            return true;
        }
        boolean equal = count(
                        current,
                        voter ->
                                own.matches(Objects.requireNonNull(voter.vote()).digest()))
                == voters.size();
        if (equal) {
            actions.add(new Action.WarnOfVariation(lastSeal.mark()));
            append(new Seal(openMark, own, build));
        }
        return equal;
    }

    private boolean hasVoted(Report voter) {
        return voter.vote() != null && voter.vote().mark() == openMark;
    }

    private Wait stranded(List<Report> current) {
        if (find(current, voter -> decides(voter) && voter.leaving()) != null) {
            return Wait.DEPARTURE;
        }
        return find(current, voter -> mayTakeCommandsWith(voter.build())) == null ? Wait.DECIDING_BUILD : Wait.STATE;
    }

    private void trust(long through) {
        trustedThrough = through;
        if (isStopped()) {
            // No copy is requested in between, because it would replace the state that the operator has chosen.
            awaitsCopy = true;
            reloading = true;
            actions.add(new Action.Reload());
        }
    }

    // Invariants

    private void checkInvariants() {
        require(
                lastCommand <= index && index <= reached && openMark <= index,
                "nothing is known beyond the last entry");
        require(
                standing != CONFIRMED || confirmedThrough == index,
                "a confirmed state is confirmed up to the last entry");
        require(standing == CONFIRMED || !mayExposeState(), "only a confirmed state passes the gate");
        require(!isStopped() || confirmedThrough < 0, "nothing passes the gate of a member without a usable state");
        require(
                standing != CONFIRMED || loss == null || loss.build() == build,
                "a loss is confirmed only for its build");
        require(openMark != 0 || (captured == null && earlySeal == null), "a digest belongs to the open mark");
        require(heldAfter >= lastSeal.mark(), "what is sealed is not held");
        require(!mustStore || storing || snapshotDue, "a member that waits for a snapshot has asked for one");
        require(!replaced.contains(deciding()), "the deciding build is not replaced");
        require(
                !mayTakeCommands() || (decides() && loss == null && hasCaughtUp()),
                "commands are taken only with the deciding build and its complete state");
    }

    private static void require(boolean condition, String invariant) {
        if (!condition) {
            throw new IllegalStateException("This invariant is broken: " + invariant + ".");
        }
    }

    private static @Nullable Report find(List<Report> candidates, Predicate<Report> condition) {
        for (Report candidate : candidates) {
            if (condition.test(candidate)) {
                return candidate;
            }
        }
        return null;
    }

    private static int count(List<Report> candidates, Predicate<Report> condition) {
        int count = 0;
        for (Report candidate : candidates) {
            count += condition.test(candidate) ? 1 : 0;
        }
        return count;
    }
}
