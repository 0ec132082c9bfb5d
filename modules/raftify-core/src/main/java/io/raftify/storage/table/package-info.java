/**
 * A member's {@link io.raftify.node.StateTables}. Internal to raftify.
 *
 * <p>Changes collect in a heap overlay. A snapshot freezes the overlay and stores it as a delta. Once the snapshot is committed, the
 * delta is merged into a file of checksummed blocks, so that file is never ahead of the snapshot.
 */
@NullMarked
package io.raftify.storage.table;

import org.jspecify.annotations.NullMarked;
