package io.raftify.engine;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.wire.EngineAnswer;
import org.jspecify.annotations.Nullable;

/**
 * Asks a voter whether it is still in the leader's term. A member stores a term before it votes or acknowledges entries in it, so its stored
 * term answers that without the engine or the disk. A probe promises nothing, and never counts toward a lease.
 *
 * <p>It has the form of a heartbeat at index 0, which members of preview 3 pass to their engine with the same result.
 */
final class TermProbe {

    /** In place of the group id, which receivers ignore. The id of a real group ends in a number. */
    private static final String MARK = "term probe";

    private static final ByteString PREFIX =
            AppendEntriesRequest.newBuilder().setGroupId(MARK).buildPartial().toByteString();

    private TermProbe() {}

    static AppendEntriesRequest request(String leader, String voter, long term) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId(MARK)
                .setServerId(EngineNames.peerId(leader).toString())
                .setPeerId(EngineNames.peerId(voter).toString())
                .setTerm(term)
                .setPrevLogTerm(0)
                .setPrevLogIndex(0)
                .setCommittedIndex(0)
                .build();
    }

    static boolean is(ByteString append) {
        return append.startsWith(PREFIX);
    }

    static boolean is(AppendEntriesRequest append) {
        return append.getGroupId().equals(MARK);
    }

    static AppendEntriesResponse response(AppendEntriesRequest probe, long storedTerm) {
        return AppendEntriesResponse.newBuilder()
                .setTerm(storedTerm)
                .setSuccess(storedTerm == probe.getTerm())
                .build();
    }

    static boolean confirms(@Nullable ByteString answer, long term) {
        if (answer == null) {
            return false;
        }
        try {
            EngineAnswer parsed = EngineAnswer.parseFrom(answer);
            if (parsed.hasError()) {
                return false;
            }
            AppendEntriesResponse response = AppendEntriesResponse.parseFrom(parsed.getMessage());
            return response.getSuccess() && response.getTerm() == term;
        } catch (InvalidProtocolBufferException unreadable) {
            return false;
        }
    }
}
