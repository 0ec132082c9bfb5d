package io.raftify.coordination;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A claim that has got its lock. It ends once: released by its holder, or lost. Thread-safe. */
final class HeldLease implements Lease {

    private static final Logger log = LoggerFactory.getLogger(LockClient.class);

    private enum State {
        HELD,
        RELEASED,
        LOST
    }

    private final LockClient client;
    private final Claim claim;
    private final Runnable leaveQueue;
    private final long acquiredAt = System.nanoTime();
    private final AtomicBoolean closed = new AtomicBoolean();

    private final List<Runnable> callbacks = new ArrayList<>();
    private State state = State.HELD;

    HeldLease(LockClient client, Claim claim, Runnable leaveQueue) {
        this.client = client;
        this.claim = claim;
        this.leaveQueue = leaveQueue;
    }

    String name() {
        return claim.name();
    }

    long heldNanos() {
        return System.nanoTime() - acquiredAt;
    }

    LossCause lossCause() {
        return claim.lossCause();
    }

    @Override
    public long token() {
        return claim.token();
    }

    @Override
    public boolean valid() {
        return claim.alive();
    }

    @Override
    public void limitHoldTime(Duration maxHoldTime) {
        if (maxHoldTime.isNegative() || maxHoldTime.isZero()) {
            throw new IllegalArgumentException("The maximum hold time of lock '" + Arguments.printable(name())
                    + "' must be positive, but is " + maxHoldTime + ".");
        }
        claim.limit(acquiredAt, TimeUnit.NANOSECONDS.convert(maxHoldTime));
    }

    @Override
    public void onLost(Runnable callback) {
        Objects.requireNonNull(callback, "The callback must not be null.");
        State current;
        synchronized (this) {
            current = state;
            if (current == State.HELD) {
                callbacks.add(callback);
            }
        }
        if (current == State.LOST) {
            client.leases().runCallback(this, callback);
        }
    }

    /** Renews the lease now, and returns whether it is still valid. */
    boolean extend(Duration minTtl) {
        if (valid()) {
            client.extend(claim, minTtl);
        }
        return valid();
    }

    /** Has the lock released in the background, because nobody is left to unlock it. */
    void abandon() {
        claim.end(LossCause.THREAD_ENDED);
    }

    /** Reports the loss of a lease that has ended without being closed. */
    void check() {
        if (!valid() && !closed.get()) {
            finish(State.LOST);
        }
    }

    /** Returns false if the lock had been lost. */
    boolean unlock() {
        if (closed.getAndSet(true)) {
            return true;
        }
        boolean released = client.release(claim, true);
        finish(released ? State.RELEASED : State.LOST);
        return released;
    }

    private void finish(State end) {
        List<Runnable> due;
        synchronized (this) {
            if (state != State.HELD) {
                return;
            }
            state = end;
            due = List.copyOf(callbacks);
            callbacks.clear();
        }
        leaveQueue.run();
        client.leases().remove(this, end == State.LOST);
        if (end == State.LOST) {
            due.forEach(callback -> client.leases().runCallback(this, callback));
        }
    }

    @Override
    public void close() {
        if (!unlock()) {
            log.warn(
                    "Lock '{}' (token {}) was lost before it was closed: {}. Another holder may have run at the same time",
                    Arguments.printable(name()),
                    token(),
                    lossCause().description());
        }
    }

    @Override
    public String toString() {
        return "Lease[" + Arguments.printable(name()) + ", token " + token() + "]";
    }
}
