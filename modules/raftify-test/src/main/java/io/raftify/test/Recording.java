package io.raftify.test;

import io.raftify.node.CommittedCommand;
import io.raftify.node.Standby;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedFields;
import io.raftify.replication.ReplicatedStateMachine;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;

/** Stands before a state machine and keeps what it was given and what came of it. */
final class Recording implements StateMachine {

    private final ReplicatedStateMachine applied;
    private final ReplicatedBeans beans;
    private final List<Entry> entries = new ArrayList<>();
    private final List<Query> queries = new ArrayList<>();
    private String call = "the start";
    private int formatLevel = 1;

    /** The number of entries, including one that is being applied. */
    private int started;

    /**
     * An entry that was applied.
     *
     * @param fields what they were afterwards
     * @param call what was being called then, for people
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Entry(CommittedCommand command, int formatLevel, byte[] result, List<FieldSight> fields, String call) {

        /**
         * Gives the entry to another state machine, which drives other beans; whether the result is what it was, but for orders
         * that nobody promises.
         */
        boolean hasSameResultOn(ReplicatedStateMachine other, ReplicatedBeans beans) {
            other.useFormatLevel(formatLevel);
            byte[] theirs = other.apply(command);
            return Arrays.equals(theirs, result)
                    || Likeness.alikeInAnyOrder(value(beans, theirs), value(beans, result));
        }

        private static @Nullable Object value(ReplicatedBeans beans, byte[] result) {
            try {
                return ReplicatedFields.result(beans, result);
            } catch (Exception thrown) {
                return thrown.toString();
            }
        }
    }

    /**
     * A query that was answered.
     *
     * @param after how many entries had been applied
     * @param thrown the exception that it threw, for people; null if it gave an answer
     */
    record Query(
            int after,
            Method method,
            List<@Nullable Object> arguments,
            @Nullable Object answer,
            @Nullable String thrown,
            String call) {}

    Recording(ReplicatedStateMachine applied, ReplicatedBeans beans) {
        this.applied = applied;
        this.beans = beans;
    }

    synchronized void calling(String next) {
        call = next;
    }

    synchronized int entryCount() {
        return entries.size();
    }

    /**
     * Keeps an answer, unless it is unknown which state it is from.
     *
     * @param before the {@link #entryCount} when the query was called
     * @return false if an entry, such as that of a timer, was applied during the query
     */
    synchronized boolean answered(
            int before, Method method, @Nullable Object[] arguments, @Nullable Object answer, @Nullable String thrown) {
        if (answer instanceof Future<?>
                || answer instanceof CompletionStage<?>
                || KotlinDetector.isSuspendingFunction(method)) {
            return true; // two promises cannot be compared
        }
        if (started != before) {
            return false;
        }
        queries.add(new Query(entries.size(), method, Arrays.asList(arguments), answer, thrown, call));
        return true;
    }

    synchronized List<Entry> entries() {
        return List.copyOf(entries);
    }

    synchronized List<Query> queries() {
        return List.copyOf(queries);
    }

    @Override
    public byte[] apply(CommittedCommand command) {
        synchronized (this) {
            started++;
        }
        byte[] result = applied.apply(command);
        List<FieldSight> fields = FieldSight.of(beans);
        synchronized (this) {
            entries.add(new Entry(command, formatLevel, result, fields, call));
        }
        return result;
    }

    @Override
    public void attach(StateTables tables) {
        applied.attach(tables);
    }

    @Override
    public void useFormatLevel(int level) {
        synchronized (this) {
            formatLevel = level;
        }
        applied.useFormatLevel(level);
    }

    @Override
    public Standby standby() {
        return applied.standby();
    }

    @Override
    public StateSnapshot snapshot() {
        return applied.snapshot();
    }

    @Override
    public void restore(StoredSnapshot snapshot) throws IOException {
        applied.restore(snapshot);
    }
}
