package io.raftify.replication.divergence;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.node.LeaderNotes;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.replication.wire.LeaderNote;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the leader's build and results to the other members in the notes of log entries, and compares them with what happens here.
 * What follows from that is kept in the {@link Verification}. Thread-safe.
 */
public final class Answers implements LeaderNotes {

    /** The result of a command that threw. Otherwise the upper half stands for the result's type, and the lower for its value. */
    public static final long THREW = 0;

    /** In place of the hash of events that cannot be compared. */
    public static final int UNKNOWN_EVENTS = 0;

    /** More than a leader can have in flight. Older results count as never compared. */
    private static final int MAX_WAITING = 100_000;

    private static final int NOTE_OVERHEAD = 32;
    private static final int BYTES_PER_RESULT = 14;

    /** What only the comparison with the peers knows or does. */
    interface Context {

        boolean anyPeerRunsOtherCode();

        /** Why this leader's state is not verified yet, and what to do, as a clause. */
        String unverified();

        void leadsUnverified();
    }

    /** Which runs of a command count on a follower only once a digest has matched the leader's. */
    public enum Distrust {
        /** Those before the first match. */
        UNTIL_TRIED,
        /** All, while digests are cheap. */
        ALWAYS
    }

    private record Result(long index, long hash, int events, String command, boolean foreign) {}

    private final Verification verification;
    private final DisabledCommands disabled = new DisabledCommands();

    /** By command, its last entry that this member applied as the leader. */
    private final Map<String, Long> led = new HashMap<>();

    /** On the leader, the results that are in no note yet. */
    private final Deque<Result> unsent = new ArrayDeque<>();

    /** On a follower, the results that wait for the leader's. */
    private final Deque<Result> unchecked = new ArrayDeque<>();

    private volatile @Nullable Context context;
    private volatile Runnable takeDigest = () -> {};
    private volatile Repairs repairs = () -> CompletableFuture.completedFuture(null);
    private volatile long build;
    private volatile long ledTerm = -1;

    /** The build in the note of the current or last entry; 0 if it has none. */
    private volatile long decidingBuild;

    private volatile Rollout rollout = Rollout.NONE;

    /** The build that decided the last command which was applied here; 0 if that is not known. */
    private volatile long lastDecider;

    /** Up to this entry, an operator has accepted other results. */
    private volatile long acceptedThrough;

    /** Whether every unverified command has matched a record that its deciding build wrote. */
    private boolean recorded;

    private volatile Map<String, Distrust> distrusted = Map.of();

    private boolean ownEntry;
    private long lastTerm;
    private long lastResult;
    private long lastFollowed;
    private long lastInherited;
    private int lastEvents;

    public Answers(Verification verification) {
        this.verification = verification;
    }

    /** Digests settle every doubt, so nothing is noted or doubted until they are compared. */
    void activate(long build, Context context) {
        this.context = context;
        this.build = build;
    }

    /** Corrects the build before the first command. */
    void runs(long corrected) {
        build = corrected;
        disabled.runs(corrected);
    }

    /** Identifies the code and the settings that run here; 0 until this object is active. */
    public long build() {
        return build;
    }

    public void use(Rollout rollout) {
        this.rollout = rollout;
    }

    public Rollout rollout() {
        return rollout;
    }

    public long lastDecider() {
        return lastDecider;
    }

    public void distrust(Map<String, Distrust> commands) {
        distrusted = Map.copyOf(commands);
    }

    public void acceptResultsThrough(long index) {
        acceptedThrough = index;
    }

    /** Whether this build decides the current entry, from a state that no other build has left in doubt. */
    public boolean isOwnDecision() {
        return isActive() && decidingBuild == build && !verification.hasForeignDoubt();
    }

    /** Sets what an entry runs, on the apply thread, if it asks for a comparison. */
    public void onComparison(Runnable action) {
        takeDigest = action;
    }

    @Override
    public boolean isActive() {
        return build != 0;
    }

    @Override
    public void attach(Log log) {
        ledTerm = -1;
        verification.attach(log);
    }

    @Override
    public void useRepairs(Repairs repairs) {
        this.repairs = repairs;
    }

    CompletableFuture<?> repairPeers() {
        return repairs.repairPeers();
    }

    public DisabledCommands disabled() {
        return disabled;
    }

    @Override
    public boolean hasDisabledCommands() {
        return !disabled.isEmpty();
    }

