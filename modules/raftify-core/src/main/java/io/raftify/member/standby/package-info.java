/** Copies a peer's state into a running member, at the cost of the heap state and the rows that have changed. */
@NullMarked
package io.raftify.member.standby;

import org.jspecify.annotations.NullMarked;
