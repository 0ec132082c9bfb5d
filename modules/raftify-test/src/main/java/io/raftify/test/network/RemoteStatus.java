package io.raftify.test.network;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.raftify.client.Protocol;
import io.raftify.client.wire.ClientInfo;
import io.raftify.client.wire.MemberInfo;
import io.raftify.client.wire.RaftServiceGrpc;
import io.raftify.client.wire.StatusRequest;
import io.raftify.client.wire.StatusResponse;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a member in another process says about itself.
 *
 * @param leaderId empty unless the member knows a leader and has applied its first entry; {@link #ANOTHER} if it does not name it
 * @param failure why the member did not answer; null if it did
 */
public record RemoteStatus(String leaderId, @Nullable String failure) {

    /** Stands for a leader other than the member itself. No node id has a space. */
    public static final String ANOTHER = "another member";

    /** Asks the member with that node id. */
    public static RemoteStatus of(String nodeId, String host, int port) {
        Metadata headers = new Metadata();
        headers.put(Protocol.CLIENT, ClientInfo.getDefaultInstance());
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(host, port, InsecureChannelCredentials.create())
                .build();
        try {
            StatusResponse status = RaftServiceGrpc.newBlockingStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .withDeadlineAfter(5, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
            return new RemoteStatus(status.getAppliedIndex() > 0 ? status.getLeaderId() : "", null);
        } catch (StatusRuntimeException unanswered) {
            // The status needs the actuator's raft endpoint. Without it, the member still sends its report for clients.
            Metadata trailers = unanswered.getTrailers();
            MemberInfo report = trailers == null ? null : trailers.get(Protocol.MEMBER);
            return report == null ? new RemoteStatus("", unanswered.toString()) : of(nodeId, report);
        } finally {
            channel.shutdownNow();
        }
    }

    private static RemoteStatus of(String nodeId, MemberInfo report) {
        if (!report.getProblem().isEmpty() || report.getBehind() || report.getIndex() == 0) {
            return new RemoteStatus("", null);
        }
        return new RemoteStatus(report.getLeader() ? nodeId : ANOTHER, null);
    }

    /** Whether nothing in this status contradicts that the node leads. */
    public boolean follows(String nodeId) {
        return leaderId.equals(nodeId) || leaderId.equals(ANOTHER);
    }
}
