package io.raftify.replication.events;

import org.springframework.context.SmartLifecycle;

/** Fails the waiters of {@code StateWatch} in the first phase of a shutdown, before a web server waits for their requests. */
public final class WaitersLifecycle implements SmartLifecycle {

    private final StateWaiters waiters;
    private volatile boolean running;

    public WaitersLifecycle(StateWaiters waiters) {
        this.waiters = waiters;
    }

    @Override
    public void start() {
        running = true;
        waiters.resume();
    }

    @Override
    public void stop() {
        running = false;
        waiters.suspend();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public boolean isPauseable() {
        return false;
    }
}
