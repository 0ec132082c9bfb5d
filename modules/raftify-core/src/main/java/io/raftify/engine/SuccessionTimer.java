package io.raftify.engine;

import io.raftify.member.common.MemberThreads;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the checks of {@link Succession} on their own thread, because a candidate waits for its disk. */
final class SuccessionTimer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(SuccessionTimer.class);

    private final String self;
    private final Succession succession;
    private final OnlyVoter onlyVoter;
    private final Duration electionTimeout;
    private final ScheduledThreadPoolExecutor thread;
    private final AtomicBoolean woken = new AtomicBoolean();

    /** Confined to the thread. */
    private @Nullable Future<?> next;

    SuccessionTimer(String self, Succession succession, OnlyVoter onlyVoter, Duration electionTimeout) {
        this.self = self;
        this.succession = succession;
        this.onlyVoter = onlyVoter;
        this.electionTimeout = electionTimeout;
        this.thread = MemberThreads.clock(self + "-election");
        thread.setRemoveOnCancelPolicy(true);
    }

    /** Checks now, and from then on whenever a check is due. Does not block. */
    void wake() {
        if (woken.compareAndSet(false, true)) {
            try {
                thread.execute(this::check);
            } catch (RejectedExecutionException closed) {
                log.trace("Member {} has stopped and stands for no election", self);
            }
        }
    }

    /** Runs an action that may wait for the disk, unless the member stops before. */
    void after(Duration delay, Runnable action) {
        var unused = thread.schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void check() {
        woken.set(false);
        if (next != null) {
            next.cancel(false);
        }
        long pause = electionTimeout.toNanos();
        try {
            onlyVoter.unblockElection();
            pause = succession.check(System.nanoTime());
        } catch (RuntimeException failed) {
            if (!thread.isShutdown()) {
                log.warn(
                        "Member {} could not stand for election, and retries after the election timeout", self, failed);
            }
        }
        if (!thread.isShutdown()) {
            next = thread.schedule(this::check, pause, TimeUnit.NANOSECONDS);
        }
    }

    /** Does not interrupt, because the engine may be storing a term on this thread. */
    @Override
    public void close() {
        thread.shutdown();
    }

    /** To be called when the engine has stopped. A candidate may be waiting for its log, which never answers now. */
    void interrupt() {
        thread.shutdownNow();
    }
}
