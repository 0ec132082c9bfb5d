/** Runs members in child processes, puts them under load, and compares the results. */
@NullMarked
package io.raftify.benchmarks.harness;

import org.jspecify.annotations.NullMarked;
