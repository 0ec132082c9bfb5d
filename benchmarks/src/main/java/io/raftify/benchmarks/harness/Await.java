package io.raftify.benchmarks.harness;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Bounded polling. */
public final class Await {

    public static final Duration LIMIT = Duration.ofMinutes(15);

    private Await() {}

    public static void until(String event, Callable<Boolean> condition) throws Exception {
        long started = System.nanoTime();
        while (!condition.call()) {
            if (System.nanoTime() - started > LIMIT.toNanos()) {
                throw new TimeoutException("Waited " + LIMIT.toMinutes() + " minutes for " + event + ".");
            }
            Thread.sleep(20);
        }
    }
}
