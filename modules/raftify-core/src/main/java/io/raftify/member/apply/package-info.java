/**
 * Applies committed entries to the state machine, and writes and restores its snapshots and checkpoints. Parking and the
 * disk space guard belong here too.
 */
@NullMarked
package io.raftify.member.apply;

import org.jspecify.annotations.NullMarked;
