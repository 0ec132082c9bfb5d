/** The cost of a rolling deployment. */
@NullMarked
package io.raftify.benchmarks.deploy;

import org.jspecify.annotations.NullMarked;
