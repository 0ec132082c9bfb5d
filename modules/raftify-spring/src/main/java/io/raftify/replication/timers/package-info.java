/** The replicated table of timers and effects, their handlers, and the runner on the leader. */
@NullMarked
package io.raftify.replication.timers;

import org.jspecify.annotations.NullMarked;
