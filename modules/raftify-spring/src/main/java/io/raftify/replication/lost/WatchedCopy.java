package io.raftify.replication.lost;

import io.raftify.replication.isolation.PartsReader;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One returned copy or stored argument, with the baselines of its objects. Thread-safe without a lock, so that no call waits for a check. */
final class WatchedCopy {

    static final long MAX_BYTES = 2L * 1024 * 1024;

    /** Bounds the time that later commands spend on a copy which was only read. */
    static final int MAX_COMPARISONS = 16;

    /** The unsaved changes that the last check found, and when a check first saw them and last saw them differ. */
    record Unsaved(Set<String> names, int fingerprint, long firstNanos, long lastNanos) {}

    private final Origin origin;
    private final Loss loss;

    /** The changes that are not reported, as in {@code Room.id}. */
    private final Set<String> exempt;

    /** Counts the commands that can have saved a change. */
    private final AtomicInteger revision = new AtomicInteger();

    private final PartsReader reader;
    private final long returnedNanos;

    /** The reference is soft, because the estimated size omits converted values, transient fields and whatever the caller adds. */
    private final SoftReference<Map<Identity, Baseline>> baselines;

    private final AtomicLong bytes;
    private final AtomicInteger comparisons = new AtomicInteger();
    private volatile @Nullable Unsaved unsaved;

    WatchedCopy(
            Origin origin, Loss loss, Set<String> exempt, ObjectGraph graph, PartsReader reader, long returnedNanos) {
        this.origin = origin;
        this.loss = loss;
        this.exempt = exempt;
        this.reader = reader;
        this.returnedNanos = returnedNanos;
        this.baselines = new SoftReference<>(new ConcurrentHashMap<>(graph.baselines()));
        this.bytes = new AtomicLong(graph.bytes());
    }

    /** Empty once the JVM has needed the memory. */
    private Map<Identity, Baseline> baselines() {
        Map<Identity, Baseline> held = baselines.get();
        return held != null ? held : new ConcurrentHashMap<>();
    }

    Origin origin() {
        return origin;
    }

    Loss loss() {
        return loss;
    }

    /** A view of the watched objects. */
    Set<Identity> objects() {
        return baselines().keySet();
    }

    long bytes() {
        return bytes.get();
    }

    boolean isOlderThan(Duration age, long now) {
        return now - returnedNanos > age.toNanos();
    }

    boolean wasChangedAtLastCheck() {
        return unsaved != null;
    }

    /** Compares the copy with its baselines. Returns null if it has no unsaved change. */
    @Nullable Unsaved check(long now) {
        Set<String> names = new TreeSet<>();
        int fingerprint = 0;
        for (Baseline baseline : baselines().values()) {
            for (Change change : baseline.changes(reader)) {
                if (!exempt.contains(change.name())) {
                    names.add(change.name());
                    fingerprint += change.fingerprint();
                }
            }
        }
        Unsaved found = unsaved;
        if (names.isEmpty()) {
            found = null;
        } else if (found == null || found.fingerprint() != fingerprint) {
            found = new Unsaved(names, fingerprint, found == null ? now : found.firstNanos(), now);
        }
        unsaved = found;
        return found;
    }

    /** Returns false once too many commands in a row have carried no change of this copy. */
    boolean takeComparison() {
        return comparisons.get() < MAX_COMPARISONS && comparisons.incrementAndGet() <= MAX_COMPARISONS;
    }

    void renewComparisons() {
        comparisons.set(0);
    }

    boolean sharesObjectWith(Set<Identity> objects) {
        // Collections.disjoint iterates over its second set.
        return objects.size() < baselines().size()
                ? !Collections.disjoint(baselines().keySet(), objects)
                : !Collections.disjoint(objects, baselines().keySet());
    }

    /** Accepts the changes of the objects that go to a command, and of the parts that were removed from them. */
    void acceptObjects(Set<Identity> sent) {
        revision.incrementAndGet();
        Deque<Identity> pending = new ArrayDeque<>(baselines().keySet());
        pending.retainAll(sent);
        Set<Identity> visited = new HashSet<>();
        while (!pending.isEmpty()) {
            Identity identity = pending.remove();
            Baseline baseline = baselines().get(identity);
            if (baseline != null && visited.add(identity)) {
                baseline.parts().values().forEach(part -> pending.add(new Identity(part)));
                accept(baseline, change -> true);
            }
        }
    }

    /** Moves the selected changes into the baselines, and returns them. */
    List<AssumedSave> acceptChanges(Predicate<Change> selected) {
        int current = revision.incrementAndGet();
        List<AssumedSave> saves = new ArrayList<>();
        for (Baseline baseline : baselines().values()) {
            accept(baseline, selected).forEach(change -> saves.add(new AssumedSave(this, baseline, change, current)));
        }
        return saves;
    }

    /** Takes a change out of the baselines again, unless a later command can have saved it. */
    void revoke(AssumedSave save) {
        if (revision.get() == save.revision()) {
            baselines()
                    .computeIfPresent(
                            new Identity(save.before().object()),
                            (identity, baseline) -> baseline.with(
                                    save.change().field(), save.before().parts()));
        }
    }

    private List<Change> accept(Baseline baseline, Predicate<Change> selected) {
        List<Change> changes =
                baseline.changes(reader).stream().filter(selected).toList();
        if (changes.isEmpty()) {
            return changes;
        }
        Baseline accepted = baseline;
        for (Change change : changes) {
            accepted = accepted.with(change.field(), change.now());
        }
        baselines().put(new Identity(accepted.object()), accepted);
        unsaved = null;
        watchNewParts(accepted);
        return changes;
    }

    private void watchNewParts(Baseline parent) {
        ObjectGraph added =
                new ObjectGraph(reader, MAX_BYTES - bytes.get(), baselines().keySet());
        added.addPartsOf(parent);
        if (added.isComplete()) {
            baselines().putAll(added.baselines());
            bytes.addAndGet(added.bytes());
        } else {
            origin.place().reportTooLarge();
            baselines().clear();
        }
    }
}
