package io.raftify.member.calls;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.raftify.member.apply.ApplyWork;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.wire.ClientStamp;
import io.raftify.member.wire.Entry;
import io.raftify.seam.WorkReferee;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The real queue and rule before a simulated disk and apply thread. All times are in simulated nanoseconds. */
@NullMarked
class SimulatedLeader implements ProposalQueue.Log, WorkReferee {

    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    // The names of commands that must not be refused.
    static final String TIMER = "timer";
    static final String LOCK = "lock";
    static final String COMPLETION = "completion";
    private static final Set<String> EXEMPT = Set.of(TIMER, LOCK, COMPLETION);

    // Senders. Any other name is that of a member too.
    static final String LEADER = "leader";
    static final String CLIENT = "client";
    static final String EFFECT = "effect";

    static final class Call {
        final long work;
        final long deadline;
        final long begunAt;
        long endedAt;
        boolean applied;
        Outcome.@Nullable Kind outcome;

        /** Runs when the call has its outcome. */
        Runnable then = () -> {};

        Call(long work, long begunAt, long deadline) {
            this.begunAt = begunAt;
            this.work = work;
            this.deadline = deadline;
        }

        boolean succeeded() {
            return outcome == Outcome.Kind.RESULT && endedAt <= deadline;
        }

        boolean refused() {
            return outcome == Outcome.Kind.OVERLOADED && endedAt <= deadline;
        }

        boolean unknown() {
            return !succeeded() && !refused();
        }
    }

    private record Event(long at, long number, Runnable action) {}

    private record Logged(Entry entry, Consumer<Outcome> ended) {}

    final List<Call> calls = new ArrayList<>();
    final PendingGate gate;
    final Refusals refusals = new Refusals();
    final ProposalQueue queue;

    long now;
    long term = 1;
    long syncTime = MILLI;

    /** How long the next command waits for queries. */
    LongSupplier queryWait = () -> 0;

    /** The size of the next entries, as {@code max-pending-bytes} counts it. */
    int entrySize;

    /** The log turns down this many of the next entries. */
    int entriesToTurnDown;

    private final Queue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    private final List<Logged> log = new ArrayList<>();
    private long eventCount;
    private int committed;
    private int applied;
    private boolean syncing;
    private boolean applying;

    SimulatedLeader() {
        this(Integer.MAX_VALUE, Long.MAX_VALUE);
    }

    SimulatedLeader(int maxPending, long maxPendingBytes) {
        this(maxPending, maxPendingBytes, true);
    }

    SimulatedLeader(int maxPending, long maxPendingBytes, boolean mayTakeTurns) {
        gate = new PendingGate(maxPending, maxPendingBytes);
        // The simulation takes the place of the timer.
        ScheduledExecutorService stopped = Executors.newSingleThreadScheduledExecutor();
        stopped.shutdown();
        queue = new ProposalQueue(this, this, new Pending(stopped), refusals, () -> now, mayTakeTurns);
        look();
    }

    static Attempt attempt(byte[] entry, long deadline) {
        return new Attempt(ProposedEntry.parse(entry), deadline, new Place(new PendingGate(1, 0), 0), false);
    }

    private void look() {
        queue.look(now);
        after(10 * MILLI, this::look);
    }

    void after(long delay, Runnable action) {
        events.add(new Event(now + delay, eventCount++, action));
    }

    void run(long duration) {
        long end = now + duration;
        while (events.element().at() <= end) {
            Event next = events.remove();
            now = next.at();
            next.action().run();
        }
        now = end;
    }

    void runUntilIdle() {
        while (gate.count() > 0) {
            run(10 * MILLI);
        }
    }

    Call call(String name, long work, long timeout) {
        return call(LEADER, name, work, timeout);
    }

    /** An empty name gives an entry without a command. */
    Call call(String sender, String name, long work, long timeout) {
        boolean member = !sender.equals(CLIENT) && !sender.equals(EFFECT);
        Entry.Builder entry = Entry.newBuilder().setSequence(calls.size()).setProposer(member ? sender : LEADER);
        if (!name.isEmpty()) {
            entry.setCommand(ByteString.copyFromUtf8(name));
        }
        if (sender.equals(CLIENT)) {
            entry.setClient(ClientStamp.getDefaultInstance());
        }
        Call call = new Call(work, now, now + timeout);
        calls.add(call);
        Place place = new Place(gate, entrySize);
        if (place.take()) {
            ProposedEntry proposed = ProposedEntry.parse(entry.build().toByteArray());
            Attempt attempt = new Attempt(proposed, call.deadline, place, sender.equals(EFFECT));
            queue.take(attempt, outcome -> end(call, outcome.kind()));
            place.release();
        } else {
            end(call, Outcome.Kind.OVERLOADED);
        }
        return call;
    }

    private void end(Call call, Outcome.Kind outcome) {
        call.outcome = outcome;
        call.endedAt = now;
        after(0, () -> call.then.run());
    }

    /** The calls whose entries are in the log, in its order. */
    List<Call> logged() {
        return log.stream()
                .map(logged -> calls.get((int) logged.entry().getSequence()))
                .toList();
    }

    int unapplied() {
        return log.size() - applied;
    }

    @Override
    public void take(ProposedEntry entry, Consumer<Outcome> ended) {
        if (entriesToTurnDown > 0) {
            entriesToTurnDown--;
            ended.accept(Outcome.of(Outcome.Kind.NOT_TAKEN));
        } else {
            log.add(new Logged(entry.fields(), ended));
            after(0, this::sync);
        }
    }

    /** One sync runs at a time, and covers the entries that were there when it began. */
    private void sync() {
        if (syncing || committed == log.size()) {
            return;
        }
        syncing = true;
        int covered = log.size();
        after(syncTime, () -> {
            syncing = false;
            committed = covered;
            sync();
            applyNext();
        });
    }

    private void applyNext() {
        if (applying || applied == committed) {
            return;
        }
        applying = true;
        Logged next = log.get(applied);
        Call call = calls.get((int) next.entry().getSequence());
        long waited = queryWait.getAsLong();
        after(waited + call.work, () -> {
            applying = false;
            applied++;
            call.applied = true;
            queue.applied(new ApplyWork.Sample(next.entry(), next.entry().hasCommand(), call.work, waited));
            next.ended().accept(Outcome.of(Outcome.Kind.RESULT));
            applyNext();
        });
    }

    @Override
    public Kind kindOf(ByteBuffer command) {
        String name = UTF_8.decode(command).toString();
        return new Kind(name, !EXEMPT.contains(name));
    }

    @Override
    public Origin originOf(Kind kind) {
        return switch (kind.name()) {
            case TIMER -> Origin.TIMER;
            case COMPLETION -> Origin.EFFECT;
            default -> Origin.CALLER;
        };
    }

    @Override
    public Kind lastRun() {
        return kindOf(log.get(applied - 1).entry().getCommand().asReadOnlyByteBuffer());
    }

    @Override
    public long ledTerm() {
        return term;
    }

    @Override
    public long lastIndex() {
        return log.size();
    }

    @Override
    public long commitIndex() {
        return committed;
    }
}
