package io.raftify.member.peers;

import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.PeerMessage;
import io.raftify.member.wire.MemberReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the leader notice a connected peer that is behind and makes no progress, whatever the cause. It then warns, and restarts the
 * replication to that peer as a new leader would.
 */
public final class ReplicationWatch {

    private static final Logger log = LoggerFactory.getLogger(ReplicationWatch.class);

    private static final Duration MIN_PATIENCE = Duration.ofSeconds(10);

    /** Longer than the engine's own timeout for an append, which is two election timeouts. */
    private static final int ELECTION_TIMEOUTS = 3;

    /** Verifying and loading a large snapshot shows no progress. */
    private static final Duration INSTALL_PATIENCE = Duration.ofMinutes(5);

    /** The pause between restarts doubles, because a restart also discards progress that reports do not show. */
    private static final int MAX_DOUBLINGS = 6;

    private record Position(long lastIndex, long appliedIndex, boolean installing) {}

    private static final class Stall {

        private final Position at;
        private final long since = System.nanoTime();
        private long restartedAt = since;
        private int restarts;

        Stall(Position at) {
            this.at = at;
        }
    }

    private final Consensus consensus;
    private final PeerWatch peers;
    private final Members members;
    private final long patience;
    private final Set<String> fetching = ConcurrentHashMap.newKeySet();
    private final Map<String, Stall> stalls = new HashMap<>();
    private volatile Map<String, String> warnings = Map.of();

    ReplicationWatch(Consensus consensus, PeerWatch peers, Members members, Duration electionTimeout) {
        this.consensus = consensus;
        this.peers = peers;
        this.members = members;
        this.patience = Math.max(MIN_PATIENCE.toNanos(), ELECTION_TIMEOUTS * electionTimeout.toNanos());
    }

    /** A request for a part of a snapshot counts as progress. */
    public void received(String peer, PeerMessage request) {
        if (request.kind() == PeerMessage.Kind.SNAPSHOT_PART) {
            fetching.add(peer);
        }
    }

    /** Call several times a second. May block. */
    public synchronized void check(Consensus.State own) {
        Set<String> behind = new TreeSet<>();
        Map<String, String> current = new TreeMap<>();
        for (String peer : members.met()) {
            if (fetching.remove(peer)) {
                stalls.remove(peer);
            }
            Consensus.Replication replication = consensus.replication(peer);
            if (replication == Consensus.Replication.STUCK) {
                log.debug("The replication to member {} has lost its snapshot transfer, and is restarted", peer);
                consensus.restartReplication(peer);
            }
            MemberReport report = peers.report(peer);
            if (replication != Consensus.Replication.NONE
                    && report != null
                    && peers.isHeard(peer)
                    && isBehind(report, own)) {
                behind.add(peer);
                current.compute(peer, (name, none) -> check(peer, report, own));
            }
        }
        stalls.keySet().retainAll(behind);
        warnings = current;
    }

    /** A member that has failed or has no disk space cannot store entries, and reports that itself. */
    private static boolean isBehind(MemberReport report, Consensus.State own) {
        return report.getRole() != MemberReport.ReportedRole.FAILED
                && !report.getDiskFull()
                && (report.getLastIndex() != own.lastIndex() || report.getCommitIndex() < own.commitIndex());
    }

    /** Returns the warning about this peer, if any. */
    private @Nullable String check(String peer, MemberReport report, Consensus.State own) {
        Position position = new Position(report.getLastIndex(), report.getAppliedIndex(), report.getInstalling());
        Stall stall = stalls.compute(
                peer, (name, known) -> known != null && known.at.equals(position) ? known : new Stall(position));
        long now = System.nanoTime();
        if (now - stall.since < (position.installing() ? INSTALL_PATIENCE.toNanos() : patience)) {
            return null;
        }
        String warning = "Member " + peer + " is connected, but has made no progress for "
                + Duration.ofNanos(now - stall.since).toSeconds() + " s: it has stored entry " + position.lastIndex()
                + " and applied entry " + position.appliedIndex() + " of " + own.lastIndex() + ". "
                + (position.installing()
                        ? "It is loading a snapshot. If that does not end, take a thread dump of it"
                        : "Its replication was restarted. If the warning stays, check its log, its disk and its queries");
        if (!warnings.containsKey(peer)) {
            log.warn("{}", warning);
        }
        if (!position.installing() && now - stall.restartedAt >= patience << Math.min(stall.restarts, MAX_DOUBLINGS)) {
            stall.restarts++;
            stall.restartedAt = now;
            consensus.restartReplication(peer);
        }
        return warning;
    }

    /** Describes the stalled peers; null if there are none. */
    public @Nullable String warning() {
        Map<String, String> current = warnings;
        return current.isEmpty() ? null : String.join(". ", current.values());
    }
}
