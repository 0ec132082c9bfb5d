package io.raftify.client;

import io.grpc.Metadata;
import io.grpc.protobuf.ProtoUtils;
import io.raftify.client.wire.ClientInfo;
import io.raftify.client.wire.MemberInfo;

/**
 * The names in {@code raft_service.proto} that are not generated. Internal to raftify.
 *
 * @since 0.1.0
 */
public final class Protocol {

    /** A trailer by which a member says that it has started none of the stream's unanswered calls. */
    public static final Metadata.Key<String> DRAINED =
            Metadata.Key.of("raftify-drained", Metadata.ASCII_STRING_MARSHALLER);

    public static final Metadata.Key<ClientInfo> CLIENT =
            Metadata.Key.of("raftify-client-bin", ProtoUtils.metadataMarshaller(ClientInfo.getDefaultInstance()));

    public static final Metadata.Key<MemberInfo> MEMBER =
            Metadata.Key.of("raftify-member-bin", ProtoUtils.metadataMarshaller(MemberInfo.getDefaultInstance()));

    /** The type of the failure of a command that cannot use a session. */
    public static final String KEY_REQUIRED = "KeyRequired";

    static final String EXPIRED = "ExpiredCallException";
    static final String TOO_LARGE = "ProposalTooLargeException";
    static final String OVERLOADED = "OverloadedException";

    private Protocol() {}
}
