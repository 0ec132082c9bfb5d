/** Measures beans in member processes: stored maps, timers, effects and clients, and beside other systems. */
@NullMarked
package io.raftify.benchmarks.stored;

import org.jspecify.annotations.NullMarked;
