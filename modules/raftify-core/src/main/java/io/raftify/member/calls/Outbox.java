package io.raftify.member.calls;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends this member's ordinary commands to the leader in the order in which they began, also when they have to be sent again. It keeps them
 * below the limits of the stream, so that renewals, reads and pulses pass.
 *
 * <p>A leader that begins to take commands in the middle of a batch would run its later commands first. So after a change or a pause of the
 * leader, the first command is sent alone, as a <em>probe</em>. Thread-safe; it never sends under its lock.
 */
@NullMarked
final class Outbox {

    /** A peer stops reading a stream that has 4,096 open calls. */
    static final int MAX_OPEN_CALLS = 3_584;

    /** It also stops at 64 MiB of open calls. */
    private static final long MAX_OPEN_BYTES = 56L << 20;

    /** A probe counts as taken if the leader has not turned it down within this time. Its result can take much longer. */
    static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Sends one command. */
    interface SendAction {

        /** Runs {@code done} once, when the attempt has ended or was not made. */
        void send(String leader, Runnable done);
    }

    /** The position of one command in the order. Its fields are guarded by the outbox. */
    static final class Slot {

        private final int size;
        private final SendAction action;
        private long number;
        private long notBefore;
        private boolean removed;

        /** Null while the command waits. */
        private @Nullable String sentTo;

        Slot(int size, SendAction action) {
            this.size = size;
            this.action = action;
        }
    }

    private final String self;
    private final Supplier<@Nullable String> knownLeader;
    private final Predicate<String> isBackedUp;
    private volatile long lookedAt;

    // Guarded by this.
    private final NavigableSet<Slot> waiting = new TreeSet<>(Comparator.comparingLong(slot -> slot.number));
    private final Set<Slot> sent = new HashSet<>();
    private final Map<String, PendingGate> streams = new HashMap<>();
    private @Nullable String leader;
    private String lastReason = "it was not tried yet";
    private long lastNumber;
    private boolean sending;
    private boolean needsProbe;
    private @Nullable Slot probe;
    private long probedAt;

    /** The commands up to this number have found the stream full. */
    private long crowdedThrough;

    /**
     * Neither function may block.
     *
     * @param knownLeader returns null while nothing can be sent
     * @param isBackedUp see {@link io.raftify.transport.MemberTransport#isBackedUp}
     */
    Outbox(String self, Supplier<@Nullable String> knownLeader, Predicate<String> isBackedUp) {
        this.isBackedUp = isBackedUp;
        this.self = self;
        this.knownLeader = knownLeader;
    }

    /** Puts a command at the end of the order, and sends what is due. */
    void add(Slot slot) {
        Runnable own;
        synchronized (this) {
            if (slot.removed) {
                return;
            }
            long now = System.nanoTime();
            followLeader(now);
            slot.number = ++lastNumber;
            slot.notBefore = now;
            waiting.add(slot);
            // While nothing else waits, callers send side by side.
            own = sending || waiting.size() > 1 ? null : takeFirst(now);
        }
        if (own != null) {
            own.run();
        } else {
            sendDue();
        }
    }

    /**
     * A command keeps its position, and is sent again.
     *
     * @param paused whether that leader takes no commands at all now
     */
    synchronized void sendAgain(Slot slot, String failedAt, String reason, long notBefore, boolean paused) {
        if (isWith(slot, failedAt) && sent.remove(slot)) {
            slot.sentTo = null;
            slot.notBefore = notBefore;
            waiting.add(slot);
            lastReason = reason;
            if (paused) {
                needsProbe = true;
                crowdedThrough = 0;
            }
            endProbe(slot);
        }
    }

    /** The command has ended, or has lost its position. */
    synchronized void remove(Slot slot) {
        slot.removed = true;
        if (!sent.remove(slot)) {
            waiting.remove(slot);
        }
        endProbe(slot);
    }

    /** The command ends without an answer. If it is the probe, the next command has to be one. */
    synchronized void passOnProbe(Slot slot) {
        needsProbe |= slot.equals(probe);
    }

    private void endProbe(Slot slot) {
        if (slot.equals(probe)) {
            probe = null;
        }
    }

    /** Whether the latest attempt of the command went to that leader. */
    synchronized boolean isWith(Slot slot, String member) {
        return member.equals(slot.sentTo);
    }

    /** Whether the command has had to wait, because the stream to the present leader was full. */
    synchronized boolean hasWaitedForRoom(Slot slot) {
        return slot.number > 0 && slot.number <= crowdedThrough && knownLeader.get() != null;
    }

    /** Why commands were last held up by the leader, as a clause. */
    synchronized String lastReason() {
        return knownLeader.get() == null ? "no leader is known" : lastReason;
    }

    /** Sends what has become due. Of the calls in one round of {@link Pending}, only the first has an effect. */
    void look(long now) {
        if (now != lookedAt) {
            lookedAt = now;
            sendDue();
        }
    }

    /** One thread sends at a time, which keeps the order. */
    private void sendDue() {
        for (Runnable next = beginSending(); next != null; next = beginSending()) {
            try {
                next.run();
            } finally {
                synchronized (this) {
                    sending = false;
                }
            }
        }
    }

    private synchronized @Nullable Runnable beginSending() {
        if (sending) {
            return null;
        }
        long now = System.nanoTime();
        followLeader(now);
        Runnable next = takeFirst(now);
        sending = next != null;
        return next;
    }

    /** A new leader also gets what the former one has not answered, because that one may be cut off. */
    private void followLeader(long now) {
        String known = knownLeader.get();
        if (known == null || known.equals(leader)) {
            return;
        }
        needsProbe = leader != null || !waiting.isEmpty();
        leader = known;
        waiting.addAll(sent);
        sent.clear();
        for (Slot slot : waiting) {
            slot.sentTo = null;
            slot.notBefore = now;
        }
        streams.values().removeIf(stream -> stream.count() == 0);
        crowdedThrough = 0;
        lastReason = "earlier commands wait for the new leader " + known;
        probe = null;
    }

    /** Returns what sends the first waiting command; null if that is not due. */
    private @Nullable Runnable takeFirst(long now) {
        String to = leader;
        if (waiting.isEmpty() || to == null || !to.equals(knownLeader.get())) {
            return null;
        }
        Slot first = waiting.first();
        if (now - first.notBefore < 0 || (probe != null && now - probedAt < PROBE_NANOS)) {
            return null;
        }
        PendingGate stream = to.equals(self)
                ? null
                : streams.computeIfAbsent(to, peer -> new PendingGate(MAX_OPEN_CALLS, MAX_OPEN_BYTES));
        if (stream != null && (isBackedUp.test(to) || !stream.enter(first.size))) {
            crowdedThrough = lastNumber;
            return null;
        }
        waiting.remove(first);
        sent.add(first);
        first.sentTo = to;
        probe = needsProbe ? first : null;
        probedAt = now;
        needsProbe = false;
        return () -> first.action.send(to, () -> {
            if (stream != null) {
                stream.leave(first.size);
            }
            sendDue();
        });
    }
}
