package io.raftify.replication.agreement.simulation;

import io.raftify.replication.agreement.Action;
import io.raftify.replication.agreement.Agreement;
import io.raftify.replication.agreement.Digest;
import io.raftify.replication.agreement.Entry;
import io.raftify.replication.agreement.Event;
import io.raftify.replication.agreement.Report;
import io.raftify.replication.agreement.Standing;
import io.raftify.replication.agreement.Summary;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The shell around one {@link Agreement}. It performs actions only when a step of the run says so, and decides nothing itself. */
final class Member {

    private static final List<String> NAMES = List.of("n0", "n1", "n2", "n3", "n4", "n5", "n6");

    /** How many of its earlier reports can still arrive. */
    static final int REPORTS_IN_FLIGHT = 3;

    /** In milliseconds, like all times. */
    static final int ELECTION_TIMEOUT = 1_000;

    /** A member has caught up once it has reached a read index within this time. */
    static final int CATCH_UP_TRY = 2_000;

    /** Longer than every timeout and every back-off. */
    static final int HOUR = 3_600_000;

    /** A snapshot or a copy. */
    record Image(Summary summary, State state, long variation) {

        static final Image EMPTY = new Image(Summary.INITIAL, State.INITIAL, 0);

        int index() {
            return (int) summary.index();
        }
    }

    /** An entry of the replay record. Only some have a digest. */
    private record Recorded(State state, boolean withDigest) {}

    /** An outcome that waits at the gate. */
    private record Answer(State state, boolean asLeader) {}

    /** A snapshot on its way to the disk, which the rules may have asked for. */
    private record Write(Image image, boolean asked, long doneAt) {}

    private final Cluster cluster;
    private final int number;

    // The disk.
    private Image snapshot = Image.EMPTY;
    private final TreeMap<Integer, Recorded> replayRecord = new TreeMap<>();
    /** The last command that the member may have shown without an entry in its replay record. */
    private long exposedWithoutRecord;

    private long promised;
    int logStart;
    int logEnd;

    // The process.
    private Build build;
    private int input;
    private @Nullable Agreement rules;
    private State state = State.INITIAL;
    private int starts;
    private long now;
    private Sickness sickness = Sickness.NONE;
    private int writeMillis;

    /** What results that vary have added to the running hash. A seal replaces it by the leader's. */
    private long variation;

    private long variationAtMark;
    private long details;
    int committed;
    private int delivered;
    private int foreseen;
    private long ledTerm;
    private final Deque<Answer> unanswered = new ArrayDeque<>();
    private int readIndex = -1;
    private boolean readerAnnounced;
    private int answeredQueries;
    private State lastAnswer = State.INITIAL;
    private boolean replayedDifferently;
    private boolean failsNextCommand;
    private boolean failsNextWrite;
    private boolean failed;
    private boolean unannouncedPromise;
    private boolean caughtUp;
    private boolean catchUpTimesOut;

    /** The read index of the current attempt to catch up, or -1. */
    private int catchUpIndex = -1;

    private long catchUpBegan;

    /** The last entry of the snapshot that this build could not read; 0 if it has read the last one. */
    private int unreadThrough;

    /** The summary of the state in memory when the member stopped applying; null if it could not read its snapshot. */
    private @Nullable Summary stoppedAt;

    private Event.@Nullable Captured hashing;
    private final Deque<Write> writing = new ArrayDeque<>();
    private Action.@Nullable RequestCopy copyRequest;
    private boolean copyRequestSent;
    private long copyRequestedAt;
    private @Nullable Image arrivingCopy;
    private boolean copyIsLarge;
    private int largeCopiesLeft;
    private int largeCopyMillis;
    private @Nullable Member successor;

    // The network.
    private final @Nullable Report[] announced = new Report[REPORTS_IN_FLIGHT];

    /** For each peer, the report or the silence that this member has heard last. */
    private final @Nullable Object[] heard = new Object[NAMES.size()];

    Member(Cluster cluster, int number, Build build) {
        this.cluster = cluster;
        this.number = number;
        this.build = build;
    }

    int number() {
        return number;
    }

    String name() {
        return NAMES.get(number);
    }

    int bit() {
        return 1 << number;
    }

    boolean isIn(int members) {
        return (members & bit()) != 0;
    }

    boolean isUp() {
        return rules != null;
    }

    Agreement rules() {
        return Objects.requireNonNull(rules);
    }

