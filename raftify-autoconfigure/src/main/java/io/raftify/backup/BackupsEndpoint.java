package io.raftify.backup;

import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** Lists the scheduled backups by name, without their content. */
@Endpoint(id = "raftbackups")
final class BackupsEndpoint {

    /** @param error why the list is missing */
    record Descriptor(
            @Nullable String location,
            @Nullable String clusterId,
            List<BackupDescriptor> backups,
            @Nullable String error)
            implements OperationResponseBody {}

    /**
     * A verified backup.
     *
     * @param newest whether it ends a lineage; several such backups compete
     * @param parentClusterId the cluster from which its own was restored or recovered, if that is known
     * @param parentIndex the parent's last log entry that its cluster is known to have
     */
    record BackupDescriptor(
            String name,
            String clusterId,
            Instant time,
            long index,
            long bytes,
            boolean newest,
            @Nullable String parentClusterId,
            @Nullable Long parentIndex) {}

    private final InternalNode node;
    private final @Nullable ConfiguredBackups configured;

    BackupsEndpoint(InternalNode node, @Nullable ConfiguredBackups configured) {
        this.node = node;
        this.configured = configured;
    }

    @ReadOperation
    public Descriptor backups() {
        if (configured == null) {
            return new Descriptor(
                    null, node.clusterId(), List.of(), "No backups are scheduled. Set raftify.backup.location.");
        }
        try {
            Lineages lineages = configured.lineages();
            List<StoredBackup> newest = lineages.newest();
            List<BackupDescriptor> backups = lineages.all(node.clusterId()).stream()
                    .map(backup -> describe(backup, newest.contains(backup), lineages.origin(backup.clusterId())))
                    .toList();
            return new Descriptor(configured.location(), node.clusterId(), backups, null);
        } catch (IOException failed) {
            return new Descriptor(
                    configured.location(),
                    node.clusterId(),
                    List.of(),
                    configured.location() + " cannot be listed (" + failed
                            + "). Check the store and this member's access.");
        }
    }

    private static BackupDescriptor describe(StoredBackup backup, boolean newest, @Nullable Origin origin) {
        return new BackupDescriptor(
                backup.name(),
                backup.clusterId(),
                backup.time(),
                backup.index(),
                backup.bytes(),
                newest,
                origin == null ? null : origin.parent(),
                origin == null ? null : origin.index());
    }
}
