package io.raftify.member.recovery;

import io.raftify.internal.DataLayout;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.member.apply.Snapshots;
import io.raftify.member.calls.Calls;
import io.raftify.member.consensus.PeerMessage;
import io.raftify.storage.table.SnapshotTables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies a snapshot that the leader has to send repeatedly, and replaces it from memory if the file is damaged. */
public final class SnapshotRenewal {

    private static final Logger log = LoggerFactory.getLogger(SnapshotRenewal.class);

    private static final int FIRST_CHECK_AT = 4;

    private final Path directory;
    private final Calls calls;
    private final Snapshots snapshots;
    private final AtomicLong transfers = new AtomicLong();
    private long snapshotIndex;

    /** Doubles with each check, since transfers fail for other reasons too. */
    private long checkAt = FIRST_CHECK_AT;

    private boolean renewalDue;

    SnapshotRenewal(Path directory, Calls calls, Snapshots snapshots) {
        this.directory = directory;
        this.calls = calls;
        this.snapshots = snapshots;
    }

    public void sending(PeerMessage request) {
        if (request.kind() == PeerMessage.Kind.INSTALL_SNAPSHOT) {
            transfers.incrementAndGet();
        }
    }

    /** To be called several times a second, by one thread. May block on the disk. */
    public void check(long newestSnapshot, long appliedIndex) {
        if (newestSnapshot != snapshotIndex) {
            snapshotIndex = newestSnapshot;
            transfers.set(0);
            checkAt = FIRST_CHECK_AT;
            renewalDue = false;
        } else if (renewalDue && appliedIndex > snapshotIndex) {
            renewalDue = false;
            // A failure is logged and counted like that of any snapshot.
            var unused = snapshots.now();
        } else if (transfers.get() >= checkAt) {
            checkAt = 2 * transfers.get();
            verify();
        }
    }

    private void verify() {
        try {
            Path newest = SnapshotFile.newest(directory);
            if (newest != null) {
                SnapshotFile.verify(newest.resolve(DataLayout.SNAPSHOT_STATE));
                SnapshotTables.verifyFile(newest.resolve(DataLayout.SNAPSHOT_STATE));
            }
        } catch (IOException damaged) {
            log.warn(
                    "A peer cannot install this member's snapshot, so a new one is written. Check this member's disk. Cause: {}",
                    damaged.toString());
            // The engine writes no second snapshot at the same index.
            calls.appendNothing();
            renewalDue = true;
        }
    }
}
