/** Runs a bean in member processes, puts it under load, and compares the results. */
@NullMarked
package io.raftify.benchmarks.harness;

import org.jspecify.annotations.NullMarked;
