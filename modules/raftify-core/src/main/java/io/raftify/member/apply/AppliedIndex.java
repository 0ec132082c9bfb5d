package io.raftify.member.apply;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/** How far this member has applied the log, and the reads that wait until it has come further. */
public final class AppliedIndex {

    private final AtomicLong known = new AtomicLong();
    private volatile long given;

    private final TreeSet<Wait> waits =
            new TreeSet<>(Comparator.comparingLong(Wait::index).thenComparingLong(Wait::number));
    private long count;

    /** The first of {@link #waits}, to be looked at after every command without a lock. */
    private volatile long lowest = Long.MAX_VALUE;

    /** Until {@link #then} is run or the wait has ended without. */
    public record Wait(long index, long number, Runnable then) {}

    /** Everything up to here is applied, and perhaps more. */
    public long known() {
        return known.get();
    }

    /** Nothing beyond this has had any effect on the state machine. */
    public long given() {
        return given;
    }

    /** The state machine gets this entry now, or a snapshot up to it. */
    void giving(long index) {
        given = index;
    }

    /** This entry is applied, and all before it. */
    public void reached(long index) {
        known.accumulateAndGet(index, Math::max);
        if (index >= lowest) {
            release();
        }
    }

    /**
     * Runs a task once the index is reached: at once, or later on a thread of the member.
     *
     * @return to be given to {@link #end} if the task is not to be run any more
     */
    public Wait await(long index, Runnable then) {
        Wait wait;
        synchronized (this) {
            wait = new Wait(index, count++, then);
            waits.add(wait);
            lowest = waits.first().index();
        }
        // After it can be seen: the index may have been reached meanwhile.
        if (known.get() >= index) {
            release();
        }
        return wait;
    }

    public boolean isAwaited() {
        return lowest != Long.MAX_VALUE;
    }

    public synchronized void end(Wait wait) {
        waits.remove(wait);
        lowest = waits.isEmpty() ? Long.MAX_VALUE : waits.first().index();
    }

    private void release() {
        List<Wait> over = new ArrayList<>();
        synchronized (this) {
            long reached = known.get();
            while (!waits.isEmpty() && waits.first().index() <= reached) {
                over.add(waits.pollFirst());
            }
            lowest = waits.isEmpty() ? Long.MAX_VALUE : waits.first().index();
        }
        over.forEach(wait -> wait.then().run());
    }
}
