package io.raftify.client;

import io.grpc.Metadata;
import io.grpc.protobuf.ProtoUtils;
import io.raftify.client.wire.ClientInfo;
import io.raftify.client.wire.MemberInfo;

/**
 * The names and limits of {@code raft_service.proto} that are not generated. Internal to raftify.
 *
 * @since 0.1.0
 */
public final class Protocol {

    /** A trailer by which a member says that it has started none of the stream's unanswered calls. */
    public static final Metadata.Key<String> DRAINED =
            Metadata.Key.of("raftify-drained", Metadata.ASCII_STRING_MARSHALLER);

    /** A header with which a unary call runs its command while the cluster is paused. */
    public static final Metadata.Key<String> OPERATOR =
            Metadata.Key.of("raftify-operator", Metadata.ASCII_STRING_MARSHALLER);

    public static final Metadata.Key<ClientInfo> CLIENT =
            Metadata.Key.of("raftify-client-bin", ProtoUtils.metadataMarshaller(ClientInfo.getDefaultInstance()));

    public static final Metadata.Key<MemberInfo> MEMBER =
            Metadata.Key.of("raftify-member-bin", ProtoUtils.metadataMarshaller(MemberInfo.getDefaultInstance()));

    /** The type of the failure of a command that cannot use a session. */
    public static final String KEY_REQUIRED = "KeyRequired";

    // The other types of a failure are the simple names of the exceptions that a caller gets on a member.
    public static final String DISK_FULL = "DiskFullException";
    public static final String EXPIRED = "ExpiredCallException";
    public static final String KEY_REUSED = "IdempotencyKeyReusedException";
    public static final String NO_LEADER = "NoLeaderException";
    public static final String NODE_STOPPED = "NodeStoppedException";
    public static final String OUTCOME_UNKNOWN = "OutcomeUnknownException";
    public static final String OVERLOADED = "OverloadedException";
    public static final String TOO_LARGE = "ProposalTooLargeException";
    public static final String UNSUPPORTED_ARGUMENT = "UnsupportedArgumentException";
    public static final String UNSUPPORTED_COMMAND = "UnsupportedCommandException";

    /**
     * The commands that a client keeps open on one stream. A member stops reading a stream at a higher limit. Queries would then wait behind
     * commands, and a command that has waited in gRPC's buffers would seem to have its whole timeout left.
     */
    public static final int MAX_OPEN_COMMANDS = 896;

    /** A client opens no further command on a stream whose open commands have this many bytes. */
    public static final long MAX_OPEN_COMMAND_BYTES = 7 << 20;

    private Protocol() {}
}
