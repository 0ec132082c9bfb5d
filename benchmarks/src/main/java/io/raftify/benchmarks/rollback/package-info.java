/** The beans of {@code benchmarks/run-rollback}. */
@NullMarked
package io.raftify.benchmarks.rollback;

import org.jspecify.annotations.NullMarked;
