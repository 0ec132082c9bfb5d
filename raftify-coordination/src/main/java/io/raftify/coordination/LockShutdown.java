package io.raftify.coordination;

import org.springframework.context.SmartLifecycle;

/** Fails the waiters of locks in the first phase of a shutdown, before a web server waits for their requests. */
final class LockShutdown implements SmartLifecycle {

    private final LockClient client;
    private volatile boolean running;

    LockShutdown(LockClient client) {
        this.client = client;
    }

    @Override
    public void start() {
        running = true;
        client.allowWaiting();
    }

    @Override
    public void stop() {
        running = false;
        client.stopWaiting();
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
