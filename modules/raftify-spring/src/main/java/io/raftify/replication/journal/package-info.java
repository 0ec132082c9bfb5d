/** Journals: histories that commands add to, and that reach another system in order, in whole commands and exactly once. */
@NullMarked
package io.raftify.replication.journal;

import org.jspecify.annotations.NullMarked;
