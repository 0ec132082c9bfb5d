package io.raftify.test;

import io.raftify.annotation.Attempt;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The system outside the cluster in {@link TaskRounds}. It fences by position, and records every broken guarantee. Thread-safe. */
@NullMarked
final class TaskReceiver {

    static final long SEED = Long.getLong("raftify.test.seed", 1);

    /** @param member the bean of one process */
    record Run(Object member, String task, String key, Attempt attempt) {}

    /** Keeps one run in flight. */
    record Hold(CompletableFuture<Boolean> reached, CompletableFuture<Boolean> released) {}

    private record Price(long position, long value) {}

    private final List<String> violations = new ArrayList<>();
    private final List<Run> running = new ArrayList<>();
    private final Set<String> succeeded = new HashSet<>();
    private final Map<String, Hold> holds = new HashMap<>();
    private final Map<String, Price> prices = new HashMap<>();
    private final List<String> events = new ArrayList<>();
    private final Map<String, String> occurrences = new HashMap<>();
    private final Map<String, NavigableSet<Instant>> recurred = new HashMap<>();
    private final Set<String> letters = new HashSet<>();
    private long eventPosition;
    private boolean graceful;
    private boolean acceptsLetters;

    /** True for one in {@code count} of the subjects, the same in every run with this seed. */
    static boolean oneIn(int count, String subject) {
        return Math.floorMod(((subject.hashCode() + SEED) * 0x9E3779B97F4A7C15L) >>> 32, count) == 0;
    }

    /** While no member crashes or is unreachable, runs must neither overlap nor repeat across members either. */
    synchronized void setGraceful(boolean graceful) {
        this.graceful = graceful;
        succeeded.clear();
    }

    synchronized void begin(Run run) {
        for (Run other : running) {
            if (other.task().equals(run.task())
                    && (other.key().equals(run.key()) || run.task().equals(TaskWorkload.EVENT))
                    && (graceful || other.member().equals(run.member()))) {
                violations.add(run + " overlaps " + other);
            }
        }
        if (graceful && succeeded.contains(run.attempt().id())) {
            violations.add(run + " repeats an effect that has succeeded");
        }
        running.add(run);
    }

    synchronized void end(Run run, boolean success) {
        running.remove(run);
        if (success) {
            succeeded.add(run.attempt().id());
        }
    }

    synchronized Hold holdNextRun(String key) {
        Hold hold = new Hold(new CompletableFuture<>(), new CompletableFuture<>());
        holds.put(key, hold);
        return hold;
    }

    synchronized @Nullable Hold takeHold(String key) {
        return holds.remove(key);
    }

    synchronized void putPrice(String item, long value, long position) {
        prices.merge(item, new Price(position, value), (old, offered) -> position > old.position() ? offered : old);
    }

    synchronized void addEvent(String event, long position) {
        if (position > eventPosition) {
            eventPosition = position;
            events.add(event);
        }
    }

    synchronized void addLetter(String key) {
        if (!acceptsLetters) {
            throw new IllegalStateException("rejected " + key);
        }
        letters.add(key);
    }

    /** Also forgets the letters that have arrived. */
    synchronized void acceptLetters(boolean accepts) {
        acceptsLetters = accepts;
        letters.clear();
    }

    /** @param occurrence the log index of a timer, or the id of an effect: the same on every member, and in a replay or retry */
    synchronized void checkRun(String task, String key, String occurrence, Instant now) {
        String first = Objects.requireNonNullElse(occurrences.putIfAbsent(task + key, occurrence), occurrence);
        if (!first.equals(occurrence)) {
            violations.add(task + " ran twice for " + key + ": " + first + " and " + occurrence);
        }
        if (now.isBefore(Instant.parse(key))) {
            violations.add(task + " ran for " + key + " at " + now);
        }
    }

    synchronized void addRun(String task, String key) {
        recurred.computeIfAbsent(task, name -> new TreeSet<>()).add(Instant.parse(key));
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    synchronized List<Run> running() {
        return List.copyOf(running);
    }

    synchronized Map<String, Long> prices() {
        Map<String, Long> values = new HashMap<>();
        prices.forEach((item, price) -> values.put(item, price.value()));
        return values;
    }

    synchronized List<String> events() {
        return List.copyOf(events);
    }

    synchronized Set<String> letters() {
        return Set.copyOf(letters);
    }

    synchronized List<Instant> runs(String task) {
        return List.copyOf(recurred.getOrDefault(task, new TreeSet<>()));
    }
}
