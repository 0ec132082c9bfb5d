package io.raftify.benchmarks.peers;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/** What Aeron's threads do without work. The mode holds for the whole process, and can change while it runs. */
final class AeronIdling implements IdleStrategy {

    enum Mode {
        /** The fastest strategy where threads outnumber cores. It keeps every core busy. */
        YIELD,
        /** Aeron's default. */
        BACK_OFF,
        /** While another system is measured. Unlike a stopped process, a sleeping one trips none of Aeron's timeouts. */
        SLEEP
    }

    static final Duration SLEEP = Duration.ofMillis(100);

    static volatile Mode mode = Mode.BACK_OFF;

    private final IdleStrategy backOff = new BackoffIdleStrategy();

    @Override
    public void idle(int workCount) {
        if (workCount > 0) {
            reset();
        } else {
            idle();
        }
    }

    @Override
    public void idle() {
        switch (mode) {
            case YIELD -> YieldingIdleStrategy.INSTANCE.idle();
            case BACK_OFF -> backOff.idle();
            case SLEEP -> LockSupport.parkNanos(SLEEP.toNanos());
        }
    }

    @Override
    public void reset() {
        backOff.reset();
    }
}
