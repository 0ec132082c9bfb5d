package io.raftify.replication.lost;

import io.raftify.replication.isolation.PartsReader;
import io.raftify.replication.isolation.PlainContainers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * Holds a bounded number of copies, and decides when a change counts as lost. That decision uses no scope of a framework, so it is the
 * same for a request, a message, a scheduled job and a plain thread. Thread-safe.
 */
final class WatchedCopies {

    static final long MAX_BYTES = 8L * 1024 * 1024;

    /** Each copy counts as at least this large, which limits their number. */
    private static final long MIN_COPY_BYTES = MAX_BYTES / 1000;

    private static final int SAMPLED_ELEMENTS = 100;

    /** How long a changed copy must stay the same. Meanwhile another thread can change it further, or save it. */
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(2);

    /** How long code that is still running may take to save a change. */
    private static final Duration MAX_UNSAVED = Duration.ofSeconds(30);

    private static final Duration MAX_AGE = Duration.ofMinutes(10);

    private final Supplier<PartsReader> reader;
    private final LongSupplier nanoTime;

    /** The oldest first. */
    private final Deque<WatchedCopy> copies = new ConcurrentLinkedDeque<>();

    WatchedCopies(Supplier<PartsReader> reader, LongSupplier nanoTime) {
        this.reader = reader;
        this.nanoTime = nanoTime;
    }

    void add(Object copy, Origin origin) {
        Place place = origin.place();
        if (!place.isWatched()) {
            return;
        }
        ObjectGraph graph = ObjectGraph.of(copy, reader.get(), WatchedCopy.MAX_BYTES);
        place.count(graph.bytes());
        if (!graph.isComplete()) {
            // An incomplete graph would keep all the objects that it has not counted.
            place.reportTooLarge();
            graph = ObjectGraph.of(firstElements(copy, graph), reader.get(), WatchedCopy.MAX_BYTES);
        }
        if (graph.isComplete()) {
            addIfItFits(
                    new WatchedCopy(origin, Loss.RETURNED_COPY, Set.of(), graph, reader.get(), nanoTime.getAsLong()));
        }
    }

    /** Watches those objects in the arguments of which a command has stored a copy. */
    void addStored(List<@Nullable Object> arguments, Set<Identity> stored, Set<String> exempt, Origin origin) {
        ObjectGraph graph = ObjectGraph.of(arguments, reader.get(), WatchedCopy.MAX_BYTES);
        if (graph.isComplete()) {
            graph.baselines().keySet().retainAll(stored);
            addIfItFits(
                    new WatchedCopy(origin, Loss.STORED_ARGUMENT, exempt, graph, reader.get(), nanoTime.getAsLong()));
        }
    }

    private void addIfItFits(WatchedCopy copy) {
        if (shrinkTo(MAX_BYTES - weightOf(copy), Origin::includesCurrentThread)) {
            copies.add(copy);
        }
    }

    Stream<Identity> watchedAmong(Set<Identity> objects) {
        return copies.stream()
                .filter(copy -> copy.sharesObjectWith(objects))
                .flatMap(copy -> copy.objects().stream())
                .filter(objects::contains);
    }

    /** A container that may load its elements is not asked. The entities that the walk has found in its fields stand for them. */
    private static List<?> firstElements(Object copy, ObjectGraph walked) {
        if (PlainContainers.isPlain(copy)) {
            return PlainContainers.contents(copy, SAMPLED_ELEMENTS);
        }
        if (!isContainer(copy)) {
            return List.of();
        }
        return walked.baselines().values().stream()
                .filter(baseline -> baseline.isEntity() && !isContainer(baseline.object()))
                .map(Baseline::object)
                .limit(SAMPLED_ELEMENTS)
                .toList();
    }

    private static boolean isContainer(Object value) {
        return value instanceof Collection<?> || value instanceof Map<?, ?>;
    }

    private static long weightOf(WatchedCopy copy) {
        return Math.max(copy.bytes(), MIN_COPY_BYTES);
    }

    long bytes() {
        return copies.stream().mapToLong(WatchedCopies::weightOf).sum();
    }

    /** Forgets the oldest unchanged copies among the selected ones. Returns whether that was enough. */
    private boolean shrinkTo(long limit, Predicate<Origin> selected) {
        long excess = bytes() - limit;
        Iterator<WatchedCopy> oldest = copies.iterator();
        while (excess > 0 && oldest.hasNext()) {
            WatchedCopy copy = oldest.next();
            if (selected.test(copy.origin())
                    && !copy.wasChangedAtLastCheck()
                    && check(copy).isEmpty()) {
                oldest.remove();
                excess -= weightOf(copy);
            }
        }
        return excess <= 0;
    }

