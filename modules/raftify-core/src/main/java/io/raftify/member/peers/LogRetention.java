package io.raftify.member.peers;

import io.raftify.member.apply.DiskRoom;
import io.raftify.member.apply.SnapshotSchedule;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.PeerMessage;
import io.raftify.member.consensus.ReplicaTables;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.ClusterChange.Part;
import io.raftify.storage.MemberStore;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the log that a peer needs after the snapshot it is installing. Each snapshot compacts the log up to the one before it, so a peer
 * on a slow link would otherwise need a new snapshot after every transfer. Scheduled snapshots are postponed meanwhile, and others do not
 * compact the log. Both have a limit.
 *
 * <p>Tables are costly to send, so a member with tables also delays compaction for a peer that lags.
 *
 * <p>For a peer that receives a snapshot, the leader keeps at most the largest of 64 MiB, twice the snapshot, and twice the tables. For a
 * peer that lags, the whole log may reach half the size of the tables. Beyond either limit, the peer needs a snapshot.
 *
 * <p>A member with a full disk may have no space to install a snapshot of the tables. So while it is down, its peers keep up to 1/8 of the
 * reserve in log entries for it. They keep only 64 KB if compacting the log would let them take commands again.
 */
public final class LogRetention {

    private static final Logger log = LoggerFactory.getLogger(LogRetention.class);

    /** A transfer can saturate the link, so that no reports arrive. */
    private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long MIN_RETAINED_BYTES = 64 << 20;

    /** On a full disk, the log is kept for a peer that lags by at most one to two times this. */
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final PeerWatch peers;
    private final Consensus consensus;
    private final MemberStore store;
    private final DiskRoom room;
    private final ReplicaTables tables;
    private final SnapshotSchedule schedule;
    private final Map<String, Long> lastFetch = new HashMap<>();
    private final Map<String, Lag> lags = new HashMap<>();
    private SnapshotSchedule.Position transfersBegan;
    private long postponedAfter;
    private long recentIndex;
    private long sampledIndex;
    private long sampledAt = System.nanoTime();
    private long tablesFetchedAt = System.nanoTime() - ACTIVE_NANOS;

    LogRetention(
            PeerWatch peers,
            SnapshotSchedule schedule,
            Consensus consensus,
            MemberStore store,
            DiskRoom room,
            ReplicaTables tables) {
        this.consensus = consensus;
        this.store = store;
        this.room = room;
        this.tables = tables;
        this.peers = peers;
        this.schedule = schedule;
        this.transfersBegan = schedule.position();
    }

    /** A snapshot that is being written may be finished before the peer asks for the first part of the one offered. */
    public void sending(String peer, PeerMessage request) {
        if (request.kind() == PeerMessage.Kind.INSTALL_SNAPSHOT && peers.isConnected(peer)) {
            retainFor(peer, false);
        }
    }

    public void received(String peer, PeerMessage request) {
        if (request.kind() == PeerMessage.Kind.SNAPSHOT_PART) {
            retainFor(peer, tables.storedBytes() > 0);
        }
    }

    /** Snapshots may come before the next check, and the peer's last report may be from before it lost its disk. */
    private synchronized void retainFor(String peer, boolean fetchesTables) {
        if (lastFetch.isEmpty()) {
            transfersBegan = schedule.position();
        }
        lastFetch.put(peer, System.nanoTime());
        if (fetchesTables) {
            tablesFetchedAt = System.nanoTime();
        }
        consensus.retainLog(0);
    }

