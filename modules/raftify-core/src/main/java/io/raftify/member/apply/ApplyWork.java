package io.raftify.member.apply;

import io.raftify.member.wire.Entry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/** Measures the time that commands take on the apply thread. Thread-safe. */
@NullMarked
public final class ApplyWork {

    /** With one reading a second, the utilization covers ten seconds. */
    private static final int READINGS = 11;

    /**
     * An entry that was applied.
     *
     * @param ran false if the entry has no command, or if its command has run before
     * @param workNanos the time of the entry, without {@code waitedNanos}
     * @param waitedNanos the time for which it has waited for queries and captures
     */
    public record Sample(Entry entry, boolean ran, long workNanos, long waitedNanos) {}

    /** Runs between two entries, so it must not block. */
    public interface Listener {
        void applied(Sample sample);
    }

    private record Reading(long at, long totalNanos, long blockedNanos) {}

    private final AtomicLong totalNanos = new AtomicLong();
    private final AtomicLong blockedNanos = new AtomicLong();
    private final AtomicLong deliveryNanos = new AtomicLong();
    private final Deque<Reading> readings = new ArrayDeque<>();
    private volatile Listener listener = sample -> {};

    /** To be called once, before the engine starts. */
    public void reportTo(Listener only) {
        listener = only;
    }

    void applied(Entry entry, boolean ran, long elapsedNanos, long waitedNanos) {
        // A capture on another thread may have begun before the entry.
        long waited = Math.min(waitedNanos, elapsedNanos);
        long work = elapsedNanos - waited + deliveryNanos.getAndSet(0);
        totalNanos.addAndGet(work);
        blockedNanos.addAndGet(waited);
        listener.applied(new Sample(entry, ran, work, waited));
    }

    /** The apply thread has passed outcomes to their proposers. That time counts toward the next entry. */
    void delivered(long nanos) {
        deliveryNanos.addAndGet(nanos);
    }

    /** The time of all entries since the member started. */
    long totalNanos() {
        return totalNanos.get();
    }

    /** To be called once a second. */
    public synchronized void takeReading(long now) {
        if (readings.size() == READINGS) {
            readings.removeFirst();
        }
        readings.addLast(new Reading(now, totalNanos.get(), blockedNanos.get()));
    }

    /** See {@link io.raftify.seam.InternalNode#applyUtilization}. */
    public double utilization() {
        return shareOf(Reading::totalNanos);
    }

    /** See {@link io.raftify.seam.InternalNode#applyBlocked}. */
    public double blocked() {
        return shareOf(Reading::blockedNanos);
    }

    private synchronized double shareOf(ToLongFunction<Reading> nanos) {
        if (readings.size() < 2) {
            return 0;
        }
        Reading first = readings.getFirst();
        Reading last = readings.getLast();
        // A long command or wait counts when it ends, so it can exceed the period.
        return Math.min(1, (double) (nanos.applyAsLong(last) - nanos.applyAsLong(first)) / (last.at() - first.at()));
    }
}
