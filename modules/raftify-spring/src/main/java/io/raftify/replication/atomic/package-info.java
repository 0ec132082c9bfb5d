/** Decides which beans a command can reach, and so which state an atomic command copies for its rollback. */
@NullMarked
package io.raftify.replication.atomic;

import org.jspecify.annotations.NullMarked;
