/** Copies the values that leave the state lock, so that nothing outside a command can reach mutable replicated state. */
@NullMarked
package io.raftify.replication.isolation;

import org.jspecify.annotations.NullMarked;
