/** Cluster-wide locks, and adapters for Spring Integration, ShedLock and Bucket4j. */
@NullMarked
package io.raftify.coordination;

import org.jspecify.annotations.NullMarked;
