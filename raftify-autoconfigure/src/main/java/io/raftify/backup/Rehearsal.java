package io.raftify.backup;

import static io.raftify.backup.BackupProperties.invalid;

import io.raftify.internal.BackupDirectories;
import io.raftify.internal.DataLayout;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.RaftNodeSettings;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps a rehearsal and a real cluster apart: a data directory belongs to one of them for good. */
final class Rehearsal {

    private static final String PROPERTY = "rehearse";

    private Rehearsal() {}

    /** Rejects the directory of a rehearsal, unless that of this backup. The name is empty for a real member. */
    static void checkDirectory(@Nullable Path dataDir, String backup) throws IOException {
        Path note = dataDir == null ? null : dataDir.resolve(DataLayout.REHEARSAL_NOTE);
        if (note != null
                && Files.exists(note)
                && (backup.isEmpty() || !Files.readString(note).equals(backup))) {
            throw invalid(
                    PROPERTY,
                    dataDir + " holds a rehearsal of " + Files.readString(note)
                            + ". Set the property to that name, or delete the directory.");
        }
    }

    /** Restores the backup unless an earlier start has. Call before the member starts. */
    static void prepare(InternalNode node, RaftNodeSettings settings, String backup, Consumer<OutputStream> download)
            throws IOException {
        Path dataDir = settings.dataDir();
        if (dataDir == null || settings.join() || settings.peers().size() > 1) {
            throw invalid(
                    PROPERTY,
                    "A rehearsal runs alone, so that it cannot join the real cluster. List only this member in"
                            + " raftify.cluster.peers, remove raftify.cluster.join, and give it an empty data directory.");
        }
        Path note = dataDir.resolve(DataLayout.REHEARSAL_NOTE);
        Path pending = dataDir.resolve(DataLayout.PENDING_RESTORE);
        boolean restored = Files.exists(note) && Files.exists(dataDir.resolve(DataLayout.LOG));
        if (!restored || Files.exists(pending)) {
            restore(node, backup, download);
        }
        if (!restored) {
            if (!Files.exists(pending)) {
                throw invalid(
                        PROPERTY,
                        "This member has data in " + dataDir
                                + " or belongs to a cluster, whose effects and backups a rehearsal"
                                + " would stop. Remove the property here, and rehearse on another machine.");
            }
            Files.writeString(note, backup, StandardOpenOption.CREATE, StandardOpenOption.SYNC);
            // The member syncs its directory again as it starts, and then tolerates no error.
            BackupDirectories.sync(dataDir);
        }
    }

    /** An error must not lead the operator to the property that runs effects and writes backups. */
    private static void restore(InternalNode node, String backup, Consumer<OutputStream> download) {
        try {
            node.restoreIfEmpty(backup, download);
        } catch (InvalidSettingException failed) {
            if (!failed.setting().equals("raftify.backup.restore")) {
                throw failed;
            }
            InvalidSettingException renamed = invalid(PROPERTY, String.valueOf(failed.getMessage()));
            renamed.addSuppressed(failed);
            throw renamed;
        }
    }
}
