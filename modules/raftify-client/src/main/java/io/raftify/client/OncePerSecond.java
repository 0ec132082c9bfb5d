package io.raftify.client;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Limits how often something is done. Thread-safe. */
final class OncePerSecond {

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final AtomicLong last = new AtomicLong(System.nanoTime() - SECOND);

    boolean isDue(long now) {
        long before = last.get();
        return now - before >= SECOND && last.compareAndSet(before, now);
    }
}
