package io.raftify.replication.apply;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.analysis.InnerCommands;
import io.raftify.replication.atomic.HeapRollback;
import io.raftify.replication.atomic.InnerChanges;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.stored.StoredMaps;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands that an atomic command calls through proxies. An inner command cannot be rolled back alone, so its exception fails the
 * outermost command if a part of it could stay.
 */
@NullMarked
final class InnerCalls {

    /**
     * A watch copies each structure without a facade, such as a collection that the command has created. These limits keep a batch that
     * fills one from taking quadratic time. They decide outcomes, so they are part of the log format.
     */
    private static final int FREE_VALUES_OF_A_CALL = 256;

    private static final long MAX_EXCESS = 1_000_000;

    private final CommandEffects effects;
    private final HeapRollback heap;
    private final StoredMaps maps;
    private final InnerCommands code;
    private @Nullable InnerFailure failure;
    private long excess;

    InnerCalls(CommandEffects effects, HeapRollback heap, StoredMaps maps, InnerCommands code) {
        this.effects = effects;
        this.heap = heap;
        this.maps = maps;
        this.code = code;
    }

    @Nullable Object run(ReplicatedMethod inner, @Nullable Object[] arguments, CommandEffects.InnerBody body) throws Throwable {
        heap.enter(inner);
        if (ReplicatedBean.isLibrary(effects.command().beanClass())) {
            return body.run();
        }
        long before = countOtherChanges();
        try (InnerChanges changes = isWatching() ? heap.watch(inner, arguments) : null) {
            try {
                return body.run();
            } catch (Throwable thrown) {
                if (failure == null) {
                    judge(inner, thrown, countOtherChanges() != before, changes);
                }
                throw thrown;
            } finally {
                excess += changes != null ? Math.max(0, changes.cost() - FREE_VALUES_OF_A_CALL) : 0;
            }
        }
    }

    private boolean isWatching() {
        return excess <= MAX_EXCESS && code.mayCatch(keyOf(effects.command()));
    }

    /** @param changes null if the call was not watched, so that its code must decide */
    private void judge(
            ReplicatedMethod inner, Throwable thrown, boolean hasOtherChanges, @Nullable InnerChanges changes) {
        if (code.isAccidentOfWriter(keyOf(inner), thrown)) {
            fail(inner, thrown, "it can write, and has not thrown that exception on purpose");
        } else if (hasOtherChanges || (changes != null && changes.exist())) {
            fail(inner, thrown, "it had changed the state or an argument before it threw");
        } else if (changes == null) {
            code.failureAfterWrite(keyOf(inner)).ifPresent(reason -> fail(inner, thrown, reason));
        }
    }

    /** Whether the command has stopped watching its inner commands, because that was too costly. */
    boolean hasGivenUp() {
        return excess > MAX_EXCESS;
    }

    private void fail(ReplicatedMethod inner, Throwable thrown, String reason) {
        failure = new InnerFailure(effects.command(), inner, thrown, reason);
    }

    /** The changes of stored maps, timers and events so far. */
    private long countOtherChanges() {
        return maps.changeCount() + effects.count();
    }

    private static InnerCommands.Key keyOf(ReplicatedMethod command) {
        return new InnerCommands.Key(command.beanClass(), command.method());
    }

    /** The first exception of an inner command that the outermost one must not survive; null if there is none. */
    @Nullable InnerFailure failure() {
        return failure;
    }
}
