package io.raftify.test.network;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.raftify.client.wire.RaftServiceGrpc;
import io.raftify.client.wire.StatusRequest;
import io.raftify.client.wire.StatusResponse;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a member in another process says about itself.
 *
 * @param leaderId empty unless the member knows a leader and has applied its first entry
 * @param failure why the member did not answer; null if it did
 */
public record RemoteStatus(String leaderId, @Nullable String failure) {

    public static RemoteStatus of(String host, int port) {
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(host, port, InsecureChannelCredentials.create())
                .build();
        try {
            StatusResponse status = RaftServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(5, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
            return new RemoteStatus(status.getAppliedIndex() > 0 ? status.getLeaderId() : "", null);
        } catch (StatusRuntimeException unanswered) {
            return new RemoteStatus("", unanswered.toString());
        } finally {
            channel.shutdownNow();
        }
    }
}