    Build build() {
        return build;
    }

    State state() {
        return state;
    }

    Image snapshot() {
        return snapshot;
    }

    int delivered() {
        return delivered;
    }

    int answeredQueries() {
        return answeredQueries;
    }

    State lastAnswer() {
        return lastAnswer;
    }

    boolean hasReplayedDifferently() {
        return replayedDifferently;
    }

    boolean isWriting() {
        return !writing.isEmpty();
    }

    /** Whether it has failed to apply a command since it started. */
    boolean hasFailed() {
        return failed;
    }

    boolean believesToLead() {
        return ledTerm != 0;
    }

    @Nullable Report heardFrom(Member peer) {
        return heard[peer.number] instanceof Report report ? report : null;
    }

    // The process

    void start(Build newBuild) {
        build = newBuild;
        rules = new Agreement(name(), build.id(), ELECTION_TIMEOUT);
        starts++;
        now = 0;
        committed = snapshot.index();
        Arrays.fill(heard, null);
        replayedDifferently = false;
        failsNextCommand = false;
        failed = false;
        caughtUp = false;
        catchUpIndex = -1;
        cluster.trace(this, "starts with", build);
        cluster.checker().started(this);
        step(new Event.Promised(promised));
        long recorded = replayRecord.isEmpty() ? 0 : replayRecord.lastKey();
        step(new Event.ExposedEarlier(Math.max(exposedWithoutRecord, recorded)));
        load(snapshot, false);
    }

    /** Forgets everything that is not on the disk, and that many entries at the end of the replay record. */
    void crash(int unrecorded) {
        cluster.trace(this, "stops", "");
        rules = null;
        ledTerm = 0;
        readIndex = -1;
        readerAnnounced = false;
        successor = null;
        copyRequest = null;
        cluster.raft().lose(this);
        cluster.checker().interrupted(bit());
        cluster.members().forEach(peer -> peer.refusedBy(this));
        for (int i = 0; i < unrecorded; i++) {
            Map.Entry<Integer, Recorded> lost = replayRecord.pollLastEntry();
            if (lost != null) {
                cluster.checker().losesRecord(this, lost.getKey());
                exposedWithoutRecord = Agreement.NEVER;
            }
        }
    }

    /** Writes a last snapshot if the gate allows that, and stops. */
    void shutDown() {
        step(new Event.SnapshotDue());
        finishHash();
        while (isWriting()) {
            now += writeMillis;
            finishSnapshot();
        }
        crash(0);
    }

    void loseDisk() {
        cluster.checker().losesDisk(this);
        snapshot = Image.EMPTY;
        replayRecord.clear();
        exposedWithoutRecord = Agreement.NEVER;
        promised = Agreement.NEVER;
        logStart = 0;
        logEnd = 0;
    }

    /** The first tick shows the rules what the member waits for, and the second that the time has passed. */
    void passTime(int millis) {
        if (sickness != Sickness.STUCK) {
            step(new Event.Tick(now));
            step(new Event.Tick(now + millis));
        }
        now += millis;
    }

    Sickness sickness() {
        return sickness;
    }

    void fallSick(Sickness kind) {
        sickness = kind;
    }

    void slowDownWrites(int millis) {
        writeMillis = millis;
    }

    /** Lets every attempt to catch up fail, as it does for a standby whose copies take longer than an attempt. */
    void timeOutCatchUp(boolean timesOut) {
        catchUpTimesOut = timesOut;
    }

    private State.Hash digestOf(State any) {
        return any.digest(variation, sickness == Sickness.WRONG_DIGEST ? 1 : 0);
    }

    void changeDetails(long value) {
        details = value;
    }

    void changeInput(int value) {
        input = value;
    }

    void failNextCommand(boolean fails) {
        failsNextCommand = fails;
    }

    void tamper(int amount) {
        if (rules().standing() == Standing.CONFIRMED) {
            state = state.tamper(delivered, amount);
        }
    }

    void trust() {
        cluster.checker().trusted(this);
        exposedWithoutRecord = Math.max(exposedWithoutRecord, replayRecord.isEmpty() ? 0 : replayRecord.lastKey());
        replayRecord.clear();
        step(new Event.Trusted(committed));
    }

    void lead(long term) {
        ledTerm = term;
        for (int peer = 0; peer < heard.length; peer++) {
            heard[peer] = heard[peer] instanceof Report ? heard[peer] : null;
        }
        step(new Event.Elected(term));
    }

