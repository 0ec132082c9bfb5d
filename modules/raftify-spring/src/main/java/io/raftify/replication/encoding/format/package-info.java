/**
 * Serializes a value as a tree in CBOR.
 */
@NullMarked
package io.raftify.replication.encoding.format;

import org.jspecify.annotations.NullMarked;
