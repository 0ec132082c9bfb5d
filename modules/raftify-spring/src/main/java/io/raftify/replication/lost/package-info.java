/** Watches the copies that queries and commands return, and reports a change that never reaches a command. */
@NullMarked
package io.raftify.replication.lost;

import org.jspecify.annotations.NullMarked;
