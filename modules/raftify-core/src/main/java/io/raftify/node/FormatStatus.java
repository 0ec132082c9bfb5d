package io.raftify.node;

import java.util.List;

/**
 * The cluster's format level as one member sees it.
 *
 * @param level the level at this member's applied index
 * @param supported the highest level that this member offers
 * @param upgradePending whether the cluster stays below {@code supported} until {@link RaftNode#upgradeFormat} is called
 * @param waitingFor the members that are not known to offer {@code supported}; empty unless an upgrade is pending
 * @param keptChanges the commands and timers of all members that may rely on keeping their changes after an exception, each with its
 *     reason. Format level 5 undoes those changes. Empty from that level on
 */
public record FormatStatus(
        int level, int supported, boolean upgradePending, List<String> waitingFor, List<String> keptChanges) {

    public FormatStatus {
        waitingFor = List.copyOf(waitingFor);
        keptChanges = List.copyOf(keptChanges);
    }
}
