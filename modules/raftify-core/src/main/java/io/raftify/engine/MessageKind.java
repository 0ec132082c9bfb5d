package io.raftify.engine;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.raftify.member.consensus.PeerMessage;
import io.raftify.member.consensus.TermLimit;
import org.jspecify.annotations.Nullable;

/** The calls between engines, by the number that stands for them on the wire; numbers are never used twice, and 5 was. */
enum MessageKind {
    VOTE(1, RequestVoteRequest.getDefaultInstance(), RequestVoteResponse.parser()),
    APPEND(2, AppendEntriesRequest.getDefaultInstance(), AppendEntriesResponse.parser()),
    INSTALL_SNAPSHOT(3, InstallSnapshotRequest.getDefaultInstance(), InstallSnapshotResponse.parser()),
    TIMEOUT_NOW(4, TimeoutNowRequest.getDefaultInstance(), TimeoutNowResponse.parser()),
    GET_FILE(6, GetFileRequest.getDefaultInstance(), GetFileResponse.parser()),
    /** A {@link #VOTE} of a member that the leader told to take over. */
    VOTE_AFTER_HAND_OVER(7, RequestVoteRequest.getDefaultInstance(), RequestVoteResponse.parser());

    private static final MessageKind[] ALL = values();

    private final int number;
    private final Message request;
    private final Parser<? extends Message> answerParser;

    MessageKind(int number, Message request, Parser<? extends Message> answerParser) {
        this.number = number;
        this.request = request;
        this.answerParser = answerParser;
    }

    int number() {
        return number;
    }

    static @Nullable MessageKind of(int number) {
        for (MessageKind kind : ALL) {
            if (kind.number == number) {
                return kind;
            }
        }
        return null;
    }

    /** The first of its kind: a {@link #VOTE} for any request for a vote. */
    static @Nullable MessageKind of(Object request) {
        for (MessageKind kind : ALL) {
            if (kind.request.getClass() == request.getClass()) {
                return kind;
            }
        }
        return null;
    }

    Message parseRequest(ByteString bytes) throws InvalidProtocolBufferException {
        return parse(request.getParserForType(), bytes);
    }

    Message parseAnswer(ByteString bytes) throws InvalidProtocolBufferException {
        return parse(answerParser, bytes);
    }

    private static Message parse(Parser<? extends Message> parser, ByteString bytes)
            throws InvalidProtocolBufferException {
        CodedInputStream input = bytes.newCodedInput();
        input.enableAliasing(true); // The engine copies each entry out of it.
        Message message = parser.parseFrom(input);
        input.checkLastTagWas(0);
        String wrong = refusal(message);
        if (wrong != null) {
            throw new InvalidProtocolBufferException(wrong);
        }
        return message;
    }

    /** Why no honest member can have said this; null if one can. */
    private static @Nullable String refusal(Message message) {
        FieldDescriptor term = message.getDescriptorForType().findFieldByName("term");
        String refusal = term == null ? null : TermLimit.refusal((Long) message.getField(term));
        if (refusal != null || !(message instanceof AppendEntriesRequest append)) {
            return refusal;
        }
        if (append.getEntriesList().stream().anyMatch(entry -> entry.getTerm() > append.getTerm())) {
            return "it has an entry of a later term than its leader's, " + append.getTerm();
        }
        // The engine takes an index behind the end of its log for one of term 0, and would then commit up to there.
        return append.getPrevLogTerm() == 0 && append.getPrevLogIndex() != 0
                ? "it follows entry " + append.getPrevLogIndex() + ", which has no term"
                : null;
    }

    /** The request as the member's rules see it. */
    static PeerMessage describe(Object request) {
        if (request instanceof AppendEntriesRequest append) {
            boolean bringsCommands =
                    append.getEntriesList().stream().anyMatch(entry -> entry.getType() == EntryType.ENTRY_TYPE_DATA);
            return new PeerMessage(
                    PeerMessage.Kind.APPEND,
                    append.getTerm(),
                    bringsCommands,
                    append.getData().size());
        }
        if (request instanceof RequestVoteRequest vote) {
            return new PeerMessage(
                    vote.getPreVote() ? PeerMessage.Kind.PRE_VOTE : PeerMessage.Kind.VOTE, vote.getTerm(), false);
        }
        if (request instanceof InstallSnapshotRequest install) {
            return new PeerMessage(PeerMessage.Kind.INSTALL_SNAPSHOT, install.getTerm(), false);
        }
        return request instanceof TimeoutNowRequest takeOver
                ? new PeerMessage(PeerMessage.Kind.TAKE_OVER, takeOver.getTerm(), false)
                : new PeerMessage(PeerMessage.Kind.SNAPSHOT_PART, 0, false);
    }
}
