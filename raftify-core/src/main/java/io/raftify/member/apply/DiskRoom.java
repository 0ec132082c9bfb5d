package io.raftify.member.apply;

import io.raftify.member.consensus.Membership;
import io.raftify.member.consensus.PeerMessage;
import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.MemberStore;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses commands before the disk is full. A write that fails for want of space ends a member's part until it is restarted,
 * and what was under way has an unknown outcome; a command that is refused was surely not applied, and the next one is
 * taken as soon as there is room again.
 *
 * <p>A member that is short of room takes no commands and gives leadership to one that is not; when too few members have
 * room, the leader refuses commands for all. What is kept free is for what must be written all the same: terms and votes,
 * what was under way, and the first entry of a leader's term, without which nothing could be read. Below half of it
 * a follower takes no commands from the leader; below a quarter, no snapshot is written, neither an own one nor the leader's.
 *
 * <p>When it gets short because of the log, a snapshot is due, and with it the log becomes shorter.
 *
 * <p>It is measured, not reserved: what others write between two looks can still fill it.
 */
public final class DiskRoom implements SnapshotSchedule.Room {

    private static final Logger log = LoggerFactory.getLogger(DiskRoom.class);

    /** Until the others have said, once a second, how they are: leadership must not go to one that is short itself. */
    private static final long PEERS_KNOWN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Too little room. */
    private record Shortage(String reason, boolean severe, long since) {}

    /** Network file systems may claim more than can be counted with. */
    private static final long ENDLESS = 1L << 50;

    private static final long WARNED_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String self;
    /** Null if nothing is measured. */
    private final @Nullable Path directory;

    /** Of the directory, found once: that reads the list of all mounts. Used by whoever measures. */
    private volatile @Nullable FileStore disk;

    private final MemberStore store;
    private final long reserve;
    private final Supplier<Membership> members;
    private final Supplier<List<String>> peersShortOfRoom;
    private volatile @Nullable Shortage shortage;
    private volatile @Nullable String warning;
    private volatile long left = Long.MAX_VALUE;

    /** Like {@link #left}, plus what the log can reuse within its own files. */
    private volatile long leftForLog = Long.MAX_VALUE;

    /** Bytes of commands since the last look. */
    private final AtomicLong taken = new AtomicLong();

    private volatile boolean takenByLog;

    /** Of the looks alone. */
    private long warnedAt = System.nanoTime() - 2 * WARNED_EVERY_NANOS;

    /** Whether the log says that there is too little room. */
    private boolean warned;

    /** @param peersShortOfRoom the other members that said so lately */
    DiskRoom(
            RaftNodeSettings settings,
            Supplier<Membership> members,
            MemberStore store,
            Supplier<List<String>> peersShortOfRoom) {
        this.self = settings.nodeId();
        this.directory = settings.minFreeSpace() > 0 ? settings.dataDir() : null;
        this.members = members;
        this.peersShortOfRoom = peersShortOfRoom;
        this.store = store;
        this.reserve = settings.minFreeSpace();
    }

    /** Measures; to be called some times a second, by one thread. May block while the disk hangs. */
    public void look() {
        taken.set(0);
        long free = free();
        left = free - reserve;
        // Snapshots cannot use the store's free pages, and without snapshots the log is never truncated.
        long forLog = free >= leastForSnapshots() && free < ENDLESS ? free + store.reusableBytes() : free;
        leftForLog = forLog - reserve;
        Shortage before = shortage;
        if (forLog >= reserve) {
            takenByLog = false;
            if (before != null) {
                shortage = null;
                if (warned) {
                    log.info(
                            "Member {} takes commands again: {} MiB are free for {}", self, mebibytes(free), directory);
                }
            }
            return;
        }
        String reason = "only " + mebibytes(free) + " MiB are free for " + directory + ", and " + mebibytes(reserve)
                + " MiB are to stay free";
        long now = System.nanoTime();
        warned &= before != null;
        // A disk that others keep nearly full has room and none by turns, as the log is cut and grows.
        if (!warned && now - warnedAt > WARNED_EVERY_NANOS) {
            warned = true;
            warnedAt = now;
            log.warn(
                    "Member {} takes no more commands: {}. It leaves leadership to others. Below half of that space, it"
                            + " stops storing entries and falls behind, so its queries fail. Free or add space, which needs no"
                            + " restart, or lower raftify.storage.min-free-space.",
                    self,
                    reason);
        }
        long since = before == null ? now : before.since;
        shortage = new Shortage(reason, forLog < reserve / 2, since);
        takenByLog = free >= leastForSnapshots() && store.status().sizeBytes() > reserve / 8;
    }

