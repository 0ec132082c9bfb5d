package io.raftify.replication;

import io.raftify.replication.BulkProgress.State;
import io.raftify.replication.stored.BulkStep;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Changes a large {@link StoredMap} in steps, visiting each entry exactly once. Keep it in a replicated field, start it in a command, and
 * run the steps in a timer that schedules itself:
 *
 * <pre>
 * &#64;ReplicatedState
 * private BulkChange&lt;Long&gt; raise = new BulkChange&lt;&gt;();
 *
 * &#64;ReplicatedTimer("bank.raise")
 * void raiseStep(String key, CommandContext context) {
 *     if (raise.replaceAll(accounts, (id, account) -&gt; account.plusPercent(10))) {
 *         context.schedule("bank.raise", key, Duration.ZERO);
 *     }
 * }
 * </pre>
 *
 * <p>A step visits the entries after the position in the map's order, and ends well within the size limit of a command. Other commands
 * run between the steps, so an entry that they add is visited only if it is after the position. Pass the same map, or the same view of
 * it, to every step of a job. If the function throws, the step is rolled back, the job fails and the exception propagates.
 *
 * <p>A step ends after 1,000 entries, or after it has read and written 4 MiB.
 *
 * <p>To limit the job to a range of keys, pass the same sub-map to every step.
 *
 * @param <K> the key type of the map
 * @since 0.1.0
 */
public final class BulkChange<K> {

    private final BulkJob job = new BulkJob();
    private @Nullable K position;

    /**
     * Starts a job at the first entry. With the name of the latest job, it resumes that job instead, or does nothing if it is done, so
     * the call is safe to repeat.
     *
     * @throws IllegalStateException if a job with another name is running
     */
    public void start(String name) {
        if (job.start(name)) {
            position = null;
        }
    }

    /**
     * Makes further steps do nothing until a job is started. The changes so far remain.
     *
     * <p>To resume the job, call {@code start} with the same name, and schedule its next step.
     */
    public void stop() {
        job.end(State.STOPPED);
    }

    /** Runs one step that replaces each value by the function's result. Returns whether another step is needed. */
    public <V> boolean replaceAll(NavigableMap<K, V> map, BiFunction<? super K, ? super V, ? extends V> function) {
        return forEach(map, (key, value) -> map.put(key, function.apply(key, value)));
    }

    /** Runs one step that removes the entries that match. Returns whether another step is needed. */
    public <V> boolean removeIf(NavigableMap<K, V> map, BiPredicate<? super K, ? super V> filter) {
        return forEach(map, (key, value) -> {
            if (filter.test(key, value)) {
                map.remove(key);
            }
        });
    }

    /** Runs one step of an action that may write to any stored map. Returns whether another step is needed. */
    public <V> boolean forEach(NavigableMap<K, V> map, BiConsumer<? super K, ? super V> action) {
        job.run(() -> visit(map, action));
        return job.isRunning();
    }

    private <V> void visit(NavigableMap<K, V> map, BiConsumer<? super K, ? super V> action) {
        BulkStep step = new BulkStep();
        while (job.isRunning() && step.hasRoom()) {
            Map.Entry<K, V> next = position == null ? map.firstEntry() : map.higherEntry(position);
            if (next == null) {
                job.end(State.DONE);
                position = null; // Its entry may have been removed in order to erase it.
            } else {
                action.accept(next.getKey(), next.getValue());
                job.countEntry();
                position = next.getKey();
                step.count(next.getValue());
            }
        }
    }

    /** The key of the last entry that the job visited; null before the first, and once the job is done. */
    public @Nullable K position() {
        return position;
    }

    /** The progress of the latest job, for a query to return. */
    public BulkProgress progress() {
        return job.progress();
    }
}