    void depose() {
        if (ledTerm != 0) {
            ledTerm = 0;
            successor = null;
            step(new Event.Deposed());
        }
    }

    // Events and actions

    void step(Event event) {
        cluster.trace(this, "gets", event);
        Standing before = rules().standing();
        long sealed = rules().lastSeal().mark();
        List<Action> actions = rules().step(event);
        if (!(event instanceof Event.Loaded)
                && rules().lastSeal().mark() != sealed
                && rules().lastSeal().digest() instanceof State.Hash counting) {
            variation += counting.variation - variationAtMark;
        }
        if ((before == Standing.CONFIRMED || before == Standing.UNCONFIRMED) && isStopped()) {
            stoppedAt = rules().summary();
        }
        if (event instanceof Event.Loaded loaded && loaded.loaded() != null) {
            stoppedAt = rules().summary();
        }
        if (before == Standing.CONFIRMED && rules().standing() == Standing.COPYING && event instanceof Event.Heard) {
            cluster.checker().isOutvoted(this);
        }
        // The outcomes first, because a note that an action appends may cover them.
        while (!unanswered.isEmpty()
                && rules().mayExpose(unanswered.element().state.command())) {
            Answer answer = unanswered.remove();
            exposes(answer.state);
            cluster.checker().exposesOutcome(this, answer.state, answer.asLeader);
        }
        for (int i = 0; i < actions.size(); i++) {
            perform(actions.get(i));
        }
    }

    private void exposes(State shown) {
        if (!replayRecord.containsKey(shown.command())) {
            exposedWithoutRecord = Math.max(exposedWithoutRecord, shown.command());
        }
    }

    private boolean isStopped() {
        return rules().next() == Agreement.Next.PASS_OVER;
    }

    private void perform(Action action) {
        cluster.trace(this, "does", action);
        if (action instanceof Action.Append append) {
            cluster.raft()
                    .append(this, append.content(), null, cluster.raft().last().voters());
        } else if (action instanceof Action.Capture capture) {
            boolean otherDetails = cluster.setup().hasVaryingDetails()
                    && state.foreign() > rules().lastSeal().mark();
            State.Hash digest = digestOf(state);
            hashing = new Event.Captured(capture.mark(), otherDetails ? digest.withOtherDetails() : digest);
            variationAtMark = variation;
        } else if (action instanceof Action.ServeReaders) {
            readerAnnounced = false;
            if (readIndex >= 0 && readIndex <= delivered) {
                answerQuery();
            }
        } else if (action instanceof Action.Store store) {
            write(store.summary(), true);
        } else if (action instanceof Action.RequestCopy request) {
            cluster.checker().requestsCopy(this);
            copyRequest = request;
            copyRequestedAt = now;
            copyRequestSent = false;
            arrivingCopy = null;
        } else if (action instanceof Action.SendCopy send) {
            cluster.checker().exposesState(this);
            cluster.member(send.peer()).offer(this, new Image(send.summary(), state, variation));
        } else if (action instanceof Action.RefuseCopy refusal) {
            cluster.member(refusal.peer()).refusedBy(this);
        } else if (action instanceof Action.Reload) {
            reload();
        } else if (action instanceof Action.HandOver handOver) {
            successor = cluster.member(handOver.voter());
            cluster.checker().handsOver(this);
        } else if (action instanceof Action.Withhold promise) {
            // The answer is a step of its own, so it waits until the other actions are done.
            promised = promise.command();
            unannouncedPromise = true;
        } else if (action instanceof Action.Warn || action instanceof Action.WarnOfVariation) {
            cluster.checker().warned(this);
        }
    }

    // The log

    /** Delivers at most that many committed entries, as far as the rules allow. Returns whether it has delivered any. */
    boolean apply(int entries) {
        for (int done = 0; done < entries; done++) {
            Agreement.Next next = rules().next();
            int index = (next == Agreement.Next.LOOK_AHEAD ? Math.max(foreseen, delivered) : delivered) + 1;
            if (index > committed || next == Agreement.Next.WAIT) {
                return done > 0;
            }
            Logged logged = cluster.raft().get(index);
            if (logged.entry().content() instanceof Entry.Seal) {
                cluster.countIf(hashing != null, Reached.SEAL_BEFORE_DIGEST);
                cluster.checker().readsSeal(this, logged);
            }
            if (next == Agreement.Next.LOOK_AHEAD) {
                cluster.count(Reached.PAUSE_AT_MARK);
                foreseen = index;
                if (!isGap(logged)) {
                    step(new Event.Foreseen(logged.entry()));
                }
                continue;
            }
            delivered = index;
            foreseen = 0;
            if (logged.voters() != cluster.raft().get(index - 1).voters()) {
                learnMembers(index);
            }
            // A change of the voters can decide a vote against this member, so the question is asked again.
            if (isGap(logged)) {
                cluster.count(Reached.GAP_IN_THE_LOG);
            } else if (isStopped() || !run(logged)) {
                step(new Event.PassedOver(logged.entry()));
            }
            serveQuery();
        }
        return true;
    }

