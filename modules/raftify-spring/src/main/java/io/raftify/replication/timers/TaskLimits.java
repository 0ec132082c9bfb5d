package io.raftify.replication.timers;

import io.raftify.replication.ReplicatedMethod;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each task within its {@code maxPending}. A command that failed in {@code schedule} would keep its other writes, so the commands
 * that are known to add to a full task are rejected before they are proposed. That decision is local, and no part of the log format.
 */
public final class TaskLimits {

    private final TimerTable table;
    private final ToLongFunction<String> maxPending;
    private final List<OwnEffect> ownEffects;

    /** By command, the tasks to which this process has seen it add a row. */
    private final Map<String, Set<String>> grownBy = new ConcurrentHashMap<>();

    TaskLimits(TimerTable table, ToLongFunction<String> maxPending, List<OwnEffect> ownEffects) {
        this.table = table;
        this.maxPending = maxPending;
        this.ownEffects = ownEffects;
    }

    void grew(String task, String command) {
        grownBy.computeIfAbsent(command, name -> ConcurrentHashMap.newKeySet()).add(task);
    }

    long maxPending(String task) {
        return maxPending.applyAsLong(task);
    }

    boolean isFull(String task) {
        return table.read(task, queue -> queue.pending() + queue.deadLetters(), 0L) >= maxPending(task);
    }

    String describeFull(String task) {
        for (OwnEffect own : ownEffects) {
            if (own.task().equals(task)) {
                return own.describeFull();
            }
        }
        return "The task '" + task + "' has reached its limit of " + maxPending.applyAsLong(task)
                + " pending rows and dead letters. Run 'raftify timers' to see why they remain, or raise its maxPending.";
    }

    /** Why the current thread must not propose the command now; null if it may. */
    public @Nullable String rejection(ReplicatedMethod command) {
        for (String task : grownBy.getOrDefault(command.command(), Set.of())) {
            if (isFull(task) && !emptiesFullTask(command)) {
                return "Not proposed: the " + command + " schedules a task that is full. " + describeFull(task);
            }
        }
        return null;
    }

    /** The timers and effects of a full task must go on, or tasks that schedule themselves or each other would wait forever. */
    private boolean emptiesFullTask(ReplicatedMethod command) {
        String effect = EffectThread.currentTask();
        return isFull(command.command()) || (effect != null && isFull(effect));
    }
}
