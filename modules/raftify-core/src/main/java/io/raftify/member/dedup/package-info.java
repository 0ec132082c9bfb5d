/**
 * Applies each command once, however often it is in the log: sessions, idempotency keys and log time. This state is
 * replicated, so the code must be deterministic.
 */
@NullMarked
package io.raftify.member.dedup;

import org.jspecify.annotations.NullMarked;
