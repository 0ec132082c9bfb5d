/** Typed, sorted maps on top of the member's {@link io.raftify.node.StateTables}. */
@NullMarked
package io.raftify.replication.stored;

import org.jspecify.annotations.NullMarked;
