/** Compares what the members announce about their versions, and records which commands have been applied. */
@NullMarked
package io.raftify.replication.upgrade;

import org.jspecify.annotations.NullMarked;
