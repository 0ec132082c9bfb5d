package io.raftify.member.repair;

import com.google.protobuf.ByteString;
import io.raftify.internal.DataLayout;
import io.raftify.member.apply.OpenSnapshot;
import io.raftify.member.common.DamageText;
import io.raftify.member.common.MemberCall;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.common.RepairBlockedException;
import io.raftify.member.consensus.Membership;
import io.raftify.member.repair.TrustCalls.Condition;
import io.raftify.member.running.RunningMember;
import io.raftify.node.NodeStatus;
import io.raftify.node.NodeStoppedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.PeerStatus;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateAgreement;
import io.raftify.node.StateMachine;
import io.raftify.seam.Referee;
import io.raftify.transport.CallFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this member's state the cluster's: the member resumes its log, writes a snapshot, and sends that to each diverged
 * member, whose {@link SelfRepair} puts it in place. Every member keeps its term, vote and log, so a majority is enough. No
 * progress is stored: a repeated request asks the members what is left to do.
 *
 * <p>A member reports that it is chosen before it asks the others. Of two that are chosen at once and reach each other, at
 * least one therefore gives up.
 */
final class Trust {

    private static final Logger log = LoggerFactory.getLogger(Trust.class);

    private static final long POLL_MILLIS = 50;
    private static final int PART_BYTES = 512 << 10;
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);

    /** For an election, a part of a snapshot, or a peer that copies its log while it is stopped. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    /** For writing, verifying or loading a snapshot. */
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(10);

    private final RaftNodeSettings settings;
    private final String self;
    private final Path snapshots;
    private final StateMachine stateMachine;
    private final MemberRuns runs;
    private final ExecutorService worker;

    /** The request in progress. Guarded by this. */
    private @Nullable CompletableFuture<Boolean> request;

    private volatile String step = "";

    Trust(RaftNodeSettings settings, Path dataDir, StateMachine stateMachine, MemberRuns runs) {
        this.settings = settings;
        this.self = settings.nodeId();
        this.snapshots = dataDir.resolve(DataLayout.SNAPSHOTS);
        this.stateMachine = stateMachine;
        this.runs = runs;
        this.worker = MemberThreads.pool(self + "-trust", 1, 1);
    }

    /** See {@link io.raftify.node.RaftNode#trust}. */
    synchronized CompletableFuture<Boolean> request(Duration timeout) {
        MemberRuns.Run run = runs.current();
        if (run == null || worker.isShutdown()) {
            return CompletableFuture.failedFuture(new NodeStoppedException(
                    "Nothing changed: " + self + " is not running or is being repaired. Choose another member."));
        }
        if (request == null || request.isDone()) {
            step = "is asking the other members";

            request = CompletableFuture.supplyAsync(() -> perform(run), worker);
        }
        return request.copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new OutcomeUnknownException(
                                        "Not finished: " + self + " " + step + ". Repeat the request to wait for it.")
                                : failure));
    }

    synchronized boolean isChosen() {
        return request != null && !request.isDone();
    }

    private boolean perform(MemberRuns.Run run) {
        try {
            Map<String, Condition> peers;
            boolean resumed = run.member().divergence() != null;
            boolean chosen;
            try {
                requireUsable(run);

                peers = survey(run, resumed);
                if (resumed) {
                    requireNoAlternative(run.member(), peers);
                    step = "is applying the rest of its log";
                    log.warn("An operator has chosen the state of member {}, which serves again", self);
                    run.member().acceptState();
                }
                chosen = resumed || run.member().trust();
            } catch (RepairBlockedException blocked) {
                throw new ProposalRejectedException("Nothing changed: " + blocked.getMessage() + ".");
            }
            if (chosen) {
                awaitWaitingPeers(run, peers);
            }
            return repairAll(run, peers) || chosen;
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException(
                    "Not finished: " + self + " was closed. Start it and repeat the request.");
        }
    }

    private void requireUsable(MemberRuns.Run run) throws RepairBlockedException {
        NodeStatus status = run.member().status();
        String unusable = run.failStop().refusal();
        if (unusable == null
                && run.member().divergence() == null
                && status.parked() != null
                && !Referee.of(stateMachine).canBeTrusted()) {
            unusable = "this member is parked, not diverged: " + status.parked();
        }
        if (unusable == null
                && (run.failStop().awaitsSnapshot()
                        || run.consent().parts().identity().reentering())) {
            unusable = self + " has lost its own data and is still catching up";
        }
        if (unusable == null && !run.consent().parts().members().now().voters().contains(self)) {
            unusable = self + " is not a voter, and so cannot lead. Choose a voter";
        }
        if (unusable != null) {
            throw new RepairBlockedException(unusable);
        }
    }

    /** @param choosing whether this member has diverged, and so must know of every running peer whether that serves */
    private Map<String, Condition> survey(MemberRuns.Run run, boolean choosing)
            throws RepairBlockedException, InterruptedException {
        Map<String, Condition> found = new TreeMap<>();
        for (PeerStatus status : run.member().status().peers()) {
            String peer = status.nodeId();
            Condition condition;
            try {
                condition = ask(run, peer);
            } catch (RepairBlockedException rejected) {
                if (choosing) {
                    throw new RepairBlockedException(
                            rejected.getMessage() + ". Wait for " + peer + ", upgrade it or stop it", rejected);
                }
                condition = Condition.UNREACHABLE;
            }
            if (condition == Condition.CHOSEN) {
                throw new RepairBlockedException("'raftify trust' is in progress on " + peer + ". Wait for it");
            }
            found.put(peer, condition);
        }
        if (!found.containsValue(Condition.DIVERGED)
                && stateMachine.agreement().kind() == StateAgreement.Kind.UNDECIDED) {
            throw new RepairBlockedException("replicas differ, but not all members have reported, and none has stopped."
                    + " Start the missing members, or remove those that are lost");
        }
        Membership members = run.consent().parts().members().now();
        if (!members.isMajority(id -> id.equals(self) || found.get(id) != Condition.UNREACHABLE)) {
            throw new RepairBlockedException(
                    self + " reaches no majority of the voters " + members.voters() + ". Start the missing members");
        }
        return found;
    }

    /** Clients may have been answered from the state of a member that serves. */
    private void requireNoAlternative(RunningMember member, Map<String, Condition> peers)
            throws RepairBlockedException {
        for (PeerStatus peer : member.status().peers()) {
            Condition condition = peers.get(peer.nodeId());
            if (peer.voter() && (condition == Condition.SERVING || condition == Condition.REPAIRING)) {
                throw new RepairBlockedException(peer.nodeId() + " has not diverged, so its state counts. Run"
                        + " 'raftify repair' on " + self + ", or 'raftify trust' on " + peer.nodeId());
            }
        }
    }

    /** A peer that has waited for a confirmed state learns of the choice from the log. It then serves, or finds that it has diverged. */
    private void awaitWaitingPeers(MemberRuns.Run run, Map<String, Condition> peers) throws InterruptedException {
        long deadline = System.nanoTime() + SNAPSHOT_TIMEOUT.toNanos();
        for (Map.Entry<String, Condition> peer : peers.entrySet()) {
            while (peer.getValue() == Condition.WAITING && System.nanoTime() - deadline < 0) {
                step = "is waiting until " + peer.getKey() + " continues with the chosen state";
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                peer.setValue(askDuringRepair(run, peer.getKey()));
            }
        }
    }

    /** Returns whether a member was repaired. One that fails does not hold up the others. */
    private boolean repairAll(MemberRuns.Run run, Map<String, Condition> peers) throws InterruptedException {
        boolean repairs = peers.containsValue(Condition.DIVERGED);
        if (repairs) {
            writeSnapshot(run.member());
        }
        List<String> failures = new ArrayList<>();
        List<String> unreachable = new ArrayList<>();
        for (Map.Entry<String, Condition> entry : peers.entrySet()) {
            String peer = entry.getKey();
            step = "is repairing " + peer;
            try {
                if (!repair(run, peer, entry.getValue())) {
                    unreachable.add(peer);
                }
            } catch (RepairBlockedException | IOException failed) {
                failures.add(peer + " was not repaired: " + failed.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            throw incomplete(String.join("; ", failures));
        }
        if (!unreachable.isEmpty()) {
            throw new OutcomeUnknownException("The state of " + self + " counts, but there is no answer from "
                    + String.join(", ", unreachable)
                    + ". Start each with its data and this raftify version, and repeat the request.");
        }
        if (repairs) {
            // A new member must get the chosen state, which a replay would not produce.
            run.consent().parts().consensus().compactToSnapshot();
        }
        return repairs;
    }

    private RaftException incomplete(String cause) {
        return new ProposalRejectedException("The state of " + self + " counts, but " + cause.replaceFirst("\\.$", "")
                + ". Fix the cause and repeat the request.");
    }

    /** A new entry makes the snapshot newer than that of every other member. */
    private void writeSnapshot(RunningMember member) throws InterruptedException {
        try {
            step = "is waiting for a leader";
            long committed = member.reads().readIndex(STEP_TIMEOUT).get();
            long deadline = System.nanoTime() + STEP_TIMEOUT.toNanos();
            while (member.applyingIndex() <= committed && System.nanoTime() - deadline < 0) {
                member.calls().appendNothing();
                TimeUnit.MILLISECONDS.sleep(4 * POLL_MILLIS);
            }
            step = "is writing a snapshot";
            member.snapshot().get(SNAPSHOT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            throw incomplete("it has no snapshot for the others: "
                    + Objects.requireNonNullElse(failed.getCause(), failed).getMessage());
        }
    }

    /** Returns false if the peer is not reachable. */
    private boolean repair(MemberRuns.Run run, String peer, Condition before)
            throws RepairBlockedException, IOException, InterruptedException {
        if (before == Condition.UNREACHABLE || (before == Condition.DIVERGED && !sendSnapshot(run, peer))) {
            return false;
        }
        long start = System.nanoTime();
        long heard = start;
        while (true) {
            Condition now = askDuringRepair(run, peer);
            if (now == Condition.SERVING) {
                return true;
            } else if (now == Condition.UNREACHABLE) {
                if (System.nanoTime() - heard > STEP_TIMEOUT.toNanos()) {
                    return false;
                }
            } else if (now == Condition.DIVERGED) {
                throw new RepairBlockedException("it was interrupted, or has diverged again");
            } else if (now != Condition.REPAIRING || System.nanoTime() - start > SNAPSHOT_TIMEOUT.toNanos()) {
                throw new RepairBlockedException("it does not serve, and 'raftify status' on it shows why");
            } else {
                heard = System.nanoTime();
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Returns false if the peer is not reachable. */
    private boolean sendSnapshot(MemberRuns.Run run, String peer)
            throws RepairBlockedException, IOException, InterruptedException {
        RunningMember.RepairParts parts = run.consent().parts();
        String damage = parts.consensus().snapshotDamage();
        if (damage != null) {
            throw new RepairBlockedException(DamageText.withoutAdvice(damage));
        }
        int partBytes = Math.min(PART_BYTES, settings.maxFrameSize() / 2);
        try (OpenSnapshot snapshot = OpenSnapshot.newest(snapshots, parts.tables())) {
            long index = TrustCalls.indexOf(snapshot.directory());
            ByteString begin = TrustCalls.header(index, "");
            if (call(run, peer, MemberCall.TRUST_BEGIN, begin, STEP_TIMEOUT) == null) {
                return false;
            }
            for (Map.Entry<String, InputStream> file : snapshot.files().entrySet()) {
                byte[] part;
                do {
                    part = file.getValue().readNBytes(partBytes);
                    ByteString payload = TrustCalls.header(index, file.getKey()).concat(ByteString.copyFrom(part));
                    if (call(run, peer, MemberCall.TRUST_PART, payload, STEP_TIMEOUT) == null) {
                        return false;
                    }
                } while (part.length == partBytes);
            }
            return call(run, peer, MemberCall.TRUST_END, TrustCalls.header(index, ""), SNAPSHOT_TIMEOUT) != null;
        }
    }

    private static Condition askDuringRepair(MemberRuns.Run run, String peer) throws InterruptedException {
        try {
            return ask(run, peer);
        } catch (RepairBlockedException starting) {
            return Condition.REPAIRING;
        }
    }

    private static Condition ask(MemberRuns.Run run, String peer) throws RepairBlockedException, InterruptedException {
        ByteString answer = call(run, peer, MemberCall.TRUST_ASK, TrustCalls.KNOWS_WAITING, ASK_TIMEOUT);
        return answer == null ? Condition.UNREACHABLE : Condition.valueOf(answer.toStringUtf8());
    }

    /** Returns null if there is no answer, and throws if the peer rejects the call. */
    private static @Nullable ByteString call(
            MemberRuns.Run run, String peer, int kind, ByteString payload, Duration timeout)
            throws RepairBlockedException, InterruptedException {
        CompletableFuture<@Nullable ByteString> answer = new CompletableFuture<>();
        run.consent().parts().transport().call(peer, kind, payload, timeout, (bytes, failure) -> {
            if (failure != null && failure.kind() == CallFailure.Kind.REFUSED) {
                answer.completeExceptionally(new RepairBlockedException(failure.message()));
            } else {
                answer.complete(bytes);
            }
        });
        try {
            return answer.get();
        } catch (ExecutionException rejected) {
            throw new RepairBlockedException(
                    String.valueOf(Objects.requireNonNull(rejected.getCause()).getMessage()), rejected);
        }
    }

    synchronized void close() {
        worker.shutdownNow();
    }
}