    /** Accepts the changes that the arguments of a command carry. Returns those of which they carry only the values. */
    List<AssumedSave> sent(String bean, List<@Nullable Object> arguments) {
        if (copies.isEmpty()) {
            return List.of();
        }
        ObjectGraph graph = Attempts.get(() -> ObjectGraph.of(arguments.toArray(), reader.get(), MAX_BYTES))
                .orElse(null);
        if (graph == null || !graph.isComplete()) {
            // The unread part of the arguments can hold any copy of this caller.
            copies.removeIf(copy -> copy.origin().includesCurrentThread());
            return List.of();
        }
        Set<Identity> sent = graph.baselines().keySet();
        for (WatchedCopy copy : copies) {
            if (copy.sharesObjectWith(sent)) {
                updateOrForget(copy, () -> copy.acceptObjects(sent));
            }
        }
        return graph.skipsObjects()
                ? acceptAllOfCaller()
                : acceptValues(bean, new SentArguments(arguments, graph, reader.get()));
    }

    /** A skipped object in the arguments can hold any copy of this caller. */
    private List<AssumedSave> acceptAllOfCaller() {
        List<AssumedSave> saves = new ArrayList<>();
        for (WatchedCopy copy : copies) {
            Origin origin = copy.origin();
            if (origin.includesCurrentThread()) {
                updateOrForget(copy, () -> saves.addAll(copy.acceptChanges(change -> origin.includesCurrentWork())));
            }
        }
        return saves;
    }

    /** Equal values can be a coincidence, so they count only for the latest copies that this caller has from the same bean. */
    private List<AssumedSave> acceptValues(String bean, SentArguments arguments) {
        List<AssumedSave> saves = new ArrayList<>();
        List<WatchedCopy> candidates = candidatesFor(bean);
        for (int i = 0; i < candidates.size(); i++) {
            WatchedCopy copy = candidates.get(i);
            List<WatchedCopy> thisAndNewer = candidates.subList(0, i + 1);
            updateOrForget(copy, () -> {
                if (saves.addAll(copy.acceptChanges(
                        change -> arguments.carry(change) && copy.origin().includesCurrentWork()))) {
                    // The caller may have loaded a batch, which it now saves one by one.
                    thisAndNewer.forEach(WatchedCopy::renewComparisons);
                }
            });
        }
        return saves;
    }

    /** The newest first. */
    private List<WatchedCopy> candidatesFor(String bean) {
        List<WatchedCopy> candidates = new ArrayList<>();
        long bytes = 0;
        Iterator<WatchedCopy> newest = copies.descendingIterator();
        while (bytes < WatchedCopy.MAX_BYTES && newest.hasNext()) {
            WatchedCopy copy = newest.next();
            Origin origin = copy.origin();
            if (origin.includesCurrentThread() && origin.bean().equals(bean) && copy.takeComparison()) {
                candidates.add(copy);
                bytes += copy.bytes();
            }
        }
        return candidates;
    }

    /** An outdated baseline would cause a false warning. */
    private void updateOrForget(WatchedCopy copy, Runnable update) {
        if (!Attempts.run(update)) {
            copies.remove(copy);
        }
    }

    /** Reports the changes that nobody is likely to save, and makes room for new copies. */
    synchronized void reportSettled() {
        long now = nanoTime.getAsLong();
        Supplier<Collection<StackTraceElement[]>> stacks = SingletonSupplier.of(WatchedCopies::otherStacks);
        for (WatchedCopy copy : copies) {
            WatchedCopy.Unsaved unsaved = check(copy).orElse(null);
            if (unsaved != null) {
                boolean quiet = now - unsaved.lastNanos() >= QUIET_PERIOD.toNanos();
                boolean overdue = now - unsaved.firstNanos() >= MAX_UNSAVED.toNanos();
                if (overdue || (quiet && !copy.origin().isInProgress(stacks))) {
                    report(copy);
                }
            }
        }
        copies.removeIf(copy -> copy.isOlderThan(MAX_AGE, now) && check(copy).isEmpty());
        shrinkTo(MAX_BYTES / 2, origin -> true);
    }

    /** Reports all changes at once, except those that another thread can still save. */
    synchronized void reportFinished() {
        Supplier<Collection<StackTraceElement[]>> stacks = SingletonSupplier.of(WatchedCopies::otherStacks);
        for (WatchedCopy copy : copies) {
            if (check(copy).isPresent() && !copy.origin().isInProgress(stacks)) {
                report(copy);
            }
        }
    }

    synchronized void reportAllAndClear() {
        copies.forEach(this::report);
        copies.clear();
    }

    /** Checks again, because the caller can have saved the copy just before it finished. */
    private void report(WatchedCopy copy) {
        check(copy).ifPresent(unsaved -> {
            copy.origin().place().report(copy.loss(), unsaved.names());
            updateOrForget(copy, () -> copy.acceptChanges(change -> true));
        });
    }

    private Optional<WatchedCopy.Unsaved> check(WatchedCopy copy) {
        return Attempts.get(() -> copy.check(nanoTime.getAsLong()));
    }

    private static Collection<StackTraceElement[]> otherStacks() {
        Map<Thread, StackTraceElement[]> stacks = new HashMap<>(Thread.getAllStackTraces());
        stacks.remove(Thread.currentThread());
        return stacks.values();
    }
}
