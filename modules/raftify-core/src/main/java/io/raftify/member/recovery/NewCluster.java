package io.raftify.member.recovery;

import io.raftify.internal.DataLayout;
import io.raftify.member.apply.OpenSnapshot;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.consensus.ReplicaTables;
import io.raftify.member.peers.DiskIdentity;
import io.raftify.member.peers.PeerRefusal;
import io.raftify.member.wire.Pause;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.DataDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one member begin a new cluster with what it has: when the majority of the old one is lost, or from a backup. A backup is a zip file
 * that unpacks to a data directory.
 */
public final class NewCluster {

    private static final Logger log = LoggerFactory.getLogger(NewCluster.class);

    private final String self;
    private final DiskIdentity diskIdentity;
    private final Consensus consensus;
    private final @Nullable Path note;
    private final boolean restoresAtStartup;

    /** Whether this member's state comes from a backup, and has not begun a cluster yet. */
    private volatile boolean restored;

    NewCluster(RaftNodeSettings settings, DiskIdentity diskIdentity, Consensus consensus) {
        this.self = settings.nodeId();
        this.diskIdentity = diskIdentity;
        this.consensus = consensus;
        this.note = settings.dataDir() == null ? null : settings.dataDir().resolve(DataLayout.RESTORED_NOTE);
        this.restored = note != null && !Files.notExists(note);
        this.restoresAtStartup = note != null && Files.exists(note.resolveSibling(DataLayout.PENDING_RESTORE));
        if (restored && !restoresAtStartup) {
            log.warn("Member {} has its state from a backup, and waits to begin a new cluster: raftify recover", self);
        }
    }

    /**
     * Why nothing may pass between this member and others; null if it may. Others that are empty could else elect one of them, which would
     * take the state away.
     */
    public @Nullable String refusal() {
        return restored ? self + " has its state from a backup, and waits to begin a new cluster" : null;
    }

    /** The kind of the {@link #refusal}, which decides whether an operator is asked to act. */
    public PeerRefusal refusalKind() {
        return restoresAtStartup ? PeerRefusal.FINISHING_RESTORE : PeerRefusal.RESTORED;
    }

    /**
     * Blocks on the disk.
     *
     * @param followLog finds out who belongs to the cluster
     */
    void begin(Runnable followLog) throws IOException {
        if (diskIdentity.reentering()) {
            throw new ProposalRejectedException(
                    "Not begun: " + self + " has lost its own disk, and has nothing to begin with.");
        }
        if (!restored && consensus.state().lastIndex() == 0 && consensus.state().appliedIndex() == 0) {
            throw new ProposalRejectedException(
                    "Recovery rejected: " + self + " has no data. Recover a member that has, or"
                            + " stop this one and run 'raftify restore FILE DIR' with its raftify.data-dir.");
        }
        // Empty members that still heard of themselves as voters would elect one of themselves.
        restored = true;
        // First, so that the members of the old cluster are refused from then on.
        if (!diskIdentity.beginCluster(isRehearsal() ? Pause.NEVER_PAUSED : Pause.PAUSED)) {
            throw new ProposalRejectedException("Not begun: this member's disk has failed.");
        }
        log.warn("Member {} begins a new cluster alone, with what it has", self);
        consensus.lead();
        followLog.run();
        if (note != null) {
            Files.deleteIfExists(note);
            DataDirectory.sync(note.toAbsolutePath().resolveSibling("."));
        }
        restored = false;
    }

    /** Whether a pause is certain to begin. The only voter of a backup elects itself even earlier. */
    boolean awaitsPause() {
        return restored && !isRehearsal();
    }

    /** A rehearsal has no callers and acts on no other system, so it needs no pause. */
    private boolean isRehearsal() {
        return note != null && Files.exists(note.resolveSibling(DataLayout.REHEARSAL_NOTE));
    }

    /** Writes the newest of the engine's snapshots. */
    static void backUp(Path snapshots, String about, ReplicaTables tables, OutputStream out) throws IOException {
        try (OpenSnapshot snapshot = OpenSnapshot.newest(snapshots, tables)) {
            ZipOutputStream zip = new RestartableZip(out);
            zip.setLevel(Deflater.BEST_SPEED);
            zip.putNextEntry(new ZipEntry(DataLayout.RESTORED_NOTE));
            zip.write(about.getBytes(StandardCharsets.UTF_8));
            for (Map.Entry<String, InputStream> file : snapshot.files().entrySet()) {
                zip.putNextEntry(new ZipEntry(
                        DataLayout.SNAPSHOTS + "/" + snapshot.directory().getFileName() + "/" + file.getKey()));
                file.getValue().transferTo(zip);
            }
            zip.finish();
        }
    }
}
