package io.raftify.storage.table;

import io.raftify.internal.DaemonThreads;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows most keys that a {@link Generation} lacks, so that their lookups read no block. It builds a {@link KeyFilter} only after such
 * lookups have become costly, and on a thread of its own. Without a filter, every lookup reads the file. Thread-safe.
 */
final class AbsentKeys {

    private static final Logger log = LoggerFactory.getLogger(AbsentKeys.class);

    static final long MIN_WASTED_READS = 1_000;

    /** A build reads the whole file, so a larger file must first have wasted one more read for each so many bytes. */
    private static final long BYTES_PER_WASTED_READ = 64 << 10;

    /** A low guess at the size of a row. */
    private static final long BYTES_PER_KEY = 48;

    private static final long MIN_KEYS = 4_096;

    /** A filter of the largest size can be crowded from the start. It is replaced only after its keys have grown by this factor. */
    private static final double MIN_GROWTH = 1.5;

    private final Generation generation;
    private final Lock writing;
    private final FilterBudget budget;
    private final LongAdder wastedReads = new LongAdder();
    private final AtomicBoolean building = new AtomicBoolean();

    /** Has the key of every row in the file. */
    private final AtomicReference<@Nullable KeyFilter> complete = new AtomicReference<>();

    /** The filter that is being built. Guarded by {@link #writing}. */
    private @Nullable KeyFilter next;

    private volatile long keysAtBuild;
    private volatile boolean closed;

    /** @param writing the lock of the generation's transactions */
    AbsentKeys(Generation generation, Lock writing, FilterBudget budget) {
        this.generation = generation;
        this.writing = writing;
        this.budget = budget;
    }

    /** Whether it is certain that no row has a key with this {@link KeyHash}. */
    boolean includes(long hash) {
        KeyFilter filter = complete.get();
        return filter != null && !filter.mayContain(hash);
    }

    /** A lookup has read a block, and has found no row. */
    void readWasted() {
        wastedReads.increment();
    }

    /** Call it within the transaction that inserts these rows, before they can be read. */
    void exclude(List<Row> inserted) {
        addKeys(complete.get(), inserted);
        addKeys(next, inserted);
    }

    private static void addKeys(@Nullable KeyFilter filter, List<Row> rows) {
        if (filter != null) {
            rows.forEach(row -> filter.add(KeyHash.of(row.key())));
        }
    }

    /** Starts to build a filter if one is due. Does not wait for it. */
    void renewIfDue() {
        if (!closed && isDue() && building.compareAndSet(false, true)) {
            try {
                DaemonThreads.named("raftify-key-filter").newThread(this::renew).start();
            } catch (OutOfMemoryError noThread) {
                building.set(false);
                giveUp(noThread);
            }
        }
    }

    boolean isBuilding() {
        return building.get();
    }

    private boolean isDue() {
        KeyFilter filter = complete.get();
        boolean isOutdated = filter == null || (filter.isCrowded() && filter.keys() > MIN_GROWTH * keysAtBuild);
        return isOutdated
                && wastedReads.sum() >= MIN_WASTED_READS + generation.header().bytes() / BYTES_PER_WASTED_READ;
    }

    private void renew() {
        try {
            KeyFilter filter = budget.create(Math.max(MIN_KEYS, 2 * estimatedKeys()));
            if (filter != null) {
                build(filter);
            }
        } catch (IOException | RuntimeException | OutOfMemoryError failed) {
            giveUp(failed);
        } finally {
            building.set(false);
        }
    }

    private void giveUp(Throwable failed) {
        if (!closed) {
            log.warn(
                    "The keys of {} could not be read into a filter: {}. Lookups of absent keys are slower until this member"
                            + " restarts. Check the file with 'raftify verify'.",
                    generation.path(),
                    failed.toString());
        }
        close();
    }

    private long estimatedKeys() {
        KeyFilter filter = complete.get();
        long bySize = generation.header().bytes() / BYTES_PER_KEY;
        return filter == null ? bySize : Math.min(bySize, filter.keys());
    }

    private void build(KeyFilter filter) throws IOException {
        KeyFilter unused = filter;
        // From here on, each key is either in a block that the scan reads, or is added by its transaction.
        setNext(filter);
        try {
            if (addAllKeys(filter)) {
                keysAtBuild = filter.keys();
                wastedReads.reset();
                unused = publish(filter);
            } else if (budget.isLargest(filter)) {
                close();
            }
        } finally {
            setNext(null);
            budget.release(unused);
        }
        if (closed) {
            close(); // An earlier call may have missed the new filter.
        }
    }

    /** Returns false if the generation is closed, or has too many keys for this filter. */
    private boolean addAllKeys(KeyFilter filter) throws IOException {
        for (byte[] covered = Keys.MIN; Keys.isBelow(covered, Keys.MAX); ) {
            if (closed || filter.isOverloaded()) {
                return false;
            }
            Block block = generation.covering(Keys.successor(covered));
            block.forEachKeyHash(filter::add);
            covered = block.high();
        }
        return !closed;
    }

    private void setNext(@Nullable KeyFilter filter) {
        writing.lock();
        try {
            next = filter;
        } finally {
            writing.unlock();
        }
    }

    /** Returns the filter that it replaces. */
    private @Nullable KeyFilter publish(KeyFilter filter) {
        writing.lock();
        try {
            next = null;
            return complete.getAndSet(filter);
        } finally {
            writing.unlock();
        }
    }

    /** Frees the filter, and builds no further one. */
    void close() {
        closed = true;
        budget.release(complete.getAndSet(null));
    }
}