    @Override
    public @Nullable String rejection(byte[] command) {
        try {
            return disabled.rejection(CommandEnvelope.parseFrom(command).getCommand());
        } catch (InvalidProtocolBufferException unreadable) {
            return null;
        }
    }

    @Override
    public boolean enableCommands() {
        return disabled.enableAll();
    }

    @Override
    public void leads(long term) {
        ledTerm = term;
        rollout.wake();
        Context known = context;
        if (known != null && verification.isUnverified()) {
            known.leadsUnverified();
        }
    }

    /** Whether this member leads in that term, and has applied all that its predecessors decided. */
    public boolean leadsIn(long term) {
        return term == ledTerm;
    }

    @Override
    public @Nullable String refusal(long term) {
        Context known = context;
        if (known == null) {
            return null;
        }
        // In this order: the doubts of earlier terms are recorded before the term is.
        if (term != ledTerm && (decidingBuild != build || known.anyPeerRunsOtherCode())) {
            return "the new leader is still applying the entries of its predecessor";
        }
        if (verification.isDisputed()) {
            return "its state differs from that of the previous leader, and no majority says which is right. Start the missing member";
        }
        return verification.isUnverified() ? known.unverified() : rollout.refusal(term);
    }

    @Override
    public synchronized byte[] next(int maxBytes) {
        if (!isActive()) {
            return new byte[0];
        }
        LeaderNote.Builder note = LeaderNote.newBuilder().setBuild(build);
        boolean withEvents = isMixed();
        int count = Math.min(
                unsent.size(), (maxBytes - NOTE_OVERHEAD) / (BYTES_PER_RESULT + (withEvents ? Integer.BYTES : 0)));
        long through = count == unsent.size()
                ? lastResult
                : unsent.stream().skip(count).findFirst().orElseThrow().index - 1;
        for (int i = 0; i < count; i++) {
            Result result = unsent.remove();
            note.addDistances(through - result.index).addResults(result.hash);
            if (withEvents) {
                note.addEvents(result.events);
            }
        }
        return note.setThrough(through).build().toByteArray();
    }

    @Override
    public synchronized boolean hasUnsentResults() {
        return !unsent.isEmpty();
    }

    @Override
    public void received(long term, byte[] bytes, boolean compare) {
        if (isActive()) {
            read(term, parse(bytes));
        }
        if (compare) {
            takeDigest.run();
            rollout.atComparison();
        }
    }

    /** A note that cannot be read tells as little as none. */
    private static LeaderNote parse(byte[] bytes) {
        try {
            LeaderNote note = LeaderNote.parseFrom(bytes);
            return note.getDistancesCount() == note.getResultsCount() ? note : LeaderNote.getDefaultInstance();
        } catch (InvalidProtocolBufferException unreadable) {
            return LeaderNote.getDefaultInstance();
        }
    }

    private synchronized void read(long term, LeaderNote note) {
        decidingBuild = note.getBuild();
        ownEntry = term == ledTerm;
        if (!ownEntry) {
            unsent.clear();
        }
        for (int i = 0; i < note.getResultsCount(); i++) {
            long index = note.getThrough() - note.getDistances(i);
            giveUpThrough(index - 1);
            Result own = unchecked.peek();
            if (own != null && own.index == index) {
                compareEvents(own, i < note.getEventsCount() ? note.getEvents(i) : UNKNOWN_EVENTS);
                compare(unchecked.remove(), note.getResults(i));
            }
        }
        giveUpThrough(term != lastTerm || decidingBuild == 0 ? Long.MAX_VALUE : note.getThrough());
        lastTerm = term;
        publishChecked();
    }

    private void compare(Result own, long leaders) {
        boolean threwOnOne = (own.hash == THREW) != (leaders == THREW);
        boolean sameType = own.hash >> Integer.SIZE == leaders >> Integer.SIZE;
        if (threwOnOne || (sameType && own.hash != leaders)) {
            verification.mismatch(own.index, own.command, threwOnOne || own.foreign);
            if (own.index > acceptedThrough
                    && verification.hasForeignDoubt()
                    && (threwOnOne || own.foreign)
                    && rollout.isOn()) {
                verification.contradict(new Verification.Contradiction(
                        own.index,
                        "the command '" + own.command + "' at entry " + own.index
                                + " had another outcome on the leader",
                        false));
                rollout.wake();
            }
        }
    }

