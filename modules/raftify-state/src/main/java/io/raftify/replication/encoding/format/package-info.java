/**
 * Serializes a value as a tree in CBOR.
 *
 * <p>Entry points: {@code CborFormat} with its {@code TypeProblem} creates readers and writers, within the {@code ArgumentBounds}; {@code RepeatedReader},
 * {@code PlainValues} and {@code StableSets} read and write in special ways; {@code UnknownFields} collects what a reader skips;
 * {@code JsonForms} serves the JSON of remote calls.
 */
@NullMarked
package io.raftify.replication.encoding.format;

import org.jspecify.annotations.NullMarked;
