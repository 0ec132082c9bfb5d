package io.raftify.coordination;

import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Waits for ShedLock's jobs in the shutdown phase of the schedulers, not all of which do. Spring limits the wait to {@code
 * spring.lifecycle.timeout-per-shutdown-phase}. No bean may depend on this one: Spring would stop it early, and count it as this one.
 */
final class ShedLockLifecycle implements SmartLifecycle {

    private final ShedLockJobs jobs;
    private volatile boolean running;

    ShedLockLifecycle(ShedLockJobs jobs) {
        this.jobs = jobs;
    }

    @Override
    public int getPhase() {
        return ExecutorConfigurationSupport.DEFAULT_PHASE;
    }

    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public void stop(Runnable callback) {
        stop();
        jobs.whenFinished(callback);
    }
}
