/**
 * Members on one thread, under a clock, a network and disks that a seed decides: {@code member}, as it is in production, and in place of
 * the engine in use one that can be driven in this way.
 */
@NullMarked
package io.raftify.chaos.simulated;

import org.jspecify.annotations.NullMarked;
