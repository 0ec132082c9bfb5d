/** Measures the commands and queries of a small shop. */
@NullMarked
package io.raftify.benchmarks.shop;

import org.jspecify.annotations.NullMarked;