    /**
     * Whether a command still fits before the next look, if its entry takes twice its size; it may use half of what is kept free.
     * On a small disk, commands alone could fill it between two looks.
     */
    public boolean fits(int bytes) {
        long before = leftForLog;
        return before > Long.MAX_VALUE / 2 || 2 * taken.addAndGet(bytes) <= before + reserve / 2;
    }

    /** Whether another member should lead, since it has room, and this one has had none for some time. */
    public boolean isBetterElsewhere() {
        Shortage now = shortage;
        return now != null && System.nanoTime() - now.since > PEERS_KNOWN_AFTER_NANOS && refusalOfAll() == null;
    }

    /** May block while the disk hangs. */
    private long free() {
        Path measured = directory;
        if (measured == null) {
            return Long.MAX_VALUE;
        }
        try {
            FileStore known = disk;
            if (known == null) {
                known = Files.getFileStore(measured);
                disk = known;
            }
            long free = Math.min(known.getUsableSpace(), ENDLESS);
            warning = null;
            return free;
        } catch (IOException unknown) {
            log.debug("Member {} cannot see how much room its disk has", self, unknown);
            warning = "The free space of " + measured + " cannot be measured (" + unknown
                    + "), so a full disk will stop this member. Check the mount, or set raftify.storage.min-free-space=0 to accept that.";
            return Long.MAX_VALUE; // Writing will show.
        }
    }

    /** Null unless the latest measurement failed. */
    public @Nullable String warning() {
        return warning;
    }

    /** Less than what a follower leaves when it takes no more entries: a snapshot is how the log gets shorter. */
    private long leastForSnapshots() {
        return reserve / 4;
    }

    @Override
    public long left() {
        return left;
    }

    @Override
    public boolean isTakenByLog() {
        return takenByLog;
    }

    private static long mebibytes(long bytes) {
        return bytes >> 20;
    }

    /** Why this member takes no commands, as a clause; null if there is room. Never blocks. */
    public @Nullable String refusal() {
        Shortage now = shortage;
        return now == null ? null : now.reason;
    }

    /**
     * Why a cluster cannot take commands, as a clause: with more members short of room than it can spare, what is proposed
     * would wait. Null if it can. Never blocks.
     */
    public @Nullable String refusalOfAll() {
        String own = refusal();
        List<String> peers = peersShortOfRoom.get();
        if ((own == null && peers.isEmpty())
                || members.get().isMajority(member -> member.equals(self) ? own == null : !peers.contains(member))) {
            return null;
        }
        String others = peers.isEmpty() ? "" : "the disks of " + peers + " are short of room";
        return own == null ? others : others.isEmpty() ? own : own + "; " + others;
    }

    /** Why a peer's request may not be dealt with; null if it may. */
    public @Nullable String refusalOfIncoming(PeerMessage request) {
        Shortage now = shortage;
        if (now == null) {
            return null;
        }
        boolean refused = switch (request.kind()) {
            case TAKE_OVER -> true;
            case INSTALL_SNAPSHOT -> now.severe;
            case APPEND -> now.severe && request.bringsCommands();
            case PRE_VOTE, VOTE, SNAPSHOT_PART -> false;
        };
        return refused ? now.reason : null;
    }

    /** Why a request may not be sent to a peer; null if it may. The next part of a snapshot would have to be written. */
    public @Nullable String refusalOfOutgoing(PeerMessage request) {
        if (request.kind() == PeerMessage.Kind.SNAPSHOT_PART) {
            try {
                checkForSnapshot();
            } catch (IOException full) {
                return full.getMessage();
            }
        }
        return null;
    }

    void checkForTables(long bytes) throws IOException {
        long free = free();
        if (free - leastForSnapshots() < bytes) {
            throw new IOException("Installing the snapshot needs another " + mebibytes(bytes) + " MiB, but only "
                    + mebibytes(free) + " MiB are free for " + directory + ". Free or add space.");
        }
    }

    /** Asked between the parts of a snapshot. */
    void checkForSnapshot() throws IOException {
        long free = free();
        if (free < leastForSnapshots()) {
            throw new IOException("Only " + mebibytes(free) + " MiB are free for " + directory
                    + ", and the last of them are kept for the log. Free or add space.");
        }
    }
}