    private void compareEvents(Result own, int leaders) {
        if (own.foreign && (leaders == UNKNOWN_EVENTS || leaders != own.events)) {
            verification.otherEvents(own.index);
        }
    }

    private void giveUpThrough(long index) {
        while (!unchecked.isEmpty() && unchecked.element().index <= index) {
            Result own = unchecked.remove();
            compareEvents(own, UNKNOWN_EVENTS);
            // A digest may have verified it meanwhile.
            if (own.foreign && own.index > verification.standing().verified()) {
                verification.unmatched(own.index);
            }
        }
    }

    private void publishChecked() {
        verification.checkedThrough(unchecked.isEmpty() ? Long.MAX_VALUE : unchecked.element().index - 1);
    }

    /** Whether another build decides the current entry, or decided the last. */
    boolean isForeign() {
        return decidingBuild != 0 && decidingBuild != build;
    }

    /** Called before a command touches the state, so that no query or digest sees its effect without the doubt. */
    public synchronized void applying(long index) {
        lastDecider = decidingBuild;
        recorded |= !verification.isUnverified();
        if (ownEntry) {
            if (verification.isUnverified()) {
                verification.accept();
            }
        } else if (decidingBuild != 0) {
            if (unchecked.isEmpty()) {
                verification.checkedThrough(index - 1);
            }
            if (isForeign()) {
                verification.foreign(index);
            }
        }
    }

    /** Called after {@link #applying}, and also before the command touches the state. */
    public void running(long index, String command) {
        Distrust distrust = distrusted.get(command);
        if (distrust != null) {
            boolean always = distrust == Distrust.ALWAYS && rollout.comparesCheaply();
            synchronized (this) {
                if (!ownEntry && isActive() && decidingBuild == build) {
                    verification.untried(index, command, always);
                }
            }
        }
    }

    private boolean isMixed() {
        Context known = context;
        return known != null && known.anyPeerRunsOtherCode();
    }

    /** Called on the apply thread before {@link #applied}. Only a deployment pays for the hash of the command's events. */
    public void published(IntSupplier events) {
        lastEvents = (ownEntry ? isMixed() : isForeign()) ? events.getAsInt() : UNKNOWN_EVENTS;
    }

    /** A command was applied. */
    public synchronized void applied(long index, String command, long result) {
        lastResult = index;
        if (ownEntry) {
            led.put(command, index);
        } else {
            lastFollowed = index;
            lastInherited = isForeign() ? index : lastInherited;
        }
        if (ownEntry && isActive()) {
            if (unsent.size() == MAX_WAITING) {
                unsent.remove();
            }
            unsent.add(new Result(index, result, lastEvents, command, false));
        } else if (decidingBuild != 0) {
            if (unchecked.size() == MAX_WAITING) {
                giveUpThrough(unchecked.element().index);
            }
            unchecked.add(new Result(index, result, lastEvents, command, isForeign()));
        }
    }

    /**
     * The replay of a command matched this member's record of it, which that build wrote.
     *
     * @param withState whether a digest matched too, and not only the result
     */
    public synchronized void matchedRecord(long index, long recordingBuild, boolean withState) {
        recorded &= recordingBuild == decidingBuild;
        if (recorded && verification.hasForeignDoubt() && (withState || !rollout.isOn())) {
            verification.verifiedThrough(index);
        }
    }

    /** The last command in the state whose caller was not answered from this state. */
    public synchronized long lastFollowed() {
        return lastFollowed;
    }

    /** The last command that another build decided. Once the state is verified, it agrees with the answers up to there. */
    synchronized long lastInherited() {
        return lastInherited;
    }

    /** The commands that this member has applied as the leader after that entry. */
    synchronized Set<String> ledAfter(long index) {
        Set<String> commands = new HashSet<>(led.keySet());
        commands.removeIf(command -> led.getOrDefault(command, 0L) <= index);
        return commands;
    }

    /** The state was replaced by a snapshot, whose last command has that index. */
    public synchronized void restored(long lastCommand, long followed, boolean standbyCopy) {
        lastFollowed = followed;
        lastInherited = standbyCopy ? lastCommand : 0;
        recorded = false;
        lastDecider = 0;
        unsent.clear();
        unchecked.clear();
        lastResult = 0;
    }

    @Override
    public boolean accept() {
        return rollout.trust() || (verification.contradiction() == null && verification.accept());
    }
}
