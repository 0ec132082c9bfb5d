/**
 * Protects stored data from edited code: records what applying the log produced, checks a later replay against that
 * record, and rejects the loss of stored fields.
 */
@NullMarked
package io.raftify.replication.replay;

import org.jspecify.annotations.NullMarked;
