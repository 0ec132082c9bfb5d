package io.raftify.leadership;

import org.jspecify.annotations.Nullable;

/**
 * This member knows of another leader than before, or of none. Published as an application event, on a thread that listeners must not
 * block.
 *
 * @param term greater than that of every earlier leader
 * @param leaderId null while none is known: an election is under way, or no majority can be reached
 * @param here whether it is this member
 */
public record LeaderChanged(long term, @Nullable String leaderId, boolean here) {}
