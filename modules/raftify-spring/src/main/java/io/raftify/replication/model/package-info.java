/**
 * Describes the replicated beans, their commands and their queries, and holds the lock that keeps commands and queries
 * apart.
 */
@NullMarked
package io.raftify.replication.model;

import org.jspecify.annotations.NullMarked;
