package io.raftify.replication.timers;

import io.raftify.annotation.Attempt;
import io.raftify.node.NodeStatus;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.model.StateGate;
import io.raftify.replication.support.DaemonThreads;
import io.raftify.replication.support.FailureLog;
import io.raftify.replication.support.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the leader, proposes the timers that are due and starts the effects. Correctness does not depend on it: every member checks a
 * timer's entry against the table. Its own state is confined to one thread.
 */
final class TimerRunner implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(TimerRunner.class);
    private static final int MAX_PROPOSALS = 256;

    /** Cluster time can jump and leadership can change, so pending rows are reconsidered at least this often. */
    private static final long TICK_MILLIS = 50;

    private static final long FIRST_BACKOFF_MILLIS = 1_000;
    private static final long MAX_BACKOFF_MILLIS = 300_000;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

    private final RaftNode node;
    private final TaskHandlers tasks;
    private final StateGate gate;
    private final TimerTable table;
    private final TaskProposer proposer;
    private final TaskCounts counts;
    private final ScheduledExecutorService thread = DaemonThreads.executor("raftify-timers", 1);
    private final EffectExecutor effects = new EffectExecutor();
    private final AtomicBoolean passQueued = new AtomicBoolean();
    private final Set<String> reportedHeldBack = new HashSet<>();

    private volatile boolean active;
    private @Nullable Future<?> tick;
    private long term;
    private long now;
    private int proposals;
    private int runningEffects;

    TimerRunner(RaftNode node, TaskHandlers tasks, StateGate gate, TaskProposer proposer, TaskCounts counts) {
        this.node = node;
        this.tasks = tasks;
        this.gate = gate;
        this.table = tasks.table();
        this.proposer = proposer;
        this.counts = counts;
    }

    void start() {
        active = true;
        table.onEarlierRow(this::wake);
        wake();
    }

    /** Starts nothing new. Work in flight continues. */
    void pause() {
        active = false;
    }

    private void wake() {
        if (passQueued.compareAndSet(false, true)) {
            thread.execute(this::pass);
        }
    }

    private void pass() {
        passQueued.set(false);
        if (tick != null) {
            tick.cancel(false);
        }
        if (!active || table.size() == 0) {
            return;
        }
        long wait = TICK_MILLIS;
        try {
            if (table.nextAttempt() <= readTime() && leadsWithCurrentState()) {
                startReadyRows();
            }
            long next = table.nextAttempt();
            wait = next > now ? Math.min(next - now, TICK_MILLIS) : TICK_MILLIS;
        } catch (RaftException unavailable) {
            log.debug("Timers wait for a quorum", unavailable);
        } catch (RuntimeException unexpected) {
            log.warn("Could not start the timers that are due; retrying in a second.", unexpected);
            wait = FIRST_BACKOFF_MILLIS;
        } finally {
            tick = thread.schedule(this::wake, wait, TimeUnit.MILLISECONDS);
        }
    }

    /** Keeps the last reading while the member is not running. */
    private long readTime() {
        try {
            now = node.clusterTime().toEpochMilli();
        } catch (ReadUnavailableException stopped) {
            log.trace("Cluster time is not available", stopped);
        }
        return now;
    }

    /** A new leader first applies its predecessors' entries, or it would repeat effects that they have completed. */
    private boolean leadsWithCurrentState() {
        NodeStatus status = node.status();
        if (!status.leading() || gate.broken() != null) {
            return false;
        }
        if (status.term() != term) {
            Waiting.await(node.readIndex(READ_TIMEOUT), READ_TIMEOUT, ReadUnavailableException::new);
            term = status.term();
            return leadsWithCurrentState();
        }
        return true;
    }

    private void startReadyRows() {
        List<String> effectTasks = new ArrayList<>();
        List<String> timerTasks = new ArrayList<>();
        for (String task : table.readyTasks(now)) {
            if (tasks.effect(task) != null) {
                effectTasks.add(task);
            } else if (!isHeldBack(task)) {
                timerTasks.add(task);
            }
        }
        TimerTable.Slot slot;
        // Effects first: a backlog of timers would leave no room for their completions.
        while (runningEffects < EffectExecutor.THREADS
                && proposals < MAX_PROPOSALS
                && (slot = table.claim(effectTasks, now)) != null) {
            perform(slot);
        }
        while (proposals < MAX_PROPOSALS && (slot = table.claim(timerTasks, now)) != null) {
            propose(slot);
        }
    }

    private boolean isHeldBack(String task) {
        ReplicatedMethod timer = tasks.timer(task);
        String reason = timer == null ? null : proposer.heldBack(timer);
        if (reason == null) {
            reportedHeldBack.remove(task);
        } else if (reportedHeldBack.add(task)) {
            log.warn("Timers of the task '{}' are due, but have to wait. {}", task, reason);
        }
        return reason != null;
    }

    private void perform(TimerTable.Slot slot) {
        if (slot.performed) {
            propose(slot);
            return;
        }
        TimerRow row = slot.row;
        Attempt attempt = new Attempt(row.id().toString(), term);
        runningEffects++;
        effects.run(
                Objects.requireNonNull(tasks.effect(row.task())),
                row.key(),
                attempt,
                failure -> thread.execute(() -> attemptEnded(slot, failure)));
    }

    private void attemptEnded(TimerTable.Slot slot, @Nullable Throwable failure) {
        runningEffects--;
        wake();
        if (failure == null) {
            counts.completed(slot.row.task()).increment();
            slot.performed = true;
            propose(slot);
            return;
        }
        int failures = slot.failures + 1;
        slot.failures = failures;
        counts.failures(slot.row.task()).increment();
        table.release(slot, readTime() + backoffMillis(failures));
        FailureLog.warn(
                log,
                "Attempt " + failures + " of the effect '" + slot.row.task() + "' (id " + slot.row.id()
                        + ") failed. It is retried in " + backoffMillis(failures) / 1_000
                        + " s, unless a command cancels it.",
                failure);
    }

    static long backoffMillis(int failures) {
        return Math.min(MAX_BACKOFF_MILLIS, FIRST_BACKOFF_MILLIS << Math.min(failures - 1, Integer.SIZE));
    }

    /** Fires a timer, or removes the row of a performed effect or a retired task. */
    private void propose(TimerTable.Slot slot) {
        TimerRow row = slot.row;
        ReplicatedMethod timer = tasks.timer(row.task());
        CompletableFuture<?> outcome;
        try {
            outcome = timer == null
                    ? proposer.propose(TaskHandlers.COMPLETE, new Object[] {row.task(), row.key(), row.index()})
                    : proposer.propose(timer, arguments(timer, row.key()));
        } catch (RuntimeException ofAListener) {
            outcome = CompletableFuture.failedFuture(ofAListener);
        }
        proposals++;
        var unused = outcome.whenCompleteAsync((value, failure) -> proposalEnded(slot, failure), thread);
    }

    private static @Nullable Object[] arguments(ReplicatedMethod timer, String key) {
        @Nullable Object[] arguments = new @Nullable Object[timer.method().getParameterCount()];
        arguments[timer.contextParameter() == 0 ? 1 : 0] = key;
        return arguments;
    }

    private void proposalEnded(TimerTable.Slot slot, @Nullable Throwable failure) {
        proposals--;
        wake();
        // After a success, the row is still there only if the entry's time was before the estimate.
        table.release(slot, readTime() + (failure == null ? TICK_MILLIS : FIRST_BACKOFF_MILLIS));
        String task = slot.row.task();
        if (failure instanceof RaftException) {
            log.debug("An entry for the task '{}' was not committed, and is retried", task, failure);
        } else if (failure != null) {
            counts.failures(task).increment();
            FailureLog.warn(
                    log,
                    "The timer '" + task + "' with the key '" + slot.row.key().replaceAll("\\p{Cc}", "?")
                            + "' has failed. A handler that throws does not run again; to retry, catch the exception and schedule another timer.",
                    failure);
        } else if (tasks.timer(task) != null && !slot.row.equals(table.get(slot.row.name()))) {
            counts.completed(task).increment();
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        effects.close();
    }
}
