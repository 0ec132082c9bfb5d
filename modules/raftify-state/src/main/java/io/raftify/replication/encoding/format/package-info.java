/**
 * Serializes a value as a tree in CBOR.
 *
 * <p>Entry points: {@code CborFormat} creates readers and writers, or names a {@code TypeProblem}; {@code UnknownFields} collects what
 * a reader skips; {@code JsonForms} serves the JSON of remote calls.
 */
@NullMarked
package io.raftify.replication.encoding.format;

import org.jspecify.annotations.NullMarked;
