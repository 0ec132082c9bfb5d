package io.raftify.backup;

import io.raftify.node.RaftNode;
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

    record BackupDescriptor(String name, String clusterId, Instant time, long index, long bytes) {}

    private final RaftNode node;
    private final @Nullable ConfiguredBackups configured;

    BackupsEndpoint(RaftNode node, @Nullable ConfiguredBackups configured) {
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
            List<BackupDescriptor> backups = configured.list().stream()
                    .map(backup -> new BackupDescriptor(
                            backup.name(), backup.clusterId(), backup.time(), backup.index(), backup.bytes()))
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
}
