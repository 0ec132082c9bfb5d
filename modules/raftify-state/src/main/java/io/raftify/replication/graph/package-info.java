/**
 * The state as one graph of objects: how it is kept as it is at one moment, written, read back with every object once
 * however many refer to it, and compared between members.
 *
 * <p>Entry points: {@code StateGraphs} for the state, with a {@code Shape} for each of its {@code GraphRoots}; {@code ValueGraphs} for
 * an argument or a result; {@code PlainGraph} for reading without the classes.
 */
@NullMarked
package io.raftify.replication.graph;

import org.jspecify.annotations.NullMarked;
