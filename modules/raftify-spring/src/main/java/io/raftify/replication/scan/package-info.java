/** Finds the replicated beans at startup, proxies them, and rejects those that cannot be replicated. */
@NullMarked
package io.raftify.replication.scan;

import org.jspecify.annotations.NullMarked;
