package io.raftify.member.membership;

import static io.raftify.member.membership.ChangeMessages.answer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.common.KnownLeader;
import io.raftify.member.common.MemberContext;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.membership.ChangeMessages.Request;
import io.raftify.member.peers.OperatorDecisions;
import io.raftify.member.peers.PeerParts;
import io.raftify.member.peers.PeerProbe;
import io.raftify.member.peers.PeerWatch;
import io.raftify.member.wire.ChangeAnswer;
import io.raftify.member.wire.ChangeAnswer.Progress;
import io.raftify.member.wire.Decisions.Decision;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.ClusterChange;
import io.raftify.node.ClusterChange.Part;
import io.raftify.node.ClusterChange.Target;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.PeerAddress;
import io.raftify.transport.MemberTransport;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serializes change requests on the leader, and drops those that conflict with the operator's last decision. */
public final class ChangeCoordinator implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ChangeCoordinator.class);

    private final ExecutorService leading;
    private final String self;
    private final OperatorDecisions decisions;
    private final PeerWatch peers;
    private final PeerProbe probe;
    private final Consensus consensus;
    private final ChangeSteps steps;
    private final KnownLeader leaderKnown;

    ChangeCoordinator(MemberContext context, Consensus consensus, PeerParts peers, ChangeSteps steps) {
        this.self = context.self();
        this.decisions = peers.members().decisions();
        this.peers = peers.watch();
        this.probe = peers.probe();
        this.consensus = consensus;
        this.steps = steps;
        this.leaderKnown = context.leader();
        this.leading = MemberThreads.pool(self + "-changing", 1, 16);
    }

    /** Another member asks this one, because it believes that this one leads. */
    public void receive(ByteString payload, MemberTransport.Responder responder) {
        Request change;
        try {
            change = ChangeMessages.read(payload);
        } catch (InvalidProtocolBufferException | IllegalArgumentException | InvalidSettingException malformed) {
            responder.refuse("the change could not be read: " + malformed.getMessage());
            return;
        }
        CompletableFuture<ChangeAnswer> answered = new CompletableFuture<>();
        CompletableFuture<Void> unused = answered.thenAccept(answer -> responder.answer(answer.toByteString()));
        lead(change, answered);
    }

    void lead(Request change, CompletableFuture<ChangeAnswer> answered) {
        try {
            leading.execute(() -> {
                try {
                    answered.complete(decide(change));
                } catch (InterruptedException closing) {
                    answered.complete(answer(Progress.NOT_YET, self + " is closing"));
                } catch (RuntimeException failed) {
                    log.warn("{} could not do a step of {}", self, change, failed);
                    answered.complete(answer(Progress.NOT_YET, self + " failed: " + failed.getMessage()));
                }
            });
        } catch (RejectedExecutionException busyOrClosing) {
            answered.complete(answer(Progress.NOT_YET, "the leader is busy or closing"));
        }
    }

    /** Does the next step of a request, unless the operator has decided otherwise since. */
    private ChangeAnswer decide(Request request) throws InterruptedException {
        if (!self.equals(leaderKnown.get())) {
            return answer(Progress.NOT_YET, self + " does not lead");
        }
        ClusterChange change = request.change();
        long sequence = request.sequence() != 0 ? request.sequence() : decisions.nextSequence(consensus.storedTerm());
        boolean superseded = decisions.supersede(change, sequence);
        ChangeAnswer answer;
        if (request.join()) {
            answer = joinStep(change, superseded);
        } else if (superseded) {
            answer = answer(Progress.REFUSED, ChangeMessages.SUPERSEDED);
        } else {
            // Before the step, after which a removed member's disk is no longer known.
            Map<String, String> instances = new HashMap<>();
            change.members().keySet().forEach(nodeId -> instances.put(nodeId, peers.instance(nodeId)));
            answer = steps.step(change);
            if (answer.getProgress() != Progress.REFUSED) {
                decisions.record(change, sequence, nodeId -> instances.getOrDefault(nodeId, ""));
                peers.ask(true);
            }
        }
        return answer.toBuilder().setSequence(sequence).build();
    }

    /** A join neither promotes a member that the operator made a learner, nor brings back one that the operator removed. */
    private ChangeAnswer joinStep(ClusterChange join, boolean superseded) throws InterruptedException {
        Map.Entry<String, Target> joiner = join.members().entrySet().iterator().next();
        String nodeId = joiner.getKey();
        PeerAddress address = joiner.getValue().address();
        Part part = consensus.state().members().part(nodeId);
        Decision last = decisions.about(nodeId);
        if (last.getWanted().equals(Part.LEARNER.name())) {
            return part == Part.NONE ? steps.add(nodeId, address) : steps.confirmed();
        }
        if (last.getWanted().equals(Part.NONE.name()) && part != Part.VOTER) {
            ChangeAnswer unreachable = steps.reach(nodeId, address);
            MemberReport report = unreachable == null ? probe.freshReport(nodeId) : null;
            String instance = report == null ? "" : report.getInstance();
            boolean unidentified = instance.isEmpty() || last.getInstance().isEmpty();
            if (unidentified ? superseded : instance.equals(last.getInstance())) {
                return answer(
                        Progress.REFUSED,
                        nodeId
                                + " was removed by the operator: stop it, add it explicitly, or restart it with an empty data directory");
            }
            if (report == null) {
                return unreachable != null ? unreachable : answer(Progress.NOT_YET, nodeId + " does not answer");
            }
        }
        return steps.step(join);
    }

    @Override
    public void close() {
        leading.shutdownNow();
    }
}
