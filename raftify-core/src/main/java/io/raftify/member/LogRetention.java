package io.raftify.member;

import io.raftify.member.wire.MemberReport;
import io.raftify.node.ClusterChange.Part;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Postpones scheduled snapshots while a peer catches up from an earlier one. Each snapshot compacts the log up to the one before it, so a
 * peer on a slow link would otherwise need a new snapshot after every transfer. {@link SnapshotSchedule} bounds the delay.
 */
final class LogRetention {

    private static final Logger log = LoggerFactory.getLogger(LogRetention.class);

    /** A transfer can saturate the link, so that no reports arrive. */
    private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final PeerWatch peers;
    private final SnapshotSchedule schedule;
    private final Map<String, Long> lastFetch = new ConcurrentHashMap<>();
    private final Map<String, Lag> lags = new HashMap<>();
    private long postponedAfter;

    LogRetention(PeerWatch peers, SnapshotSchedule schedule) {
        this.peers = peers;
        this.schedule = schedule;
    }

    void received(String peer, PeerMessage request) {
        if (request.kind() == PeerMessage.Kind.SNAPSHOT_PART) {
            lastFetch.put(peer, System.nanoTime());
        }
    }

    /** To be called several times a second, by one thread. */
    void check(boolean leading, Consensus.State own, long snapshotIndex) {
        List<String> waiting = new ArrayList<>();
        new TreeMap<>(lastFetch).forEach((peer, fetchedAt) -> {
            MemberReport report = peers.report(peer);
            if (!leading
                    || report == null
                    || own.members().part(peer) == Part.NONE
                    || PeerProbe.impediment(report) != null
                    || lags.computeIfAbsent(peer, any -> new Lag(own.lastIndex()))
                            .catchesUp(report.getLastIndex(), own.lastIndex())) {
                lastFetch.remove(peer);
                lags.remove(peer);
            } else if (report.getLastIndex() < snapshotIndex
                    && (peers.isHeard(peer) || System.nanoTime() - fetchedAt < ACTIVE_NANOS)) {
                waiting.add(peer);
            }
        });
        schedule.postpone(!waiting.isEmpty());
        if (waiting.isEmpty()) {
            postponedAfter = 0;
        } else if (postponedAfter == 0) {
            postponedAfter = snapshotIndex;
        } else if (snapshotIndex > postponedAfter && own.firstIndex() > postponedAfter + 1) {
            postponedAfter = snapshotIndex;
            log.warn(
                    "The log was compacted before {} caught up, so another snapshot must be sent. The retained log reached its limit,"
                            + " disk space ran low, or snapshots were requested. If this repeats, lower the write rate or use a faster link",
                    waiting);
        }
    }
}
