/** Returns disk space, and erases removed data from the data directories of all members. */
@NullMarked
package io.raftify.member.compaction;

import org.jspecify.annotations.NullMarked;
