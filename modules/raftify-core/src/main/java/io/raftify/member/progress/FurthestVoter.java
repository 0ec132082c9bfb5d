package io.raftify.member.progress;

import org.jspecify.annotations.Nullable;

/**
 * How far the other voters are with the log, by their recent pulses.
 *
 * @param appliedIndex the last entry that any of them has in its state; 0 if none was heard
 * @param successor a voter that has reached this entry and would take commands as the leader; null if there is none
 */
public record FurthestVoter(long appliedIndex, @Nullable String successor) {}
