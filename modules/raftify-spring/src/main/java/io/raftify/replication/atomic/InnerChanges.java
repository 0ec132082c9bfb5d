package io.raftify.replication.atomic;

import io.raftify.replication.undo.ChangeWatch;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Tells whether an inner command has changed the heap state or a streamed state. Close it when that command has ended.
 *
 * @since 0.1.0
 */
@NullMarked
public final class InnerChanges implements AutoCloseable {

    private final ChangeWatch heap;
    private final List<BooleanSupplier> streams;

    /** @param streams each tells whether one streamed state has changed */
    InnerChanges(ChangeWatch heap, List<BooleanSupplier> streams) {
        this.heap = heap;
        this.streams = streams;
    }

    public boolean exist() {
        return heap.hasChanged() || streams.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    /** The number of values that were copied to notice the changes. */
    public long cost() {
        return heap.cost();
    }

    @Override
    public void close() {
        heap.close();
    }
}