    private void learnMembers(int index) {
        Event.Voters voters = cluster.raft().votersAt(index);
        List<String> learners = new ArrayList<>(NAMES.subList(0, cluster.setup().members()));
        learners.removeAll(voters.voters());
        step(new Event.Learners(learners));
        step(voters);
    }

    /** Raft does not deliver an entry that only changes the voters. */
    private boolean isGap(Logged logged) {
        return logged.entry().note() == null
                && logged.voters() != cluster.raft().get(logged.index() - 1).voters();
    }

    /** Returns false if the entry has failed. */
    private boolean run(Logged logged) {
        Call call = logged.call();
        if (call == null) {
            step(new Event.Applied(logged.entry(), state.outcomes() + variation, details, false, false));
            return true;
        }
        int index = logged.index();
        boolean decides = logged.deciding() == build.id();
        State next = state.run(index, call, build, input, decides);
        boolean contradicts = remembersOtherThan(next);
        if (contradicts || failsNextCommand) {
            cluster.countIf(contradicts, Reached.REPLAY_CONTRADICTED);
            replayedDifferently |= contradicts;
            failed |= failsNextCommand;
            failsNextCommand = false;
            cluster.checker().fails(this);
            step(new Event.Failed());
            return false;
        }
        state = next;
        if (call == Call.VARYING_RESULT) {
            cluster.count(Reached.RESULT_VARIED);
            variation += State.mix(State.mix(index, number), starts);
        }
        boolean recorded = replayRecord.containsKey(index) || cluster.setup().members() == 1;
        if (decides && rules().standing() == Standing.CONFIRMED) {
            replayRecord.putIfAbsent(index, new Recorded(state, index % 3 == 0));
        }
        cluster.countIf(!unanswered.isEmpty() && believesToLead(), Reached.ANSWER_HELD);
        unanswered.add(new Answer(state, logged.entry().term() == ledTerm));
        // The analysis misses one kind of hidden input, and suspects one harmless command.
        boolean erratic = cluster.setup().hints() && (call == Call.INPUT_VOID || call == Call.READ);
        step(new Event.Applied(logged.entry(), state.outcomes() + variation, details, recorded, erratic));
        return true;
    }

    private static boolean differs(Recorded recorded, State replayed) {
        return recorded.state.outcome() != replayed.outcome()
                || (recorded.withDigest && recorded.state.value() != replayed.value());
    }

    /** Whether the replay record contradicts that state. */
    boolean remembersOtherThan(State replayed) {
        Recorded recorded = replayRecord.get(replayed.command());
        return recorded != null && differs(recorded, replayed);
    }

    /** Whether the replay record has the last command of this member's state. */
    boolean remembersLastCommand() {
        return replayRecord.containsKey(state.command());
    }

    boolean finishHash() {
        Event.Captured digest = hashing;
        if (digest != null) {
            hashing = null;
            step(digest);
            cluster.checker().compares(this);
        }
        return digest != null;
    }

    // Snapshots and copies

    /** Takes a snapshot that the rules have not asked for, if they allow it. */
    void checkpoint() {
        if (!isWriting() && rules().mayStore()) {
            write(rules().summary(), false);
        }
    }

    private void write(Summary summary, boolean asked) {
        exposes(state);
        cluster.checker().exposesState(this);
        cluster.countIf(summary.openMark() != 0, Reached.SNAPSHOT_AT_OPEN_MARK);
        // The shell waits a moment before it reports a failure.
        long doneAt = now + (sickness.canStore() ? writeMillis : ELECTION_TIMEOUT / 2);
        writing.add(new Write(new Image(summary, state, variation), asked, doneAt));
    }

