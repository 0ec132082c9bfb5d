/** Measures the first seconds of a new cluster. */
@NullMarked
package io.raftify.benchmarks.startup;

import org.jspecify.annotations.NullMarked;
