package io.raftify.replication.stored;

/**
 * The size of a stored map, from its running totals.
 *
 * @param bytes of the serialized keys and values, and on a running member of its indexes' keys
 */
public record MapSize(long entries, long bytes) {

    /** Callable from any thread, also while a command runs. */
    public static MapSize of(StoredField field) {
        MapTable table = field.table();
        Totals totals = table.totals();
        return new MapSize(totals.rows(), totals.bytes() + table.indexBytes());
    }

    public static MapSize of(TableReference reference) {
        Totals totals = reference.totals();
        return new MapSize(totals.rows(), totals.bytes());
    }
}
