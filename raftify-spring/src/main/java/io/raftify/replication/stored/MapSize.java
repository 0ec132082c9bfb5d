package io.raftify.replication.stored;

/**
 * The size of a stored map, from its running totals.
 *
 * @param bytes of the serialized keys and values, without indexes
 */
public record MapSize(long entries, long bytes) {

    /** Callable from any thread, also while a command runs. */
    public static MapSize of(StoredField field) {
        return of(field.table().totals());
    }

    public static MapSize of(TableReference reference) {
        return of(reference.totals());
    }

    private static MapSize of(Totals totals) {
        return new MapSize(totals.rows(), totals.bytes());
    }
}
