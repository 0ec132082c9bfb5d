/** The work of one write in each process. */
@NullMarked
package io.raftify.benchmarks.writes;

import org.jspecify.annotations.NullMarked;
