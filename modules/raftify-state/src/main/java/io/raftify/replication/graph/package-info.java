/**
 * The state as one graph of objects: how it is kept as it is at one moment, written, read back with every object once
 * however many refer to it, and compared between members.
 */
@NullMarked
package io.raftify.replication.graph;

import org.jspecify.annotations.NullMarked;
