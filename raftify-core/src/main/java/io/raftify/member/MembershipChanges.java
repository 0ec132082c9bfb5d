package io.raftify.member;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.wire.ChangeAnswer;
import io.raftify.member.wire.ChangeAnswer.Progress;
import io.raftify.member.wire.ChangeRequest;
import io.raftify.member.wire.Decisions.Decision;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.ClusterChange;
import io.raftify.node.ClusterChange.Part;
import io.raftify.node.ClusterChange.Target;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.PeerAddress;
import io.raftify.node.ProposalRejectedException;
import io.raftify.transport.MemberTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes who belongs to the cluster, and who leads it, in steps of one member each (thesis, section 4.1). The member that is asked asks
 * the leader for the next step until none is left or its time is over, so a change survives the loss of its leader.
 */
final class MembershipChanges implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(MembershipChanges.class);

    private static final long PAUSE_MILLIS = 100;

    /** A leader that is cut off answers nothing; another one may lead by then. */
    private static final long LONGEST_STEP_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** To fill a member that asked to join. If it takes longer, or this member stops, it remains a learner that can be promoted. */
    private static final Duration JOIN_PATIENCE = Duration.ofHours(1);

    /** Election timeouts between attempts to transfer leadership: commands wait for the whole of one that fails. */
    private static final int TRANSFER_BACKOFF = 5;

    private static final String SUPERSEDED = "a later request replaced this one, and its remaining steps were dropped";

    /**
     * A change as the leader gets it.
     *
     * @param join whether the new member itself asks
     * @param sequence see {@link OperatorDecisions}; 0 until a leader has assigned one
     */
    private record Request(ClusterChange change, boolean join, long sequence) {}

    private final String self;
    private final Members members;
    private final PeerWatch peers;
    private final PeerProbe probe;
    private final OperatorDecisions decisions;
    private final Consensus consensus;
    private final MemberTransport transport;
    private final LeadershipTransfer transfer;
    private final Duration electionTimeout;
    private final Supplier<@Nullable String> leaderKnown;
    private final Runnable appendNothing;

    /** New members that have asked this one, and are being added. */
    private final Set<String> joining = ConcurrentHashMap.newKeySet();

    /** Waits for the leader; one change after another. */
    private final ExecutorService asking;

    /** The same for members that asked to join, which may take long. */
    private final ExecutorService filling;

    /** As leader, decides about the next step. */
    private final ExecutorService leading;

    /** The operator's changes that wait for {@link #asking}. */
    private final Queue<ClusterChange> queued = new ConcurrentLinkedQueue<>();

    /** A rejected member keeps asking to join. */
    private volatile long nextJoinWarning = System.nanoTime();

    /** Used by {@link #leading} alone. */
    private long nextTransfer = System.nanoTime();

    /**
     * @param leaderKnown the leader by node id, null if there is none
     * @param appendNothing puts an entry into the log that changes nothing; does not block
     */
    MembershipChanges(
            String self,
            Members members,
            PeerWatch peers,
            PeerProbe probe,
            Consensus consensus,
            MemberTransport transport,
            LeadershipTransfer transfer,
            Duration electionTimeout,
            Supplier<@Nullable String> leaderKnown,
            Runnable appendNothing) {
        this.self = self;
        this.members = members;
        this.peers = peers;
        this.probe = probe;
        this.decisions = members.decisions();
        this.consensus = consensus;
        this.transport = transport;
        this.transfer = transfer;
        this.electionTimeout = electionTimeout;
        this.leaderKnown = leaderKnown;
        this.appendNothing = appendNothing;
        this.asking = MemberThreads.pool(self + "-change", 1, 16);
        this.filling = MemberThreads.pool(self + "-joining", 4, 16);
        this.leading = MemberThreads.pool(self + "-changing", 1, 16);
    }

    CompletableFuture<Void> begin(ClusterChange change, Duration timeout) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Boolean> unused = beginIfNeeded(change, timeout)
                .handle((changed, failure) ->
                        failure == null ? ended.complete(null) : ended.completeExceptionally(failure));
        return ended;
    }

    /** Completes with false if the cluster was already as requested. */
    CompletableFuture<Boolean> beginIfNeeded(ClusterChange change, Duration timeout) {
        queued.add(change);
        return begin(asking, new Request(change, false, 0), timeout);
    }

    private CompletableFuture<Boolean> begin(ExecutorService on, Request request, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        try {
            on.execute(() -> {
                queued.remove(request.change());
                try {
                    ended.complete(askUntilDone(request, deadline));
                } catch (InterruptedException closing) {
                    ended.completeExceptionally(unknown("this member is closing"));
                } catch (RuntimeException notDone) {
                    ended.completeExceptionally(notDone);
                }
            });
        } catch (RejectedExecutionException busyOrClosing) {
            queued.remove(request.change());
            ended.completeExceptionally(rejected("other changes wait, or this member is closing"));
        }
        return ended;
    }

    /** A new member asks to be added, and goes on asking until the leader has connected to it. Does not block. */
    void join(String nodeId, String address) {
        if (!joining.add(nodeId)) {
            return;
        }
        try {
            begin(filling, new Request(ClusterChange.add(nodeId, PeerAddress.parse(address)), true, 0), JOIN_PATIENCE)
                    .whenComplete((done, notDone) -> {
                        joining.remove(nodeId);
                        if (notDone != null && System.nanoTime() - nextJoinWarning >= 0) {
                            nextJoinWarning = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
                            log.warn(
                                    "{} asked {} to join the cluster, and did not: {}",
                                    nodeId,
                                    self,
                                    notDone.getMessage());
                        }
                    });
        } catch (IllegalArgumentException | InvalidSettingException malformed) {
            joining.remove(nodeId);
            log.warn("{} asked {} to join the cluster, and cannot: {}", nodeId, self, malformed.getMessage());
        }
    }

    private boolean askUntilDone(Request first, long deadline) throws InterruptedException {
        ClusterChange change = first.change();
        Request request = first;
        boolean needed = false;
        String reason = "no leader is known";
        while (true) {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                throw unknown(reason);
            }
            // A member that was removed hears of leaders only by what the others say of themselves.
            String known = leaderKnown.get();
            String leader = known != null ? known : peers.leader();
            if (leader != null) {
                ChangeAnswer answer = ask(leader, request, Duration.ofNanos(Math.min(left, LONGEST_STEP_NANOS)));
                reason = answer.getReason();
                switch (answer.getProgress()) {
                    case DONE -> {
                        awaitKnownHere(change, deadline);
                        return needed;
                    }
                    case REFUSED -> throw rejected(reason);
                    case NOT_YET, UNRECOGNIZED -> needed = true;
                }
                if (request.sequence() == 0) {
                    request = new Request(change, request.join(), answer.getSequence());
                }
                if (!request.join() && queued.stream().anyMatch(later -> OperatorDecisions.conflict(change, later))) {
                    throw rejected(SUPERSEDED);
                }
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    /**
     * The caller looks at this member's status next, which follows the log with a delay. The wait is short, and the change is done
     * however it ends: this member may be cut off by now, or another change may have undone this one.
     */
    private void awaitKnownHere(ClusterChange change, long deadline) {
        long began = System.nanoTime();
        long patience = Math.min(deadline - began, LONGEST_STEP_NANOS);
        while (isYetToHearOf(change)
                && System.nanoTime() - began < patience
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS / 10));
        }
    }

    private boolean isYetToHearOf(ClusterChange change) {
        Membership now = members.now();
        Target own = change.members().get(self);
        if ((own != null ? own.part() : now.part(self)) == Part.NONE) {
            return false; // The leader sends nothing more to a member that it has removed.
        }
        return (change.leader() != null && !change.leader().equals(leaderKnown.get()))
                || change.members().entrySet().stream()
                        .anyMatch(target ->
                                now.part(target.getKey()) != target.getValue().part());
    }

    private static ProposalRejectedException rejected(String reason) {
        return new ProposalRejectedException("Not changed: " + reason + ".");
    }

    private static OutcomeUnknownException unknown(String reason) {
        return new OutcomeUnknownException(
                "Not all of it is done yet: " + reason + ". Look who the members are, and ask again to go on.");
    }

    private ChangeAnswer ask(String leader, Request change, Duration patience) throws InterruptedException {
        CompletableFuture<ChangeAnswer> answered = new CompletableFuture<>();
        if (leader.equals(self)) {
            lead(change, answered);
        } else {
            transport.call(leader, MemberCall.CHANGE, write(change), patience, (answer, failure) -> {
                try {
                    answered.complete(
                            answer != null
                                    ? ChangeAnswer.parseFrom(answer)
                                    : answer(Progress.NOT_YET, failure == null ? "no answer" : failure.message()));
                } catch (InvalidProtocolBufferException unreadable) {
                    answered.complete(answer(Progress.NOT_YET, "the leader's answer cannot be read"));
                }
            });
        }
        try {
            return answered.get(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException open) {
            return answer(Progress.NOT_YET, "the leader is still at it");
        }
    }

    private static ByteString write(Request asked) {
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
    private static Request read(ByteString payload) throws InvalidProtocolBufferException {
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

    /** Another member asks this one, because it believes that this one leads. */
    void receive(ByteString payload, MemberTransport.Responder responder) {
        Request change;
        try {
            change = read(payload);
        } catch (InvalidProtocolBufferException | IllegalArgumentException | InvalidSettingException malformed) {
            responder.refuse("the change could not be read: " + malformed.getMessage());
            return;
        }
        CompletableFuture<ChangeAnswer> answered = new CompletableFuture<>();
        answered.thenAccept(answer -> responder.answer(answer.toByteString()));
        lead(change, answered);
    }

    private void lead(Request change, CompletableFuture<ChangeAnswer> answered) {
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
            answer = answer(Progress.REFUSED, SUPERSEDED);
        } else {
            // Before the step, after which a removed member's disk is no longer known.
            Map<String, String> instances = new HashMap<>();
            change.members().keySet().forEach(nodeId -> instances.put(nodeId, peers.instance(nodeId)));
            answer = step(change);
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
            return part == Part.NONE ? add(nodeId, address) : confirmed();
        }
        if (last.getWanted().equals(Part.NONE.name()) && part != Part.VOTER) {
            ChangeAnswer unreachable = reach(nodeId, address);
            MemberReport report = unreachable == null ? probe.freshReport(nodeId) : null;
            String instance = report == null ? "" : report.getInstance();
            if (instance.isEmpty() || last.getInstance().isEmpty() ? superseded : instance.equals(last.getInstance())) {
                return answer(
                        Progress.REFUSED,
                        nodeId
                                + " was removed by the operator: stop it, add it explicitly, or restart it with an empty data directory");
            }
            if (report == null) {
                return unreachable != null ? unreachable : answer(Progress.NOT_YET, nodeId + " does not answer");
            }
        }
        return step(join);
    }

    /** Does one step and waits for it, or says why there is none. */
    private ChangeAnswer step(ClusterChange change) throws InterruptedException {
        // What they say now decides about the step after this one.
        peers.ask(true);
        Membership now = consensus.state().members();
        String impossible = impossible(now, change);
        if (impossible != null) {
            return answer(Progress.REFUSED, impossible);
        }
        List<String> filled = new ArrayList<>();
        TreeMap<String, Part> leaving = new TreeMap<>();
        for (Map.Entry<String, Target> target : change.members().entrySet()) {
            String nodeId = target.getKey();
            Part part = now.part(nodeId);
            Part wanted = target.getValue().part();
            if (part == Part.NONE && wanted != Part.NONE) {
                return add(nodeId, target.getValue().address());
            } else if (part == Part.LEARNER && wanted == Part.VOTER) {
                String lacking = lacking(nodeId);
                if (lacking != null) {
                    return answer(Progress.NOT_YET, lacking);
                }
                filled.add(nodeId);
            } else if (part != wanted) {
                leaving.put(nodeId, wanted);
            }
        }
        if (!filled.isEmpty()) {
            return promote(now, filled.get(0), leaving);
        }
        return leaving.isEmpty()
                ? handOver(change.leader())
                : shrink(now, leaving.firstKey(), leaving.firstEntry().getValue());
    }

    /** Why the result of a change cannot work, so that none of its steps is taken; null if it can. */
    private static @Nullable String impossible(Membership now, ClusterChange change) {
        Membership result = now;
        for (Map.Entry<String, Target> target : change.members().entrySet()) {
            result = result.with(target.getKey(), target.getValue().part());
        }
        if (result.voters().isEmpty() && now.voters().size() > 1) {
            return "no voter would remain";
        }
        String leader = change.leader();
        return leader == null || result.voters().contains(leader) ? null : leader + " is no voter of the cluster";
    }

    /** As a learner first: however long it takes to fill it, commands and leadership do not wait for it. */
    private ChangeAnswer add(String nodeId, @Nullable PeerAddress address) throws InterruptedException {
        ChangeAnswer unreachable = reach(nodeId, address);
        return unreachable != null ? unreachable : change(nodeId, Part.LEARNER);
    }

    /** Null once this member is connected to the new one. */
    private @Nullable ChangeAnswer reach(String nodeId, @Nullable PeerAddress address) {
        if (address != null) {
            members.tell(Map.of(nodeId, address.toString()));
        }
        PeerAddress known = members.address(nodeId);
        if (known == null) {
            return answer(Progress.REFUSED, "no address is known of " + nodeId);
        }
        if (address != null && !address.equals(known)) {
            return answer(
                    Progress.REFUSED,
                    "raftify.cluster.peers lists " + nodeId + " at " + known + ", not at " + address
                            + ": give the new member another node id");
        }
        if (!transport.connected(nodeId)) {
            members.invite(nodeId);
            MemberTransport.PeerConnection connection = transport.connection(nodeId);
            return answer(
                    Progress.NOT_YET,
                    nodeId + " cannot be reached at " + connection.address() + ": " + connection.lastError());
        }
        return null;
    }

    /** Why a learner cannot vote yet; null if it can. */
    private @Nullable String lacking(String nodeId) throws InterruptedException {
        MemberReport report = peers.report(nodeId);
        if (report == null || !peers.isHeard(nodeId)) {
            return nodeId + " was not heard of lately";
        }
        if (!report.getParked().isEmpty()) {
            return "the build of the application on " + nodeId + " is not good enough: " + report.getParked();
        }
        String impediment = PeerProbe.impediment(report);
        if (impediment != null) {
            return nodeId + " " + impediment;
        }
        return probe.isCaughtUp(nodeId)
                ? null
                : nodeId + " is catching up, and has applied " + report.getAppliedIndex() + " of "
                        + consensus.state().commitIndex() + " entries";
    }

    /**
     * Before others leave, or a few members would be all there is for a moment. But members vote only for those that they know: a voter that
     * missed several additions could be needed for a majority, and know none of those that could lead. So one that is down has to leave first.
     */
    private ChangeAnswer promote(Membership now, String nodeId, Map<String, Part> leaving) throws InterruptedException {
        for (String voter : now.voters()) {
            if (!voter.equals(self) && !knows(voter, now)) {
                Part next = leaving.get(voter);
                return next != null && !peers.isHeard(voter)
                        ? shrink(now, voter, next)
                        : answer(
                                Progress.NOT_YET,
                                voter + " does not know all members yet, and would not let a new one lead: start it, or"
                                        + " remove it first");
            }
        }
        return change(nodeId, Part.VOTER);
    }

    private boolean knows(String voter, Membership now) {
        MemberReport report = peers.report(voter);
        return report != null
                && peers.isHeard(voter)
                && report.getMembersMap().keySet().equals(now.all())
                && Set.copyOf(report.getLearnersList()).equals(now.learners());
    }

    /** Removes a voter or learner, or makes a voter a learner. */
    private ChangeAnswer shrink(Membership now, String nodeId, Part part) throws InterruptedException {
        boolean votes = now.voters().contains(nodeId);
        if (votes && now.voters().size() == 1) {
            return answer(Progress.REFUSED, nodeId + " is the only voter");
        }
        if (votes && !now.with(nodeId, part).isMajority(peers::isHeard)) {
            return answer(Progress.REFUSED, "too few of the others can be reached to go on without " + nodeId);
        }
        if (votes && isNeededForQuorum(now, nodeId)) {
            return answer(Progress.NOT_YET, "too few of the others are caught up to go on without " + nodeId);
        }
        if (nodeId.equals(self)) {
            return answer(
                    Progress.NOT_YET,
                    self + (tryTransfer(null) ? " hands over first" : " leads, and nobody can take over"));
        }
        return change(nodeId, part);
    }

    /** Whether commands would wait for a lagging or failed voter without this one. */
    private boolean isNeededForQuorum(Membership now, String nodeId) throws InterruptedException {
        Membership remaining = now.with(nodeId, Part.NONE);
        Predicate<List<String>> quorum =
                passed -> remaining.isMajority(voter -> voter.equals(self) || passed.contains(voter));
        List<String> replicating = probe.replicating(now.with(self, Part.NONE).voters(), quorum);
        return !quorum.test(replicating) && (nodeId.equals(self) || replicating.contains(nodeId));
    }

    private boolean tryTransfer(@Nullable String to) {
        long began = System.nanoTime();
        if (began - nextTransfer < 0) {
            return false;
        }
        boolean transferred = transfer.handOver(to, electionTimeout.multipliedBy(2));
        if (!transferred) {
            nextTransfer = System.nanoTime()
                    + TRANSFER_BACKOFF * Math.min(System.nanoTime() - began, electionTimeout.toNanos());
        }
        return transferred;
    }

    private ChangeAnswer change(String nodeId, Part part) throws InterruptedException {
        CompletableFuture<String> ended = new CompletableFuture<>();
        consensus.change(nodeId, part, refusal -> ended.complete(refusal == null ? "there is more to do" : refusal));
        while (true) {
            try {
                return answer(Progress.NOT_YET, ended.get(1, TimeUnit.SECONDS));
            } catch (TimeoutException | ExecutionException open) {
                // The engine sees that a new voter is level when it answers an append. In an idle cluster, the last
                // answer may have come before the engine looked.
                appendNothing.run();
            }
        }
    }

    private ChangeAnswer handOver(@Nullable String leader) throws InterruptedException {
        if (leader == null || leader.equals(self)) {
            return confirmed();
        }

        // One that has only just started connects within the probe.
        if (probe.freshReport(leader) == null && !peers.isHeard(leader)) {
            return answer(
                    Progress.REFUSED,
                    leader + " cannot be reached from " + self + ": start it, or choose another member");
        }
        MemberReport report = peers.report(leader);
        String impediment = report == null ? null : PeerProbe.impediment(report);
        if (impediment != null) {
            return answer(Progress.REFUSED, leader + " " + impediment + ": choose another member");
        }
        String lacking = lacking(leader);
        if (lacking != null) {
            return answer(Progress.NOT_YET, lacking);
        }
        return tryTransfer(leader)
                ? answer(Progress.NOT_YET, leader + " does not lead yet")
                : answer(Progress.NOT_YET, leader + " cannot take over from " + self);
    }

    /** All is as asked for, as far as this member knows; others may lead by now, and know better. */
    private ChangeAnswer confirmed() {
        CompletableFuture<ChangeAnswer> confirmed = new CompletableFuture<>();
        consensus.confirm(false, new Consensus.ReadIndex() {
            @Override
            public void confirmed(long index) {
                confirmed.complete(answer(Progress.DONE, ""));
            }

            @Override
            public void failed(String reason) {
                confirmed.complete(answer(Progress.NOT_YET, reason));
            }
        });
        return confirmed
                .completeOnTimeout(
                        answer(Progress.NOT_YET, "no majority confirmed it"),
                        electionTimeout.toNanos(),
                        TimeUnit.NANOSECONDS)
                .join();
    }

    private static ChangeAnswer answer(Progress progress, String reason) {
        return ChangeAnswer.newBuilder().setProgress(progress).setReason(reason).build();
    }

    @Override
    public void close() {
        asking.shutdownNow();
        filling.shutdownNow();
        leading.shutdownNow();
    }
}
