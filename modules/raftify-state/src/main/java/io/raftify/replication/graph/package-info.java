/**
 * The state as one graph of objects: how it is kept as it is at one moment, written, read back with every object once
 * however many refer to it, and compared between members.
 *
 * <p>Entry points: {@code StateGraphs} for the state; {@code ValueGraphs} for an argument or a result; {@code PlainGraph} for reading
 * without the classes.
 *
 * <p>A reader of the state implements {@code GraphRoots}, and keeps a {@code Shape} for each root.
 */
@NullMarked
package io.raftify.replication.graph;

import org.jspecify.annotations.NullMarked;
