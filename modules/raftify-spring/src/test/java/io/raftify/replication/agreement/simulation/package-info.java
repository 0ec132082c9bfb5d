/** A seeded simulation of a cluster whose members each run an {@link io.raftify.replication.agreement.Agreement}. */
@NullMarked
package io.raftify.replication.agreement.simulation;

import org.jspecify.annotations.NullMarked;
