package io.raftify.member.repair;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.common.MemberCall;
import io.raftify.member.common.RepairBlockedException;
import io.raftify.member.consensus.Membership;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.RaftNodeSettings;
import io.raftify.transport.MemberTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Asks for the {@link RepairConsent} of the other members. All must answer, because {@link io.raftify.member.peers.DiskIdentity} needs all of them
 * afterwards, and the healthy ones must be a majority of the voters without this member.
 */
final class RepairSurvey {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private final RaftNodeSettings settings;
    private final MemberTransport transport;
    private final Consumer<Map<String, String>> connect;

    /** The consumer is given the members' addresses as each peer reports them. */
    RepairSurvey(RaftNodeSettings settings, MemberTransport transport, Consumer<Map<String, String>> connect) {
        this.settings = settings;
        this.transport = transport;
        this.connect = connect;
    }

    /** Throws unless the others consent. Returns whether one of the healthy ones is the leader. */
    boolean requireConsent(RepairRequest request) throws RepairBlockedException, InterruptedException {
        MemberReport first = askAnyListed(new RepairRequest(false, request.freeBytes(), request.diskId()));
        connect.accept(first.getMembersMap());
        Membership members = membership(first);
        Set<String> healthy = new TreeSet<>();
        boolean led = false;
        for (String peer : others(members.all())) {
            MemberReport report = ask(peer, request);
            if (!membership(report).equals(members)) {
                throw new RepairBlockedException("the membership is changing");
            }
            if (report.getParked().isEmpty()) {
                healthy.add(peer);
                led |= report.getRole() == MemberReport.ReportedRole.LEADER;
            }
        }
        if (!members.isMajority(healthy::contains)) {
            throw new RepairBlockedException(
                    "the healthy other members " + healthy + " are no majority of the voters " + members.voters()
                            + ". If replicas have diverged, run 'raftify trust' on the member whose state counts");
        }
        return led;
    }

    /** With an empty disk, the settings are this member's only way back. They may also list former members. */
    private MemberReport askAnyListed(RepairRequest request) throws RepairBlockedException, InterruptedException {
        List<String> reasons = new ArrayList<>();
        for (String peer : others(settings.peers().keySet())) {
            try {
                return ask(peer, request);
            } catch (RepairBlockedException blocked) {
                reasons.add(String.valueOf(blocked.getMessage()));
            }
        }
        throw new RepairBlockedException(
                reasons.isEmpty() ? "raftify.cluster.peers lists no other member" : String.join("; ", reasons));
    }

    private List<String> others(Set<String> members) {
        return members.stream()
                .filter(id -> !id.equals(settings.nodeId()))
                .sorted()
                .toList();
    }

    private static Membership membership(MemberReport report) {
        Set<String> learners = new TreeSet<>(report.getLearnersList());
        Set<String> voters = new TreeSet<>(report.getMembersMap().keySet());
        voters.removeAll(learners);
        return new Membership(voters, learners);
    }

    private MemberReport ask(String peer, RepairRequest request) throws RepairBlockedException, InterruptedException {
        long deadline = System.nanoTime() + CONNECT_TIMEOUT.toNanos();
        while (!transport.connected(peer)) {
            if (System.nanoTime() - deadline > 0) {
                throw new RepairBlockedException(peer + " is not reachable");
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
        CompletableFuture<ByteString> answer = new CompletableFuture<>();
        transport.call(peer, MemberCall.REPAIR, request.toBytes(), request.timeout(), (payload, failure) -> {
            if (payload != null) {
                answer.complete(payload);
            } else {
                answer.completeExceptionally(new RepairBlockedException(
                        Objects.requireNonNull(failure).message()));
            }
        });
        try {
            return MemberReport.parseFrom(answer.get());
        } catch (ExecutionException | InvalidProtocolBufferException failure) {
            throw new RepairBlockedException(
                    peer + " does not consent ("
                            + Objects.requireNonNullElse(failure.getCause(), failure)
                                    .getMessage() + ")",
                    failure);
        }
    }
}
