package io.raftify.replication.stored;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a {@link Cursor} reads: the entries of a map, in the order of their keys or of an index. */
interface SortedRows {

    /** See {@link io.raftify.node.StateTable#scan}. */
    List<Entries.Row> scan(byte @Nullable [] from, boolean inclusive, boolean descending, int limit);

    /** Changes whenever an entry does. */
    long version();
}
