/**
 * Reflection, thread and thread-local helpers that the API and every feature may use. Depends on no other package of
 * replication.
 */
@NullMarked
package io.raftify.replication.support;

import org.jspecify.annotations.NullMarked;
