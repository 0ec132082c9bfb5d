/**
 * Hashes of bytes, which know no Java type. Logs, snapshots and replay records hold their results, so they must not change.
 *
 * <p>Entry points: {@code Sha256} and {@code HashedOutput} for any bytes; {@code TreeHash} for a tree in CBOR.
 */
@NullMarked
package io.raftify.replication.hash;

import org.jspecify.annotations.NullMarked;
