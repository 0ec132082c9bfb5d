package io.raftify.replication.apply;

import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.analysis.InnerCommands;
import io.raftify.replication.atomic.HeapRollback;
import io.raftify.replication.atomic.InnerChanges;
import io.raftify.replication.model.ReplicatedBean;
import io.raftify.replication.stored.StoredMaps;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands that an atomic command calls through proxies. An inner command cannot be rolled back alone, so its exception fails the
 * outermost command if a part of it could stay.
 */
@NullMarked
final class InnerCalls {

    private final CommandEffects effects;
    private final HeapRollback heap;
    private final StoredMaps maps;
    private final InnerCommands code;
    private @Nullable InnerFailure failure;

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
        } else if (!code.mayCatch(keyOf(effects.command()))) {
            return run(inner, body, () -> true, "a library has taken the exception");
        }
        long before = countOtherChanges();
        try (InnerChanges changes = heap.watch(inner, arguments)) {
            BooleanSupplier hasWritten = () -> countOtherChanges() != before || changes.exist();
            return run(inner, body, hasWritten, "it had changed the state before it threw");
        }
    }

    private @Nullable Object run(
            ReplicatedMethod inner, CommandEffects.InnerBody body, BooleanSupplier mayHaveWritten, String reason)
            throws Throwable {
        try {
            return body.run();
        } catch (Throwable thrown) {
            if (failure == null && code.isAccidentOfWriter(keyOf(inner), thrown)) {
                fail(inner, thrown, "it can write, and has not thrown that exception on purpose");
            } else if (failure == null && mayHaveWritten.getAsBoolean()) {
                fail(inner, thrown, reason);
            }
            throw thrown;
        }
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
