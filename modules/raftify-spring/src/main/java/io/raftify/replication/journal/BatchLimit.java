package io.raftify.replication.journal;

import io.raftify.replication.journal.Journal.Batch;
import io.raftify.replication.journal.Journal.Entry;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Halves the batches after a failure, down to one command, and lets them grow after a success. So a slow receiver gets batches that it can
 * store in time, and a command that it rejects ends up alone. Attempts use it one after another.
 */
@NullMarked
final class BatchLimit {

    private static final int NONE = Integer.MAX_VALUE;

    private volatile int entries = NONE;

    /** Returns the whole commands at the start of the batch that fit, and at least one. */
    <E> Batch<E> cut(Batch<E> batch) {
        List<Entry<E>> all = batch.entries();
        int end = 0;
        for (int i = 0; i < all.size() && (end == 0 || i < entries); i++) {
            if (all.get(i).endsCommand()) {
                end = i + 1;
            }
        }
        return end == all.size() ? batch : new Batch<>(batch.from(), all.subList(0, end));
    }

    /** Growth is slower than halving, because each batch that is too large can cost a whole timeout. */
    void stored() {
        entries = entries >= Step.MAX_ENTRIES ? NONE : entries + entries / 4 + 1;
    }

    /** Returns false if the batch is one command, and so cannot be smaller. */
    boolean failed(Batch<?> batch) {
        entries = batch.entries().size() / 2;
        return batch.entries().stream().filter(Entry::endsCommand).count() > 1;
    }
}
