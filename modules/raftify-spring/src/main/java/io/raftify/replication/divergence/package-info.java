/** Compares digests of the state between members at the same entries, and finds the member that has diverged. */
@NullMarked
package io.raftify.replication.divergence;

import org.jspecify.annotations.NullMarked;
