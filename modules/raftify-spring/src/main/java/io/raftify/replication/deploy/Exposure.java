package io.raftify.replication.deploy;

import io.raftify.node.ReadUnavailableException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The one gate, as the threads of the application see it. It is open until a member starts, and it closes before a command that may not
 * leave the member changes anything. Thread-safe.
 */
public final class Exposure {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** How long an outcome, an event or an effect waits for a write of another thread. It is then tried again later. */
    private static final Duration WRITE_WAIT = Duration.ofSeconds(1);

    /** How long the next entry waits for the queries that a seal has let through. */
    private static final long START_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * What may leave the member.
     *
     * @param through the last command whose outcome, events and effects may leave it
     * @param current whether a linearizable query may read the state
     * @param stale whether any other query may
     */
    record Gate(long through, boolean current, boolean stale) {
        static final Gate OPEN = new Gate(Long.MAX_VALUE, true, true);
    }

    private final Fence fence = new Fence();
    private final AtomicLong arrived = new AtomicLong();
    private final AtomicLong left = new AtomicLong();
    private volatile Gate gate = Gate.OPEN;
    private final AtomicLong replacements = new AtomicLong();
    private volatile long lastCommand;

    /** The last command that has had the state lock. The one in {@link #lastCommand} may still wait for that lock. */
    private volatile long lastChange;

    private volatile @Nullable ExposureLimit limit;
    private volatile Runnable wake = () -> {};
    private volatile Supplier<@Nullable String> obstacle = () -> null;
    private volatile Supplier<String> cause = () -> "";

    private volatile BooleanSupplier compared = () -> true;

    /** The queries up to this number have been let through, and the state stays as it is until they have started. */
    private volatile long admitted;

    private long admittedAt;

    /**
     * Connects the gate to a member.
     *
     * @param wake is told that a query waits or has started
     * @param obstacle gives the reason why waiting is of no use, or null
     * @param cause says what the member waits for
     */
    void connect(Runnable wake, Supplier<@Nullable String> obstacle, Supplier<String> cause, ExposureLimit limit) {
        this.limit = limit;
        this.wake = wake;
        this.obstacle = obstacle;
        this.cause = cause;
    }

    /** See {@link LeaderAnswers#areCompared}. */
    void compareWith(BooleanSupplier leaderAnswers) {
        compared = leaderAnswers;
    }

    void set(Gate now) {
        if (!now.equals(gate)) {
            gate = now;
            synchronized (this) {
                notifyAll();
            }
        }
    }

    Gate gate() {
        return gate;
    }

    Fence fence() {
        return fence;
    }

    void running(long command) {
        lastCommand = command;
    }

    void replaced(long command) {
        replacements.incrementAndGet();
        lastCommand = command;
        lastChange = command;
        fence.replaced(command);
    }

    /** The running command has got the state lock. */
    public void changing() {
        lastChange = lastCommand;
    }

    long lastCommand() {
        return lastCommand;
    }

    /** Whether the outcome, the events and the effects of that command may leave the member. */
    public boolean mayExpose(long command) {
        return command <= gate.through;
    }

    /** The same, for a caller that then lets them out. The member first records that it has done so. */
    public boolean release(long command) {
        ExposureLimit connected = limit;
        // The fence comes last, because the leader can step aside during a write that hangs.
        return mayExpose(command) && (connected == null || connected.admit(command, WRITE_WAIT)) && fence.pass(command);
    }

    /**
     * Like {@link #mayRead}, for a query that then reads. The caller must hold the state lock.
     *
     * @throws ReadUnavailableException if the member cannot record that within the timeout
     */
    public boolean releaseState(boolean current, Duration timeout) {
        if (!mayRead(current)) {
            return false;
        }
        // Without peers, a weaker query may read a state that is not confirmed, and that never counts.
        long command = lastChange;
        if (!mayExpose(command)) {
            return fence.allows(command);
        }
        ExposureLimit connected = limit;
        if (connected != null && !connected.admitWithin(command, timeout)) {
            throw new ReadUnavailableException(
                    "The query was not answered, because this member cannot write its replay record. Ask another member, and check"
                            + " this member's disk.");
        }
        return fence.pass(command);
    }

    /**
     * Whether a query may read the state. The caller must hold the state lock.
     *
     * @param current whether the query is linearizable
     */
    public boolean mayRead(boolean current) {
        return current ? compared.getAsBoolean() && gate.current : gate.stale;
    }

    /** How often the state has been replaced. */
    public long replacements() {
        return replacements.get();
    }

    /**
     * Waits until what the caller has read of the state so far may leave the member.
     *
     * @param before the {@link #replacements} before the caller began to read
     * @param source the command that the caller acts on, which is then {@linkplain #release released}
     * @return false if that takes too long, or if the state has been replaced since
     */
    public boolean awaitCommandsSoFar(long before, long source, Duration timeout) {
        long command = lastCommand;
        // A state from a backup has commands of another log, whose indexes can be higher.
        return await(() -> mayExpose(command), timeout, () -> false)
                && replacements.get() == before
                && release(Math.min(source, command));
    }

    /**
     * Asks for a seal, and waits until a query {@linkplain #mayRead may read}.
     *
     * @param givesUp ends the wait as the timeout would
     * @return to be run once the query holds the state lock, or has given up
     * @throws ReadUnavailableException if that takes too long
     */
    public Runnable awaitReading(boolean current, Duration timeout, BooleanSupplier givesUp) {
        arrived.incrementAndGet();
        AtomicBoolean done = new AtomicBoolean();
        Runnable started = () -> {
            if (!done.getAndSet(true) && left.incrementAndGet() == admitted) {
                wake.run();
            }
        };
        wake.run();
        if (!timeout.isZero() && await(() -> mayRead(current) && fence.allows(lastChange), timeout, givesUp)) {
            return started;
        }
        started.run();
        throw new ReadUnavailableException(
                "The query was not answered, because this member's state is not confirmed. " + cause.get());
    }

    private boolean await(BooleanSupplier condition, Duration timeout, BooleanSupplier givesUp) {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            while (!condition.getAsBoolean()) {
                if (System.nanoTime() - deadline >= 0 || obstacle.get() != null || givesUp.getAsBoolean()) {
                    return false;
                }
                synchronized (this) {
                    if (!condition.getAsBoolean()) {
                        TimeUnit.NANOSECONDS.timedWait(this, POLL_NANOS);
                    }
                }
            }
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    boolean isAwaited() {
        return left.get() < arrived.get();
    }

    /** Called between entries, like the next method. */
    void admitReaders() {
        admitted = arrived.get();
        admittedAt = System.nanoTime();
    }

    boolean holdsEntries() {
        return left.get() < admitted && System.nanoTime() - admittedAt < START_NANOS;
    }
}