    /** To be called several times a second. */
    public synchronized void check(boolean leading, Consensus.State own, long snapshotIndex) {
        Set<String> receiving = new HashSet<>();
        Map<String, Long> waiting = new TreeMap<>(); // To the last index that each has.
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
            } else if (peers.isHeard(peer) || System.nanoTime() - fetchedAt < ACTIVE_NANOS) {
                receiving.add(peer);
                if (report.getLastIndex() < snapshotIndex) {
                    waiting.put(peer, report.getLastIndex());
                }
            }
        });
        schedule.postpone(!waiting.isEmpty());
        long nearby = oldestOfNearbyPeers(own);
        long dependent = oldestOfPeersThatDependOnTheLog(own);
        // A peer may stay down, so it must not prevent a compaction that lets the others take commands again.
        room.logRetained(nearby < own.lastIndex() || (dependent < own.lastIndex() && room.isLogNegligible()));
        long retained = Math.min(Math.min(nearby, dependent), oldestNeeded(own, receiving));
        consensus.retainLog(retained);
        if (room.isExhausted() && own.firstIndex() <= snapshotIndex && snapshotIndex <= retained) {
            // The next snapshot would drop these entries, but it needs their space first.
            consensus.compactToSnapshot();
        }
        if (waiting.isEmpty()) {
            postponedAfter = 0;
        } else if (postponedAfter == 0) {
            postponedAfter = snapshotIndex;
        } else if (snapshotIndex > postponedAfter
                && isCompacted(Math.max(postponedAfter, Collections.min(waiting.values())), own, retained)) {
            postponedAfter = snapshotIndex;
            log.warn(
                    "The log was compacted before {} caught up, so another snapshot must be sent. The retained log reached its limit,"
                            + " disk space ran low, or snapshots were requested. If this repeats, lower the write rate or use a faster link",
                    waiting.keySet());
        }
    }

    /** The engine needs the term of the peer's last entry. Just before the log, it has that only until it learns of a later snapshot. */
    private static boolean isCompacted(long lastOfPeer, Consensus.State own, long retained) {
        return own.firstIndex() > lastOfPeer + (retained <= lastOfPeer ? 1 : 0);
    }

    /** When the log is compacted for lack of space, a peer's disk is likely as full, and has no space to install the tables. */
    private long oldestOfNearbyPeers(Consensus.State own) {
        if (System.nanoTime() - sampledAt > RECENT_NANOS) {
            sampledAt = System.nanoTime();
            recentIndex = sampledIndex;
            sampledIndex = own.lastIndex();
        }
        long oldest = Long.MAX_VALUE;
        long stored = tables.storedBytes();
        long logBytes = stored == 0 ? 0 : store.status().sizeBytes();
        if (stored > logBytes / 2 && logBytes > room.left()) {
            for (String peer : own.members().all()) {
                MemberReport report = peers.report(peer);
                if (report != null
                        && peers.isHeard(peer)
                        && report.getLastIndex() >= Math.max(recentIndex, own.firstIndex() - 1)) {
                    oldest = Math.min(oldest, report.getLastIndex());
                }
            }
        }
        return oldest;
    }

    /**
     * If this disk has no space to receive and load the tables, a peer's disk probably has none either. So a short log is also kept for a
     * peer that is down, because one missed entry would otherwise keep it from catching up.
     */
    private long oldestOfPeersThatDependOnTheLog(Consensus.State own) {
        long oldest = Long.MAX_VALUE;
        if (2 * tables.storedBytes() <= Math.max(0, room.left()) || !room.mayKeepLog()) {
            return oldest;
        }
        long beforeLog = own.firstIndex() - 1;
        for (String peer : own.members().all()) {
            MemberReport report = peers.report(peer);
            if (report == null && !peers.isHeard(peer)) {
                // The peer has been down since this member started, so it may need every entry.
                oldest = beforeLog;
            } else if (report != null && report.getLastIndex() >= beforeLog) {
                oldest = Math.min(oldest, report.getLastIndex());
            }
        }
        return oldest;
    }

    /** The log is retained while it is cheaper to send than the tables, and longer for a peer that is already receiving them. */
    private long oldestNeeded(Consensus.State own, Set<String> receiving) {
        long oldest = Long.MAX_VALUE;
        if (receiving.isEmpty() && tables.storedBytes() == 0) {
            return oldest;
        }
        long logBytes = store.status().sizeBytes();
        if (logBytes > room.left()) {
            return oldest;
        }
        boolean fitsTransfer = logBytes < Math.max(MIN_RETAINED_BYTES, 2 * tables.storedBytes())
                || (!receiving.isEmpty() && schedule.isWorthRetaining(transfersBegan));
        if (fitsTransfer && System.nanoTime() - tablesFetchedAt < ACTIVE_NANOS) {
            return 0;
        }
        for (String peer : own.members().all()) {
            MemberReport report = peers.report(peer);
            if (report != null
                    && (receiving.contains(peer)
                            ? fitsTransfer
                            : logBytes < tables.storedBytes() / 2 && report.getLastIndex() >= own.firstIndex())) {
                oldest = Math.min(oldest, report.getLastIndex());
            }
        }
        return oldest;
    }
}
