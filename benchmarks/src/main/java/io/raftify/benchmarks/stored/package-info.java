/** Measures large stored maps: throughput, growth, scans, indexes and maintenance. */
@NullMarked
package io.raftify.benchmarks.stored;

import org.jspecify.annotations.NullMarked;
