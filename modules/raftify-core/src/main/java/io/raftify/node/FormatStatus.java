package io.raftify.node;

import java.util.List;

/**
 * The cluster's format level as one member sees it.
 *
 * @param level the level at this member's applied index
 * @param supported the highest level that this member offers
 * @param upgradePending whether the cluster stays below {@code supported} until {@link RaftNode#upgradeFormat} is called
 * @param waitingFor the members that are not known to offer {@code supported}; empty unless an upgrade is pending
 */
public record FormatStatus(int level, int supported, boolean upgradePending, List<String> waitingFor) {

    public FormatStatus {
        waitingFor = List.copyOf(waitingFor);
    }
}
