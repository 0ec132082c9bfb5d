package io.raftify.replication.observe;

import io.raftify.internal.DaemonThreads;
import io.raftify.replication.CommandInProgress;
import io.raftify.replication.ReplicatedMethod;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports commands that run too long, or wait too long for queries to end, with the stack trace of their thread. Such a command
 * delays every later one on its member. It is never interrupted: it would then fail on one member and succeed on another. If it
 * hangs on all members, the remedy is a build of the application in which it ends.
 *
 * <p>Written by the thread that applies commands, read by any.
 */
public final class CommandWatch implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(CommandWatch.class);

    static final String WAITING = "waiting for queries to finish";
    static final String ADVICE =
            "A query that scans stored maps runs beside commands if it is a @ReplicatedQuery(snapshot = true).";

    private volatile @Nullable Running running;
    private volatile long patienceNanos = Long.MAX_VALUE;
    private final Stalls stalls = new Stalls();

    private final ScheduledExecutorService clock = DaemonThreads.executor("raftify-command-watchdog", 1);

    /**
     * Looks from now on whether a command does not come to an end, and reports it for as long as it does not.
     *
     * @param patience with a command, after which its callers have left
     */
    public void begin(Duration patience) {
        patienceNanos = patience.toNanos();
        long millis = Math.max(1, patience.toMillis());
        var unused = clock.scheduleWithFixedDelay(() -> report(patience), millis, millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        clock.shutdownNow();
    }

    /** It is its turn, once the queries that run have ended. */
    public void waits(ReplicatedMethod method, long index) {
        running = new Running(method, index, System.nanoTime(), Thread.currentThread(), true);
    }

    /** The command's arguments are read, before its turn. */
    public void reads(ReplicatedMethod method, long index) {
        running = new Running(method, index, System.nanoTime(), Thread.currentThread(), false);
    }

    /** It begins. */
    public void begun() {
        Running waited = running;
        if (waited != null) {
            long now = System.nanoTime();
            running = new Running(waited.method, waited.index, now, waited.thread, false);
            noteIfLong(waited, now);
        }
    }

    public void ended() {
        Running ran = running;
        running = null;
        if (ran != null) {
            noteIfLong(ran, System.nanoTime());
        }
    }

    private void noteIfLong(Running ran, long now) {
        if (now - ran.since >= Stalls.SHORTEST_NANOS) {
            stalls.add(stall(ran, now));
        }
    }

    private static Stalls.Stall stall(Running ran, long now) {
        return new Stalls.Stall(ran.waits ? WAITING : "running '" + ran.method.command() + "'", ran.since, now);
    }

    Stalls stalls() {
        return stalls;
    }

    /** What the apply thread is doing now; null between commands. */
    Stalls.@Nullable Stall currentStall() {
        Running now = running;
        return now == null ? null : stall(now, System.nanoTime());
    }

    /** Of the command that is being applied; null if there is none. */
    public @Nullable CommandInProgress inProgress() {
        Running now = running;
        return now == null || now.waits
                ? null
                : new CommandInProgress(
                        now.method.command(), now.index, Duration.ofNanos(System.nanoTime() - now.since));
    }

    /** Whether a command has been running, or waiting for queries, for longer than its callers wait. */
    public boolean isStuck() {
        Running now = running;
        return now != null && System.nanoTime() - now.since >= patienceNanos;
    }

    private void report(Duration patience) {
        Running now = running;
        if (now == null) {
            return;
        }
        Duration duration = Duration.ofNanos(System.nanoTime() - now.since);
        if (duration.compareTo(patience) < 0) {
            return;
        }
        if (now.waits) {
            log.warn(
                    "The {} in entry {} has been waiting for {} s for queries on this member to end. A command runs alone,"
                            + " so a query that does not end holds up every command here. Look for a @ReplicatedQuery in a"
                            + " thread dump, and see that it ends. {}",
                    now.method,
                    now.index,
                    duration.toSeconds(),
                    ADVICE);
            return;
        }
        StringBuilder doing = new StringBuilder();
        for (StackTraceElement element : now.thread.getStackTrace()) {
            doing.append(System.lineSeparator()).append("\tat ").append(element);
        }
        // It may have ended while its thread was asked; then this is the trace of another.
        if (running == now) {
            log.warn(
                    "The {} has been running for {} s in entry {}. This member applies no later command until it"
                            + " ends, and it cannot be skipped. If the other members have applied it, look for a cause on this"
                            + " machine, such as a hanging disk or blocked log output. If it hangs on all members, deploy a"
                            + " version in which it ends. It is here:{}",
                    now.method,
                    duration.toSeconds(),
                    now.index,
                    doing);
        }
    }

    /** @param waits for queries, and has not begun */
    private record Running(ReplicatedMethod method, long index, long since, Thread thread, boolean waits) {}
}
