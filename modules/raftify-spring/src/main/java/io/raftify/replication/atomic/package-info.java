/**
 * Decides which state a command can reach, and rolls that state back: with the undo log from format level 5 on, and with a copy for the
 * entries of lower levels.
 */
@NullMarked
package io.raftify.replication.atomic;

import org.jspecify.annotations.NullMarked;
