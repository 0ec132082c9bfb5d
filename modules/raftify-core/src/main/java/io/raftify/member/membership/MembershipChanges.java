package io.raftify.member.membership;

import static io.raftify.member.membership.ChangeMessages.answer;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.common.KnownLeader;
import io.raftify.member.common.MemberCall;
import io.raftify.member.common.MemberContext;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.consensus.Membership;
import io.raftify.member.membership.ChangeMessages.Request;
import io.raftify.member.peers.Members;
import io.raftify.member.peers.OperatorDecisions;
import io.raftify.member.peers.PeerParts;
import io.raftify.member.peers.PeerWatch;
import io.raftify.member.wire.ChangeAnswer;
import io.raftify.member.wire.ChangeAnswer.Progress;
import io.raftify.member.wire.Decisions.Decision;
import io.raftify.node.ClusterChange;
import io.raftify.node.ClusterChange.Part;
import io.raftify.node.ClusterChange.Target;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.PeerAddress;
import io.raftify.node.ProposalRejectedException;
import io.raftify.transport.MemberTransport;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes who belongs to the cluster, and who leads it, in steps of one member each (thesis, section 4.1). The member that is asked asks
 * the leader for the next step until none is left or its time is over, so a change survives the loss of its leader.
 */
public final class MembershipChanges implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(MembershipChanges.class);

    private static final long PAUSE_MILLIS = 100;

    /** A leader that is cut off answers nothing; another one may lead by then. */
    private static final long LONGEST_STEP_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** To fill a member that asked to join. If it takes longer, or this member stops, it remains a learner that can be promoted. */
    private static final Duration JOIN_PATIENCE = Duration.ofHours(1);

    private final String self;
    private final Members members;
    private final PeerWatch peers;
    private final MemberTransport transport;
    private final KnownLeader leaderKnown;
    private final ChangeCoordinator coordinator;

    /** Members that this one is adding without an operator's request. */
    private final Set<String> joining = ConcurrentHashMap.newKeySet();

    /** The addresses of members that asked to join, and were incompatible then. One that stays connected does not ask again. */
    private final Map<String, String> incompatibleJoiners = new ConcurrentHashMap<>();

    /** Waits for the leader; one change after another. */
    private final ExecutorService asking;

    /** The same for members that asked to join, which may take long. */
    private final ExecutorService filling;

    /** The operator's changes that wait for {@link #asking}. */
    private final Queue<ClusterChange> queued = new ConcurrentLinkedQueue<>();

    /** Members that were outside with an unfinished role change at the last check. */
    private Set<String> stranded = Set.of();

    /** A rejected member keeps asking to join. */
    private volatile long nextJoinWarning = System.nanoTime();

    MembershipChanges(MemberContext context, PeerParts peers, ChangeCoordinator coordinator) {
        this.self = context.self();
        this.members = peers.members();
        this.peers = peers.watch();
        this.transport = context.transport();
        this.leaderKnown = context.leader();
        this.coordinator = coordinator;
        this.asking = MemberThreads.pool(self + "-change", 1, 16);
        this.filling = MemberThreads.pool(self + "-joining", 4, 16);
    }

    public CompletableFuture<Void> begin(ClusterChange change, Duration timeout) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Boolean> unused = beginIfNeeded(change, timeout)
                .handle((changed, failure) ->
                        failure == null ? ended.complete(null) : ended.completeExceptionally(failure));
        return ended;
    }

    /** Completes with false if the cluster was already as requested. */
    public CompletableFuture<Boolean> beginIfNeeded(ClusterChange change, Duration timeout) {
        queued.add(change);
        return begin(asking, new Request(change, false, 0), timeout);
    }

    private CompletableFuture<Boolean> begin(ExecutorService on, Request request, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<Void> unused = turn.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .thenAccept(inTime -> {
                    queued.remove(request.change());
                    if (!inTime) {
                        ended.completeExceptionally(unknown("an earlier change is still in progress"));
                    }
                });
        try {
            on.execute(() -> {
                if (!turn.complete(true)) {
                    return;
                }
                try {
                    ended.complete(askUntilDone(request, deadline));
                } catch (InterruptedException closing) {
                    ended.completeExceptionally(unknown("this member is closing"));
                } catch (RuntimeException notDone) {
                    ended.completeExceptionally(notDone);
                }
            });
        } catch (RejectedExecutionException busyOrClosing) {
            turn.complete(true);
            ended.completeExceptionally(rejected("other changes wait, or this member is closing"));
        }
        return ended;
    }

    /** A new member asks to be added, and goes on asking until the leader has connected to it. Does not block. */
    public void join(String nodeId, String address) {
        if (!joining.add(nodeId)) {
            return;
        }
        try {
            begin(filling, new Request(ClusterChange.add(nodeId, PeerAddress.parse(address)), true, 0), JOIN_PATIENCE)
                    .whenComplete((done, notDone) -> {
                        joining.remove(nodeId);
                        if (notDone != null && peers.incompatibility(nodeId) != null) {
                            incompatibleJoiners.put(nodeId, address);
                        }
                        if (notDone != null && isJoinWarningDue()) {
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

    /** Repeats the requests of members that have become compatible, as when a pause ends. To be called once a second. Does not block. */
    public void repeatJoins() {
        incompatibleJoiners.forEach((nodeId, address) -> {
            if (!transport.connected(nodeId) || members.now().part(nodeId) != Part.NONE) {
                incompatibleJoiners.remove(nodeId);
            } else if (peers.incompatibility(nodeId) == null) {
                incompatibleJoiners.remove(nodeId);
                join(nodeId, address);
            }
        });
    }

    /**
     * Finishes promotions and demotions whose leader failed while the member was outside the cluster. To be called once a second, by one
     * thread. Does not block.
     */
    public void resumeRoleChanges() {
        Set<String> before = stranded;
        stranded = new HashSet<>();
        if (!self.equals(leaderKnown.get())) {
            return;
        }
        members.decisions().all().getLatestMap().forEach((nodeId, decision) -> {
            if (decision.getRoleChange()
                    && members.now().part(nodeId) == Part.NONE
                    && peers.isHeard(nodeId)
                    && decision.getInstance().equals(peers.instance(nodeId))) {
                stranded.add(nodeId);
                // At the second check, when a later decision would have arrived from the other members.
                if (before.contains(nodeId) && joining.add(nodeId)) {
                    resume(nodeId, decision);
                }
            }
        });
    }

    private void resume(String nodeId, Decision decision) {
        boolean voter = decision.getWanted().equals(Part.VOTER.name());
        String action = voter ? "promotion" : "demotion";
        log.info("Member {} resumes the interrupted {} of {}", self, action, nodeId);
        ClusterChange change = voter ? ClusterChange.promote(nodeId) : ClusterChange.demote(nodeId);
        CompletableFuture<Boolean> unused = begin(
                        filling, new Request(change, false, decision.getSequence()), JOIN_PATIENCE)
                .whenComplete((done, notDone) -> {
                    joining.remove(nodeId);
                    if (notDone != null && isJoinWarningDue()) {
                        log.warn(
                                "Member {} could not finish the interrupted {} of {}. Check the members, and repeat the request. {}",
                                self,
                                action,
                                nodeId,
                                notDone.getMessage());
                    }
                });
    }

    private boolean isJoinWarningDue() {
        boolean due = System.nanoTime() - nextJoinWarning >= 0;
        if (due) {
            nextJoinWarning = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        }
        return due;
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
                // The deadline cuts the last request short, so the previous answer has the better reason.
                if (!needed || deadline - System.nanoTime() > 0) {
                    reason = answer.getReason();
                }
                switch (answer.getProgress()) {
                    case DONE -> {
                        awaitKnownHere(change, deadline);
                        return needed;
                    }
                    case REFUSED -> throw rejected(answer.getReason());
                    case NOT_YET, UNRECOGNIZED -> needed = true;
                }
                if (request.sequence() == 0) {
                    request = new Request(change, request.join(), answer.getSequence());
                }
                if (!request.join() && queued.stream().anyMatch(later -> OperatorDecisions.conflict(change, later))) {
                    throw rejected(ChangeMessages.SUPERSEDED);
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
            coordinator.lead(change, answered);
        } else {
            transport.call(leader, MemberCall.CHANGE, ChangeMessages.write(change), patience, (answer, failure) -> {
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

    @Override
    public void close() {
        asking.shutdownNow();
        filling.shutdownNow();
        coordinator.close();
    }
}
