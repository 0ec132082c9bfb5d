package io.raftify.replication.lost;

import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A call in the application's code that receives or passes copies, and what was reported about it. Thread-safe. */
final class Place {

    static final int MAX_COPIES = 1000;

    /** A larger copy counts as several. */
    private static final int BYTES_PER_COPY = 32 * 1024;

    private static final Logger log = LoggerFactory.getLogger(Place.class.getPackageName());

    private final String method;
    private final Callers callers;
    private final boolean ignored;
    private final AtomicLong copies = new AtomicLong();
    private final AtomicBoolean reportedSize = new AtomicBoolean();
    private final Map<Loss, Set<String>> reported = new EnumMap<>(Loss.class);
    private final Map<Loss, Set<String>> lostInTest = new EnumMap<>(Loss.class);

    /** @param method the method that is called, as in {@code Rooms.find} */
    Place(String method, Callers callers, boolean ignored) {
        this.method = method;
        this.callers = callers;
        this.ignored = ignored;
    }

    Callers callers() {
        return callers;
    }

    boolean isWatched() {
        return !ignored && copies.get() < MAX_COPIES;
    }

    void count(long bytes) {
        copies.addAndGet(1 + bytes / BYTES_PER_COPY);
    }

    void reportTooLarge() {
        if (!reportedSize.getAndSet(true)) {
            log.info(
                    "A lost change can go unreported, because {} returned a copy to {} that is too large to watch in full. To check that place, run it with less data.",
                    method,
                    callers.describe());
        }
    }

    void reportStateTooLarge() {
        if (!reportedSize.getAndSet(true)) {
            log.info(
                    "A lost change can go unreported, because the state or the result is too large to see what {} does with the arguments from {}. To check that place, run it with less data.",
                    method,
                    callers.describe());
        }
    }

    /** Warns unless earlier warnings have named all these fields. */
    synchronized void report(Loss loss, Set<String> changed) {
        lostInTest.computeIfAbsent(loss, key -> new TreeSet<>()).addAll(changed);
        if (reported.computeIfAbsent(loss, key -> new HashSet<>()).addAll(changed)) {
            log.warn("{}", message(loss, changed));
        }
    }

    /** Describes what was lost since the previous test, and renews the limit for the next one. */
    synchronized Optional<String> endTest() {
        Optional<String> lost = lostInTest.entrySet().stream()
                .map(entry -> message(entry.getKey(), entry.getValue()))
                .reduce((first, second) -> first + System.lineSeparator() + second);
        lostInTest.clear();
        copies.set(0);
        return lost;
    }

    private String message(Loss loss, Set<String> changed) {
        return String.join(", ", changed) + (changed.size() == 1 ? " was" : " were")
                + " changed on a copy, and the change is lost. " + loss.explain(method, callers.describe())
                + " If the change is deliberate, add the method that makes it ("
                + String.join(" or ", callers.names()) + ") to '" + WatchSettings.IGNORE + "'.";
    }
}
