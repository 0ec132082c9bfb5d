/** Deserializes a committed command and runs its method, on the apply thread. */
@NullMarked
package io.raftify.replication.apply;

import org.jspecify.annotations.NullMarked;
