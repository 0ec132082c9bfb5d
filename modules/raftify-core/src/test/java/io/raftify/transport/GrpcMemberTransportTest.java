package io.raftify.transport;

import io.raftify.node.RaftNodeSettings;
import io.raftify.transport.grpc.GrpcMemberTransport;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class GrpcMemberTransportTest extends MemberTransportContract {

    @Override
    protected MemberTransport transport(RaftNodeSettings settings) {
        return new GrpcMemberTransport(settings);
    }
}
