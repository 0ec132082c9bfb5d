package io.raftify.node;

import org.jspecify.annotations.NullMarked;

/**
 * Some {@link StateTables} as they were at one moment. Any thread may read them while the state machine applies further commands.
 * An open view holds on to memory and disk space.
 *
 * @since 0.1.0
 */
@NullMarked
public interface StateTablesView extends AutoCloseable {

    /**
     * One of the tables that the view was opened for. It must not be changed. A read throws {@link java.io.UncheckedIOException} if
     * the view has ended: it was closed, the disk is full, or the member has stopped or installed a snapshot.
     */
    StateTable table(String name);

    /** The most heap that the view keeps from being freed. */
    long heapBytes();

    /** Any thread may close a view, also during a read. Idempotent. */
    @Override
    void close();
}
