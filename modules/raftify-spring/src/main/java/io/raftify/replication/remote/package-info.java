/** Runs the commands and queries that remote clients call on this member. Internal to raftify. */
@NullMarked
package io.raftify.replication.remote;

import org.jspecify.annotations.NullMarked;
