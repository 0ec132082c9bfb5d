package io.raftify.node;

import java.util.List;

/**
 * The cluster's format level as one member sees it.
 *
 * <p>A command or timer that does not state {@code atomic} is among the kept changes if it can write and then fail on
 * purpose: by a {@code throw}, {@code orElseThrow}, an assertion or a failed future. So is one that can call a writing
 * command with {@code atomic = false}, a timer that schedules itself directly or through other timers, and one whose
 * code could not be read or belongs to a library bean.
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
