/** Stores the result or exception of a command, and rebuilds it for the caller. */
@NullMarked
package io.raftify.replication.outcome;

import org.jspecify.annotations.NullMarked;
