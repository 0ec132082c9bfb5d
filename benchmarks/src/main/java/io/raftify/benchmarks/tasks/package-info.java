/** Measures timers and effects. */
@NullMarked
package io.raftify.benchmarks.tasks;

import org.jspecify.annotations.NullMarked;
