package io.raftify.member.peers;

import io.raftify.member.wire.MemberReport;
import io.raftify.storage.LogPosition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The last report of each peer, and what {@link DiskIdentity} concludes from them about the cluster. Thread-safe. */
final class PeerReports {

    private static final Comparator<MemberReport> BY_LOG = Comparator.comparing(PeerReports::position)
            .thenComparing(report -> report.getRole() == MemberReport.ReportedRole.LEADER);

    private final Map<String, MemberReport> last = new HashMap<>();

    /** The report with the most up-to-date log, whose membership counts. Read for every message of the engine. */
    private volatile @Nullable MemberReport newest;

    synchronized void put(String peer, MemberReport report) {
        last.put(peer, report);
        newest = last.values().stream()
                .filter(PeerReports::hasMembership)
                .max(BY_LOG)
                .orElse(null);
    }

    synchronized void clear() {
        last.clear();
        newest = null;
    }

    synchronized @Nullable MemberReport of(String peer) {
        return last.get(peer);
    }

    /** The reports of the peers that accept this member's disk. */
    synchronized Map<String, MemberReport> confirming() {
        Map<String, MemberReport> confirming = new HashMap<>(last);
        confirming.values().removeIf(MemberReport::getOtherDiskKnown);
        return confirming;
    }

    /** Whether any peer has entries. */
    boolean showCluster() {
        return newest != null;
    }

    /** Whether the cluster is known to have no voter of this name. */
    boolean excludeVoter(String nodeId) {
        MemberReport report = newest;
        return report != null
                && (!report.containsMembers(nodeId) || report.getLearnersList().contains(nodeId));
    }

    /**
     * The members according to the most up-to-date log, and those that they still list, since a removal may be uncommitted. Empty if no peer
     * has entries.
     */
    synchronized Set<String> members() {
        Set<String> members = new TreeSet<>();
        MemberReport current = newest;
        if (current != null) {
            members.addAll(current.getMembersMap().keySet());
            last.forEach((peer, report) -> {
                if (current.containsMembers(peer) && hasMembership(report)) {
                    members.addAll(report.getMembersMap().keySet());
                }
            });
        }
        return members;
    }

    /** The end of a peer's log. Without the last entry's term, the peer's current term serves as an upper bound. */
    static LogPosition position(MemberReport report) {
        long term = report.getLastTerm() > 0 || report.getLastIndex() == 0 ? report.getLastTerm() : report.getTerm();
        return new LogPosition(term, report.getLastIndex());
    }

    /** A peer without entries reports the members of its settings. */
    private static boolean hasMembership(MemberReport report) {
        return report.getLastIndex() > 0 && report.getMembersCount() > 0;
    }
}