    boolean finishSnapshot() {
        if (writing.isEmpty() || writing.element().doneAt > now) {
            return false;
        }
        Write write = writing.remove();
        if (!failsNextWrite && sickness.canStore()) {
            snapshot = write.image;
            step(new Event.Stored(snapshot.summary));
            return true;
        }
        failsNextWrite = false;
        if (write.asked) {
            cluster.count(Reached.SNAPSHOT_FAILED);
            step(new Event.StoreFailed());
        }
        return true;
    }

    void failNextWrite(boolean fails) {
        failsNextWrite = fails;
    }

    void compact() {
        logStart = snapshot.index();
    }

    void install(Image image) {
        snapshot = image;
        logStart = image.index();
        logEnd = image.index();
        committed = image.index();
        load(image, false);
    }

    private void load(Image image, boolean copy) {
        State loaded = image.state.loadWith(build, image.index());
        variation = image.variation;
        variationAtMark = image.summary.captured() instanceof State.Hash captured ? captured.variation : 0;
        Digest written = digestOf(image.state);
        cluster.countIf(loaded == null, Reached.FORWARDING);
        if (loaded != null) {
            state = loaded;
            unreadThrough = 0;
            resume(new Event.Loaded(image.summary, written, digestOf(loaded), copy), false);
        } else if (copy) {
            resume(new Event.Loaded(rules().summary(), written, null, true), false);
        } else {
            state = State.INITIAL;
            stoppedAt = null;
            unreadThrough = image.index();
            resume(new Event.Loaded(initialAt(image.summary), written, null, false), false);
        }
    }

    /** Whether the log has commands up to this member's position, but all of them are in a snapshot that it could not read. */
    boolean hasSkippedAllCommands() {
        int lastCommand = cluster.raft().get(delivered).lastCommand();
        return lastCommand > 0 && lastCommand <= unreadThrough;
    }

    /** A member that cannot read a snapshot knows only its position in the log. */
    private static Summary initialAt(Summary unread) {
        Entry.Seal none = Summary.INITIAL.lastSeal();
        return new Summary(
                unread.index(), unread.term(), 0, none, List.of(), 0, false, Agreement.NEVER, null, List.of(), null);
    }

    private void reload() {
        cluster.count(Reached.RELOAD);
        if (stoppedAt == null) {
            resume(new Event.Loaded(rules().summary(), state.digest(), null, false), true);
        } else {
            resume(new Event.Loaded(stoppedAt, state.digest(), state.digest(), false), true);
        }
    }

    private void resume(Event.Loaded loaded, boolean doubted) {
        delivered = (int) loaded.summary().index();
        foreseen = 0;
        unanswered.clear();
        hashing = null;
        writing.clear();
        copyRequest = null;
        arrivingCopy = null;
        cluster.checker().loads(this, loaded.summary());
        step(loaded);
        if (doubted) {
            step(new Event.Doubted());
        }
        learnMembers(delivered);
        serveQuery();
    }

    private void refusedBy(Member source) {
        if (isUp()
                && copyRequest != null
                && copyRequestSent
                && copyRequest.peer().equals(source.name())) {
            failCopy();
        }
    }

    private void offer(Member source, Image copy) {
        if (copyRequest != null
                && copyRequestSent
                && copyRequest.peer().equals(source.name())
                && copyRequest.atLeast() <= copy.index()) {
            arrivingCopy = copy;
        }
    }

    /** Takes the next step of a copy: the request reaches the source, or the copy has arrived in full. */
    boolean advanceCopy() {
        if (rules().mayResume()) {
            resumeWithoutCopy();
            return true;
        }
        Action.RequestCopy request = copyRequest;
        if (request == null) {
            return false;
        }
        Member source = cluster.member(request.peer());
        if (!cluster.raft().connects(this, source)) {
            failCopy();
        } else if (source.sickness == Sickness.STUCK) {
            // The source gives up after a while.
            if (now - copyRequestedAt < 3 * ELECTION_TIMEOUT) {
                return false;
            }
            failCopy();
        } else if (!copyRequestSent) {
            copyRequestSent = true;
            copyIsLarge = largeCopiesLeft > 0;
            if (copyIsLarge) {
                largeCopiesLeft--;
                cluster.count(Reached.LARGE_COPY);
                step(new Event.CopyIsLarge());
            }
            source.step(new Event.CopyRequested(name(), request.atLeast()));
        } else if (arrivingCopy != null
                && arrivingCopy.index() <= committed
                && (!copyIsLarge || now - copyRequestedAt >= largeCopyMillis)) {
            Image copy = arrivingCopy;
            load(copy, true);
            step(new Event.Copied(copyIsLarge, copyIsLarge ? largeCopyMillis : 0));
            cluster.countIf(rules().standing() == Standing.COPYING, Reached.COPY_REJECTED);
            if (rules().standing() == Standing.CONFIRMED) {
                cluster.checker().hasCopied(this, copy.summary);
            }
        } else {
            return false;
        }
        return true;
    }

