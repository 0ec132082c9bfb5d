/** Measures pauses: during a failover, and while large heap state is captured. */
@NullMarked
package io.raftify.benchmarks.occasion;

import org.jspecify.annotations.NullMarked;
