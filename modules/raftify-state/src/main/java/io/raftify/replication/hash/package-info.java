/**
 * Hashes of bytes, which know no Java type. Logs, snapshots and replay records hold their results, so they must not change.
 */
@NullMarked
package io.raftify.replication.hash;

import org.jspecify.annotations.NullMarked;
