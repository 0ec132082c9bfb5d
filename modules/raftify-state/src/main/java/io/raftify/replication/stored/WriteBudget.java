package io.raftify.replication.stored;

import io.raftify.internal.FormatFeature;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the size of one command's writes to stored maps, which stay in the heap until it ends. It is open on the apply thread while
 * the command's method runs. The limits and messages are part of the log format, so a message names nothing that an application
 * version can change.
 *
 * <p>With {@link FormatFeature#WIDER_WRITE_LIMIT}, the entry grants an allowance for small writes. It covers the overhead of each write and the first bytes
 * of each value, so long texts and large collections keep their fixed limit.
 *
 * <p>Two builds count differently if the application:
 *
 * <ul>
 *   <li>removes a record component that holds long texts, a {@code byte[]} or a collection;
 *   <li>adds such a component, and the constructor fills it in existing records;
 *   <li>wraps a value in a class, or unwraps it;
 *   <li>changes the size of a key of over 128 bytes, for example by adding a component.
 * </ul>
 */
public final class WriteBudget implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(WriteBudget.class);
    private static final ThreadLocal<@Nullable WriteBudget> OPEN = new ThreadLocal<>();

    private static final long MAX_BYTES = 32 << 20;

    /** Serializing and checking a value briefly takes several times its size. */
    private static final long MAX_VALUE_BYTES = 8 << 20;

    /** A row of the overlay and its undo action. */
    private static final int WRITE_BYTES = 256;

    /** How much of a value is small, beyond the width of a record. */
    private static final int SMALL_BYTES = 256;

    /** The part of a heap that {@link #MAX_BYTES} and the member itself need. */
    private static final long RESERVED_HEAP_BYTES = 128 << 20;

    private static final String IN_STEPS = "Run the work in steps with BulkChange or BulkImport.";

    private static final int SHORT_KEY_BYTES = 128;

    /** How much of a value is assumed to be in an index at most, so that the largest value can be written with any indexes. */
    private static final int INDEXED_BYTES = 64 << 10;

    /** What happens to a command that exceeds a limit. */
    public enum Consequence {
        WARNING,
        ROLLBACK,
        /** The command fails like one that throws and is not atomic. */
        FAILURE
    }

    /** What the steps of bulk jobs do if the command is rolled back. */
    final List<Runnable> afterRollback = new ArrayList<>();

    @Nullable Throwable stepFailure;

    private final String command;
    private final ValueSize sizes;

    /** The limit leaves room for the rows of one index. */
    private final int furtherIndexes;

    private final Consequence consequence;
    private final long allowance;
    private long bytes;

    /** The part of {@link #bytes} that the allowance can cover. */
    private long smallBytes;

    private boolean replacedOversized;
    private boolean exceeded;
    private @Nullable String rejection;

    /**
     * Creates the budget of one command.
     *
     * @param indexes the most that one map has in the version that proposed the command
     * @param allowance the bytes of small writes that do not count toward the limit
     */
    public WriteBudget(String command, ValueSize sizes, int indexes, long allowance, Consequence consequence) {
        this.allowance = allowance;
        this.furtherIndexes = Math.max(0, indexes - 1);
        this.command = command;
        this.sizes = sizes;
        this.consequence = consequence;
    }

    /** The allowance that a heap of this size has room for. Only a proposer calls this, so it is not part of the log format. */
    public static long smallWriteBytes(long heapBytes) {
        return Math.max(0, heapBytes - RESERVED_HEAP_BYTES) / 2;
    }

    /** The budget of the command that this thread runs. */
    static @Nullable WriteBudget current() {
        return OPEN.get();
    }

    /**
     * Follows the rollback of the command's heap state.
     *
     * @since 0.1.0
     */
    public void rolledBack() {
        afterRollback.forEach(Runnable::run);
    }

    public void open() {
        OPEN.set(this);
    }

    @Override
    public void close() {
        // Not remove(), which would make the next command create the entry again.
        OPEN.set(null);
    }

    /** Why the command is rejected, even if it caught the exception; null if it is not. */
    public @Nullable String rejection() {
        return rejection;
    }

    /**
     * The latest exception of a bulk job's step; null if no step has failed.
     *
     * @since 0.1.0
     */
    public @Nullable Throwable stepFailure() {
        return stepFailure;
    }

    public boolean hasWrites() {
        return bytes > 0;
    }

    long bytes() {
        return bytes;
    }

    ValueSize sizes() {
        return sizes;
    }

    void countWrite(String field) {
        add(field, WRITE_BYTES);
    }

    /** Makes the limit on the number of writes a rejection like the others, which a command cannot catch. */
    void countWriteBeyond(String field, int maxWrites) {
        if (consequence != Consequence.WARNING) {
            exceed(field, "it writes to stored maps more than " + maxWrites + " times", IN_STEPS);
        }
    }

    void countValue(String field, Object value) {
        long size = sizes.of(value);
        if (size > MAX_VALUE_BYTES) {
            exceed(
                    field,
                    "it puts a value of more than 8 MiB into a stored map",
                    "Split the value into several entries, and write many of them in steps with BulkChange or BulkImport.");
        }
        add(field, size);
    }

    /** Counts the key, and the previous value that a rollback needs. */
    void countReplaced(String field, int keyBytes, @Nullable Object previous) {
        long size = sizes.of(previous);
        // A value that was stored before the limits applied must remain removable, whatever its size.
        long counted = replacedOversized ? size : Math.min(size, MAX_VALUE_BYTES);
        replacedOversized |= size > MAX_VALUE_BYTES;
        add(field, counted + 2L * Math.max(0, keyBytes - SHORT_KEY_BYTES));
    }

    private void add(String field, long size) {
        bytes += withIndexes(size);
        smallBytes += withIndexes(Math.min(size, (long) sizes.valueWidth() + SMALL_BYTES));
        if (bytes - Math.min(smallBytes, allowance) > MAX_BYTES) {
            exceed(
                    field,
                    allowance > 0 && smallBytes > allowance
                            ? "it makes more writes to stored maps than the smallest heap of a member has room for"
                            : "its writes to stored maps exceed 32 MiB, counting the values that they replace or remove",
                    IN_STEPS);
        }
        if (rejection != null) {
            throw new IllegalStateException(rejection);
        }
    }

    private long withIndexes(long size) {
        return size + furtherIndexes * Math.min(size, INDEXED_BYTES) / 2;
    }

    private void exceed(String field, String cause, String action) {
        if (exceeded) {
            return;
        }
        exceeded = true;
        if (consequence == Consequence.WARNING) {
            log.warn(
                    "The command '{}' may exhaust the heap while it writes to '{}': {}. {} Its log entry comes from an older version of raftify, so it is applied. A new command of that size is rejected.",
                    command,
                    field,
                    cause,
                    action);
            return;
        }
        String state = consequence == Consequence.ROLLBACK
                ? "It changed nothing."
                : "Its earlier changes remain, because it is not atomic and may have changed objects in the heap.";
        rejection = "The command was rejected: " + cause + ". " + state + " " + action;
        log.warn("The command '{}' reached a limit while writing to '{}'. {}", command, field, rejection);
    }
}
