/**
 * The state as one graph of objects: how it is kept as it is at one moment, written, read back with every object once
 * however many refer to it, and compared between members.
 *
 * <p>Entry points: {@code Capture} and {@code Contents} keep a state; {@code GraphWriter}, {@code GraphReader} and
 * {@code GraphDigest} write, read and hash it; {@code PlainGraph} reads it without its classes. {@code Shapes}, {@code Shape},
 * {@code Containers} and {@code AtomicHolder} describe its objects. {@code ValueGraphs} serializes a single value.
 */
@NullMarked
package io.raftify.replication.graph;

import org.jspecify.annotations.NullMarked;
