package io.raftify.actuate;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftify.node.CommittedCommand;
import io.raftify.node.NodeStatus;
import io.raftify.node.PeerStatus;
import io.raftify.node.Role;
import io.raftify.node.StorageStatus;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member as the {@code raft} endpoint shows it. What is not known is there as {@code null}, so that a reader need not
 * tell unknown from unsupported.
 *
 * @param snapshotFailure why the last snapshot could not be written, if it could not
 * @param parked what the next entry in the log needs and this build of the application lacks, if it waits for another build
 * @param commands the commands this application knows, by name
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
public record RaftDescriptor(
        String nodeId,
        String clusterName,
        Role role,
        long term,
        @Nullable String leaderId,
        long firstIndex,
        long lastIndex,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        @Nullable String snapshotFailure,
        long elections,
        boolean caughtUp,
        @Nullable String failure,
        @Nullable String parked,
        List<PeerDescriptor> peers,
        StorageDescriptor storage,
        List<CommandDescriptor> commands) {

    static RaftDescriptor of(NodeStatus status, long coveredIndex, List<CommandDescriptor> commands) {
        return new RaftDescriptor(
                status.nodeId(),
                status.clusterName(),
                status.role(),
                status.term(),
                status.leaderId(),
                status.firstIndex(),
                status.lastIndex(),
                status.commitIndex(),
                status.appliedIndex(),
                Math.max(status.snapshotIndex(), Math.min(coveredIndex, status.appliedIndex())),
                status.snapshotFailure(),
                status.elections(),
                status.caughtUp(),
                status.failure(),
                status.parked(),
                status.peers().stream().map(PeerDescriptor::of).toList(),
                StorageDescriptor.of(status.storage()),
                commands);
    }

    /**
     * Another member as this one last heard of it.
     *
     * @param voter whether it counts for majorities; else it is a learner
     * @param lag by how many entries its state machine is behind
     * @param parked what it waits for, if its build of the application cannot apply the next entry
     * @param lastHeardMillis how long ago it was last heard, in milliseconds
     */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record PeerDescriptor(
            String nodeId,
            boolean voter,
            String address,
            boolean connected,
            @Nullable Role role,
            @Nullable Long term,
            @Nullable Long lastIndex,
            @Nullable Long commitIndex,
            @Nullable Long appliedIndex,
            @Nullable Long lag,
            @Nullable String parked,
            @Nullable Long lastHeardMillis,
            @Nullable String lastError) {

        static PeerDescriptor of(PeerStatus peer) {
            return new PeerDescriptor(
                    peer.nodeId(),
                    peer.voter(),
                    peer.address(),
                    peer.connected(),
                    peer.role(),
                    peer.term(),
                    peer.lastIndex(),
                    peer.commitIndex(),
                    peer.appliedIndex(),
                    peer.lag(),
                    peer.parked(),
                    peer.lastHeard() != null ? peer.lastHeard().toMillis() : null,
                    peer.lastError());
        }
    }

    /**
     * Where the member keeps its log.
     *
     * @param full why it takes no more entries, if its disk is short of room
     */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record StorageDescriptor(
            String type,
            String durability,
            @Nullable String directory,
            int formatVersion,
            long sizeBytes,
            @Nullable String full) {

        static StorageDescriptor of(StorageStatus storage) {
            return new StorageDescriptor(
                    storage.type(),
                    storage.durability(),
                    storage.directory(),
                    storage.formatVersion(),
                    storage.sizeBytes(),
                    storage.full());
        }
    }

    /**
     * A command in the log. What it was called with is not shown.
     *
     * @param time when it was proposed, by the proposer's clock
     * @param proposer the member on which it was called
     * @param call the bean's method; the command's name if this application does not know it any more
     * @param bytes of the command, with its arguments
     */
    public record EntryDescriptor(long index, long term, Instant time, String proposer, String call, int bytes) {

        static EntryDescriptor of(CommittedCommand command, String name, @Nullable CommandDescriptor known) {
            return new EntryDescriptor(
                    command.index(),
                    command.term(),
                    Instant.ofEpochMilli(command.time()),
                    command.proposer(),
                    known == null ? name : known.bean() + "." + known.method(),
                    command.bytes().length);
        }
    }

    /**
     * A command this application knows.
     *
     * @param name as it stands in the log
     * @param version of its signature
     * @param bean the bean it belongs to
     * @param method its method, for example {@code reserve(String, int)}
     * @param heldBack why calls of it are refused here now, naming the members whose builds lack it; null if they are not
     */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record CommandDescriptor(
            String name,
            int version,
            String bean,
            String method,
            @Nullable String heldBack) {}
}
