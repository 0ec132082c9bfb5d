/**
 * Serializes a value as a tree in CBOR.
 *
 * <p>Entry points: {@code CborFormat} creates readers and writers; {@code UnknownFields} collects what a reader skips;
 * {@code DirectValues} and {@code DirectArguments} read and write the simplest values directly; {@code JsonForms} serves the JSON of remote calls.
 *
 * <p>The format returns a {@code TypeProblem} for a type that it cannot serialize.
 */
@NullMarked
package io.raftify.replication.encoding.format;

import org.jspecify.annotations.NullMarked;
