package io.raftify.member.repair;

import com.google.protobuf.ByteString;
import io.raftify.internal.DataLayout;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.member.common.FailStop;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.common.RepairBlockedException;
import io.raftify.member.peers.PeerWatch;
import io.raftify.member.running.RunningMember;
import io.raftify.member.wire.MemberReport;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateAgreement;
import io.raftify.node.StateMachine;
import io.raftify.transport.MemberTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Answers another member that wants to replace its data. A rejection vetoes the repair. A report that is marked as parked
 * abstains. Any other report confirms that this member has applied everything acknowledged before the request.
 */
final class RepairConsent implements MemberTransport.InboundHandler {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration COMPACTION_TIMEOUT = Duration.ofSeconds(5);

    private final RaftNodeSettings settings;
    private final RunningMember member;
    private final RunningMember.RepairParts parts;
    private final StateMachine stateMachine;
    private final FailStop failStop;
    private final ExecutorService worker;

    RepairConsent(
            RaftNodeSettings settings,
            RunningMember member,
            RunningMember.RepairParts parts,
            StateMachine stateMachine,
            FailStop failStop) {
        this.settings = settings;
        this.member = member;
        this.parts = parts;
        this.stateMachine = stateMachine;
        this.failStop = failStop;
        this.worker = MemberThreads.pool(settings.nodeId() + "-repair-consent", 1, 8);
    }

    RunningMember.RepairParts parts() {
        return parts;
    }

    @Override
    public void receive(String peer, int kind, ByteString payload, MemberTransport.Responder responder) {
        try {
            worker.execute(() -> {
                try {
                    responder.answer(answer(peer, RepairRequest.parse(payload)).toByteString());
                } catch (RepairBlockedException veto) {
                    responder.refuse(String.valueOf(veto.getMessage()));
                } catch (IOException | ExecutionException | TimeoutException | RuntimeException failure) {
                    responder.refuse(
                            "it cannot confirm its data: " + Objects.requireNonNullElse(failure.getCause(), failure));
                } catch (InterruptedException closing) {
                    Thread.currentThread().interrupt();
                    responder.refuse("it is closing");
                }
            });
        } catch (RejectedExecutionException busyOrClosing) {
            responder.refuse("it is busy or closing");
        }
    }

    private MemberReport answer(String peer, RepairRequest request)
            throws RepairBlockedException, IOException, ExecutionException, TimeoutException, InterruptedException {
        StateAgreement agreement = stateMachine.agreement();
        require(failStop.refusal() == null, "it has failed or is being repaired");
        require(
                !failStop.awaitsSnapshot() && !parts.identity().reentering(),
                "it is still catching up after losing its own data");
        require(agreement.kind() != StateAgreement.Kind.UNDECIDED, agreement.detail());
        // Otherwise the data may be that of another cluster, and its loss would go unnoticed by DiskIdentity.
        require(
                request.diskId().equals(parts.identity().diskOf(peer)),
                "it does not know " + peer + " as a member with this data directory");
        MemberReport.Builder report = MemberReport.newBuilder();
        if (agreement.kind() != StateAgreement.Kind.NO_DIFFERENCE
                || member.status().parked() != null) {
            report.setParked("parked or diverged");
        } else {
            member.reads().readIndex(READ_TIMEOUT).get(2 * READ_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            if (request.prepare()) {
                prepareSnapshot(request.timeout());
            }
            long bytes = bytesToInstall();
            require(
                    bytes <= request.freeBytes(),
                    peer + " lacks the disk space to install a snapshot, which takes " + ((bytes >> 20) + 1)
                            + " MiB above raftify.storage.min-free-space");
        }
        return report.setRole(PeerWatch.wire(member.status().role()))
                .putAllMembers(parts.members().addresses())
                .addAllLearners(parts.members().now().learners())
                .build();
    }

    /** The caller needs a snapshot: its state machine cannot go back to the first entry, and a replay could diverge again. */
    private void prepareSnapshot(Duration timeout)
            throws RepairBlockedException, IOException, ExecutionException, TimeoutException, InterruptedException {
        member.snapshot().get(timeout.toSeconds(), TimeUnit.SECONDS);
        long deadline = System.nanoTime() + COMPACTION_TIMEOUT.toNanos();
        while (member.status().firstIndex() <= 1) {
            require(System.nanoTime() - deadline < 0, "it could not compact its log");
            parts.consensus().compactToSnapshot();
            TimeUnit.MILLISECONDS.sleep(20);
        }
        require(parts.consensus().damage() == null, "its own files are damaged");
    }

    /** The caller holds the rows twice while it loads them: as it received them, and in a block file that is a quarter larger. */
    private long bytesToInstall() throws IOException {
        Path dataDir = settings.dataDir();
        Path newest = dataDir == null ? null : SnapshotFile.newest(dataDir.resolve(DataLayout.SNAPSHOTS));
        if (newest == null) {
            return 0;
        }
        long rows = parts.tables().storedBytes()
                + newest.resolve(DataLayout.SNAPSHOT_TABLES).toFile().length();
        return newest.resolve(DataLayout.SNAPSHOT_STATE).toFile().length() + 2 * rows + rows / 4;
    }

    private static void require(boolean condition, String otherwise) throws RepairBlockedException {
        if (!condition) {
            throw new RepairBlockedException(otherwise);
        }
    }

    void close() {
        worker.shutdownNow();
    }
}
