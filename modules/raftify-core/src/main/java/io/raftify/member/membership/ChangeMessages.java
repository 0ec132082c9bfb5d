package io.raftify.member.membership;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.wire.ChangeAnswer;
import io.raftify.member.wire.ChangeAnswer.Progress;
import io.raftify.member.wire.ChangeRequest;
import io.raftify.node.ClusterChange;
import io.raftify.node.ClusterChange.Part;
import io.raftify.node.ClusterChange.Target;
import io.raftify.node.PeerAddress;
import java.util.Map;
import java.util.TreeMap;

/** The messages in which a member asks the leader for a membership change. */
final class ChangeMessages {

    static final String SUPERSEDED = "a later request replaced this one, and its remaining steps were dropped";

    /**
     * A change as the leader gets it.
     *
     * @param join whether the new member itself asks
     * @param sequence see {@link io.raftify.member.peers.OperatorDecisions}; 0 until a leader has assigned one
     */
    record Request(ClusterChange change, boolean join, long sequence) {}

    private ChangeMessages() {}

    static ByteString write(Request asked) {
        ClusterChange change = asked.change();
        ChangeRequest.Builder request =
                ChangeRequest.newBuilder().setLeader(change.leader() == null ? "" : change.leader());
        change.members()
                .forEach((nodeId, target) -> request.addMembers(ChangeRequest.Target.newBuilder()
                        .setNodeId(nodeId)
                        .setPart(ChangeRequest.Part.valueOf(target.part().name()))
                        .setAddress(
                                target.address() == null ? "" : target.address().toString())));
        return request.setJoin(asked.join())
                .setSequence(asked.sequence())
                .build()
                .toByteString();
    }

    /** @throws IllegalArgumentException if a member sent what it should not */
    static Request read(ByteString payload) throws InvalidProtocolBufferException {
        ChangeRequest request = ChangeRequest.parseFrom(payload);
        Map<String, Target> targets = new TreeMap<>();
        for (ChangeRequest.Target target : request.getMembersList()) {
            String address = target.getAddress();
            targets.put(
                    target.getNodeId(),
                    new Target(
                            Part.valueOf(target.getPart().name()),
                            address.isEmpty() ? null : PeerAddress.parse(address)));
        }
        if (request.getJoin() && targets.size() != 1) {
            throw new IllegalArgumentException("a join names exactly one member");
        }
        return new Request(
                new ClusterChange(targets, request.getLeader().isEmpty() ? null : request.getLeader()),
                request.getJoin(),
                request.getSequence());
    }

    static ChangeAnswer answer(Progress progress, String reason) {
        return ChangeAnswer.newBuilder().setProgress(progress).setReason(reason).build();
    }
}
