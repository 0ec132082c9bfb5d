package io.raftify.node;

import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sorted tables that a member keeps for its state machine, on disk and at the same log index as its snapshot.
 *
 * <p>Tables change only within {@link StateMachine#apply} and {@link StateMachine#restore}. Any number of threads may read a
 * table while it does not change. An operation that meets damage or an I/O error stops the member and throws {@link
 * java.io.UncheckedIOException}. Names that begin with {@code raftify.} belong to the member.
 */
public interface StateTables {

    /** The table of this name, which is empty until it is written to. */
    StateTable table(String name);

    /** The names of all tables that have rows, and possibly of empty ones. */
    Set<String> names();

    /** Deletes a table in constant time. Its {@link StateTable} must not be used again. */
    void drop(String name);

    /**
     * Fills an empty table with any number of rows in any order, in bounded memory. Like every change, it becomes durable
     * with the next snapshot. The iterator may read other tables; if it throws, the table stays empty.
     *
     * @return the number of distinct keys
     */
    long load(String name, Iterator<Map.Entry<byte[], byte[]>> rows);

    /**
     * Within {@link StateMachine#restore}, takes over the table that an earlier start has {@linkplain #load loaded} under this name
     * while it restored the same snapshot. The table has the rows of that load and no later change, so the snapshot and the name must
     * determine them.
     *
     * @return false if there is no such table, or one of this name is in use
     * @since 0.1.0
     */
    default boolean reuse(String name) {
        return false;
    }

    /**
     * Within {@link StateMachine#restore}, leaves a short note for later starts from the same snapshot, such as the result of a long
     * check. The note stays on this member, and may be lost.
     *
     * @since 0.1.0
     */
    default void remember(String name, byte[] note) {}

    /**
     * Within {@link StateMachine#restore}, the note that an earlier start has left under this name; null if there is none.
     *
     * @since 0.1.0
     */
    default byte @Nullable [] recall(String name) {
        return null;
    }

    /**
     * Whether a snapshot taken now includes the tables. If not, as for old entries of format level 1, they are kept in the heap, and the state
     * machine must write their content to its own snapshot.
     */
    boolean isDurable();

    /**
     * Fixes these tables as they are now. No table may change during the call. A member's tables take constant time for it; this
     * default copies all rows.
     *
     * @since 0.1.0
     */
    default StateTablesView view(Set<String> names) {
        return new CopiedView(this, names);
    }

    /** Tables in the heap that no snapshot includes. */
    static StateTables inMemory() {
        return new InMemoryTables();
    }
}