    private void resumeWithoutCopy() {
        cluster.count(Reached.RESUMED_WITHOUT_COPY);
        Summary summary = Objects.requireNonNull(stoppedAt);
        delivered = (int) summary.index();
        foreseen = 0;
        cluster.checker().loads(this, summary);
        step(new Event.Resumed());
        learnMembers(delivered);
        serveQuery();
    }

    /** That many of the next copies fetch more rows than a difference holds. */
    void makeCopiesLarge(int copies, int millisEach) {
        largeCopiesLeft = copies;
        largeCopyMillis = millisEach;
    }

    void failCopy() {
        if (copyRequest != null) {
            cluster.count(Reached.COPY_FAILED);
            copyRequest = null;
            step(new Event.CopyFailed());
        }
    }

    // Readers

    void query() {
        if (readIndex < 0) {
            readIndex = cluster.raft().readIndex(this);
            serveQuery();
        }
    }

    /** Continues the read with which a member finds out that it has caught up. Entries that it has passed over do not count. */
    private void catchUp() {
        if (caughtUp || catchUpTimesOut) {
            return;
        }
        if (catchUpIndex < 0 || now - catchUpBegan > CATCH_UP_TRY) {
            catchUpIndex = cluster.raft().readIndex(this);
            catchUpBegan = now;
        }
        if (catchUpIndex >= 0 && catchUpIndex <= delivered && !isStopped()) {
            caughtUp = true;
            step(new Event.CaughtUp());
        }
    }

    private void serveQuery() {
        if (readIndex < 0 || readIndex > delivered) {
            return;
        }
        if (rules().mayServeReaders()) {
            answerQuery();
        } else if (!readerAnnounced) {
            readerAnnounced = true;
            step(new Event.ReaderWaits());
        }
    }

    private void answerQuery() {
        readIndex = -1;
        answeredQueries++;
        lastAnswer = state;
        cluster.checker().answersQuery(this);
    }

    /** A retry or {@code resolve()} reads the stored outcome of the last command up to that entry; null if the gate is closed. */
    @Nullable Long resolve(int index) {
        State earlier = state.at(index);
        if (earlier.command() == 0 || index > delivered || !rules().mayExpose(earlier.command())) {
            return null;
        }
        cluster.count(Reached.RETRY);
        cluster.checker().exposesOutcome(this, earlier, false);
        return earlier.outcome();
    }

    // Peers

    void announce() {
        if (unannouncedPromise) {
            unannouncedPromise = false;
            step(new Event.Promised(promised));
        }
        catchUp();
        Report report = rules().report();
        if (!report.equals(announced[0])) {
            System.arraycopy(announced, 0, announced, 1, REPORTS_IN_FLIGHT - 1);
            announced[0] = report;
        }
    }

    /** Receives one of a peer's last reports, or notices that the peer is unreachable. Returns whether that was news. */
    boolean hear(Member peer, int age) {
        Object news = age > 0 || cluster.raft().connects(this, peer) ? peer.announced[age] : peer.name();
        if (news == null || news.equals(heard[peer.number]) || peer.equals(this)) {
            return false;
        }
        heard[peer.number] = news;
        cluster.countIf(age > 0, Reached.STALE_REPORT);
        if (news instanceof Report report) {
            step(new Event.Heard(report));
        } else {
            step(new Event.Silent(peer.name()));
        }
        if (peer.sickness == Sickness.STUCK) {
            step(new Event.Stalled(List.of(peer.name())));
        }
        cluster.checker().compares(this);
        return true;
    }

    boolean finishHandOver() {
        Member chosen = successor;
        successor = null;
        if (chosen == null) {
            return false;
        }
        boolean transferred = cluster.transfer(this, chosen);
        if (!transferred) {
            step(new Event.HandOverFailed(chosen.name()));
        }
        return transferred;
    }
}
