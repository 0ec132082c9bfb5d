package io.raftify.leadership;

import java.util.Set;

/**
 * The cluster has other members than before, by this member's log. Published as an application event, on a thread that listeners must not
 * block.
 *
 * @param voters of whom a majority decides
 * @param learners who get everything, and decide nothing
 */
public record MembersChanged(Set<String> voters, Set<String> learners) {}
