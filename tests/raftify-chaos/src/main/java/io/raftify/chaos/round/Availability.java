package io.raftify.chaos.round;

import java.time.Duration;

/** Measures the longest time in which no write succeeded on any member, from its creation on. Thread-safe. */
final class Availability {

    private static final Hiccups HICCUPS = new Hiccups();

    private long writes;
    private long lastWrite = System.nanoTime();
    private Duration longest = Duration.ZERO;
    private Duration longestWhileRunning = Duration.ZERO;

    /** A write succeeded, or the measurement ends. */
    synchronized void endOutage() {
        long now = System.nanoTime();
        Duration outage = Duration.ofNanos(now - lastWrite);
        longest = max(longest, outage);
        longestWhileRunning = max(longestWhileRunning, outage.minus(HICCUPS.since(lastWrite)));
        lastWrite = now;
        writes++;
    }

    synchronized long writes() {
        return writes;
    }

    synchronized Duration longestOutage() {
        return longest;
    }

    /** Without the time in which the machine gave this process no processor. */
    synchronized Duration longestOutageWhileRunning() {
        return longestWhileRunning;
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
