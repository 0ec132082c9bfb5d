/** Delivers the events of commands and wakes the watchers of the state, after a command is applied. */
@NullMarked
package io.raftify.replication.events;

import org.jspecify.annotations.NullMarked;
