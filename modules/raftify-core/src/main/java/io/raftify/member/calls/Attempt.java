package io.raftify.member.calls;

import org.jspecify.annotations.NullMarked;

/**
 * One attempt of a call to get its entry into this leader's log.
 *
 * @param deadline when its caller stops waiting, by {@link System#nanoTime()}
 * @param ofEffect whether an effect on this member has called the command
 */
@NullMarked
record Attempt(ProposedEntry entry, long deadline, Place place, boolean ofEffect) {}
