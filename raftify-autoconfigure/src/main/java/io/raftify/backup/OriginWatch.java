package io.raftify.backup;

import io.raftify.internal.DataLayout;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Notices that this member begins a cluster by a restore or a recovery. An origin that it misses stays unknown, which makes lineages
 * compete and hides none. Used by one thread at a time.
 */
final class OriginWatch {

    private final InternalNode node;

    /** Exists until a restored member has begun its cluster. */
    private @Nullable Path note;

    private @Nullable Origin restored;
    private @Nullable String clusterId;
    private long appliedIndex;
    private @Nullable Origin origin;

    OriginWatch(InternalNode node) {
        this.node = node;
    }

    /** Call after a backup may have been unpacked, and before the member starts. */
    void inspect(Path dataDir) throws IOException {
        Path file = dataDir.resolve(DataLayout.RESTORED_NOTE);
        if (!Files.exists(file)) {
            return;
        }
        note = file;
        StoredBackup about = BackupNote.parse("", Files.readString(file, StandardCharsets.ISO_8859_1));
        restored = about != null ? new Origin(about.clusterId(), about.index()) : null;
        // The name also counts entries without a command, and a backup of preview 4 has its cluster id nowhere else.
        Path name = dataDir.resolve(DataLayout.PENDING_RESTORE).resolve(DataLayout.PENDING_BACKUP_NAME);
        StoredBackup named = Files.exists(name)
                ? StoredBackup.parse(Files.readString(name), Map.of()).orElse(null)
                : null;
        if (named != null && (restored == null || restored.parent().equals(named.clusterId()))) {
            restored = new Origin(named.clusterId(), named.index());
        }
    }

    /** Returns the id of the running cluster; null if there is none yet. To be called several times a second. */
    @Nullable String observe() {
        if (note != null && Files.exists(note)) {
            return null;
        }
        // Before the id, so that no entry of a new cluster counts for the old one.
        long applied = node.status().appliedIndex();
        String current = node.clusterId();
        if (current == null) {
            return null;
        }
        if (clusterId == null) {
            origin = restored;
            note = null;
        } else if (!current.equals(clusterId)) {
            origin = clusterId.equals(node.recoveredClusterId()) ? new Origin(clusterId, appliedIndex) : null;
        }
        clusterId = current;
        appliedIndex = applied;
        return current;
    }

    /** Null unless this process began that cluster. */
    @Nullable Origin originOf(String cluster) {
        return cluster.equals(clusterId) ? origin : null;
    }
}
