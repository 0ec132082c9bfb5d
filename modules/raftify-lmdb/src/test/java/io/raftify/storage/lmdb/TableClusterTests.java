package io.raftify.storage.lmdb;

import static io.raftify.storage.lmdb.TableFixture.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.engine.JRaftNodeProvider;
import io.raftify.engine.MemberFiles;
import io.raftify.engine.OfflineReplay;
import io.raftify.member.FreePorts;
import io.raftify.member.MemberParts;
import io.raftify.member.TestCluster;
import io.raftify.member.apply.OfflineReplica;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.node.NodeStartException;
import io.raftify.node.PeerAddress;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.RepairSettings;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.SmallDisk;
import io.raftify.transport.CallFailure;
import io.raftify.transport.MemberTransport;
import io.raftify.transport.grpc.GrpcMemberTransport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tables under the real engine. A checkpoint is due after about 1,400 changed rows. */
@NullMarked
class TableClusterTests {

    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final int COUNTERS = 30_000;

    private final Map<String, PeerAddress> peers = new TreeMap<>();
    private final Map<String, RaftNode> nodes = new TreeMap<>();
    private final Map<String, Counters> states = new TreeMap<>();
    private final AtomicBoolean holdTransfers = new AtomicBoolean();
    private final CompletableFuture<Runnable> heldRequest = new CompletableFuture<>();
    private final AtomicInteger installRequests = new AtomicInteger();
    private volatile String unreachable = "";
    private volatile AppendLimit appendLimit = AppendLimit.NONE;
    private int padding;
    private long acknowledged;

    /** Keeps a peer from receiving entries far beyond an index. */
    private record AppendLimit(String peer, long index) {

        static final AppendLimit NONE = new AppendLimit("", 0);

        boolean blocks(Object to, ByteString payload) {
            try {
                AppendEntriesRequest request = AppendEntriesRequest.parseFrom(payload);
                return peer.equals(to) && request.getEntriesCount() > 0 && request.getPrevLogIndex() > index;
            } catch (InvalidProtocolBufferException otherRequest) {
                return false;
            }
        }
    }

    @TempDir
    Path root;

    @AfterEach
    void stopAll() {
        states.values().forEach(Counters::release);
        nodes.values().forEach(RaftNode::close);
    }

    @Test
    void restartBackupRecoveryAndReplayKeepEveryRow() throws Exception {
        startCluster(1);
        increment(1, 0);
        nodes.get("n1").snapshot().get();
        assertThat(root.resolve("n1/tables")).doesNotExist();
        increment(10, 500);
        nodes.remove("n1").close();
        assertThat(new MemberFiles(root.resolve("n1")).tables().names()).contains("counters");
        assertReplays(root.resolve("n1"));
        start("n1");
        increment(2, 100);
        assertAgreement();

        nodes.get("n1").snapshot().get();
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        nodes.get("n1").backUp(backup);
        wipe("n1");
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(backup.toByteArray()))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = root.resolve("n1").resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        assertReplays(root.resolve("n1"));
        start("n1").close();
        start("n1").recover().get();
        increment(1, 100);
        assertAgreement();

        nodes.remove("n1").close();
        Files.delete(SnapshotFile.newest(root.resolve("n1/snapshots")).resolve("tables"));
        assertThatThrownBy(() -> start("n1"))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining("'tables' is missing");
    }

    @Tag("slow")
    @Test
    void returningMemberCatchesUpFromTheLogInBoundedMemory() throws Exception {
        startCluster(3);
        increment(40, 500);
        assertAgreement();
        String follower = follower();
        long index = nodes.get(follower).status().lastIndex();
        nodes.get(follower).snapshot().get();
        // The leader retains its log by the follower's last report, which it checks several times a second.
        await().atMost(DEADLINE)
                .during(Duration.ofMillis(500))
                .until(() -> leader().status().peers().stream()
                        .allMatch(peer -> Objects.requireNonNullElse(peer.lastIndex(), 0L) >= index));
        nodes.remove(follower).close();
        increment(100, 300);
        assertThat(leader().status().firstIndex()).isLessThanOrEqualTo(index);

        start(follower);

        assertAgreement();
        assertThat(states.get(follower).restores()).isOne();
        assertThat(states.get(follower).longestInterval()).isLessThan(4_000);
        until(() -> leader().status().firstIndex() > index);
    }

    @Tag("slow")
    @Test
    void emptyMemberNeedsOneTransferWhileCheckpointsContinue() throws Exception {
        String follower = startClusterWithAHeldTransfer();
        Runnable release = heldRequest.get(1, TimeUnit.MINUTES);
        long sent = leader().status().snapshotIndex();
        increment(30, 500);
        assertThat(leader().status().snapshotIndex()).isGreaterThan(sent);
        release.run();

        assertAgreement();
        assertThat(states.get(follower).longestInterval()).isLessThan(4_000);
        assertThat(states.get(follower).restores()).isOne();
        for (String name : peers.keySet()) {
            until(() -> DurableFiles.list(root.resolve(name + "/tables")).size() == 1);
            assertThat(new MemberFiles(root.resolve(name)).damage()).isEmpty();
        }
    }

    @Tag("slow")
    @Test
    void compactionBehindAPeerThatCatchesUpIsNotReportedAsALostTransfer() throws Exception {
        Logger retention = (Logger) LoggerFactory.getLogger("io.raftify.member.peers.LogRetention");
        ListAppender<ILoggingEvent> warnings = new ListAppender<>();
        warnings.start();
        retention.addAppender(warnings);
        try {
            String follower = startClusterWithAHeldTransfer();
            Runnable release = heldRequest.get(1, TimeUnit.MINUTES);
            long sent = leader().status().snapshotIndex();
            padding = 100 << 10;
            increment(60, 500);
            appendLimit = new AppendLimit(follower, sent + 30);
            // A peer within two seconds of the leader counts as caught up, and the log is not retained for it.
            await().during(Duration.ofSeconds(3))
                    .atMost(DEADLINE)
                    .until(() -> states.get(follower).restores() == 0);
            release.run();

            until(() -> leader().status().firstIndex() > sent + 1);
            increment(30, 500);
            appendLimit = AppendLimit.NONE;

            assertAgreement();
            assertThat(states.get(follower).restores()).isOne();
            assertThat(warnings.list).isEmpty();
        } finally {
            retention.detachAppender(warnings);
        }
    }

    @Tag("extended")
    @Test
    void leaderThatCannotWriteCheckpointsHandsOver() throws Exception {
        startCluster(3);
        RaftNode failing = leader();
        states.get(failing.status().nodeId()).failSnapshots();

        await().atMost(DEADLINE)
                .pollInterval(Duration.ofMillis(5))
                .ignoreExceptionsMatching(failure -> failure.getCause() instanceof ProposalRejectedException)
                .until(() -> {
                    increment(1, 500);
                    return !failing.status().leading();
                });

        increment(20, 500);
        assertThat(states.get(leader().status().nodeId()).sumOfRows()).isEqualTo(acknowledged);
    }

    /** The engine takes no snapshot while it receives one. */
    @Tag("slow")
    @Test
    void slowMemberAppliesItsBacklogInBoundedMemoryBeforeItInstallsASnapshot() throws Exception {
        startCluster(3);
        increment(10, 500);
        assertAgreement();
        String follower = follower();
        states.get(follower).hold();
        increment(60, 500);
        long committed = leader().status().commitIndex();
        until(() -> nodes.get(follower).status().lastIndex() >= committed);
        unreachable = follower;
        increment(2, 500);
        until(() -> leader().snapshot().get() < leader().status().firstIndex());

        installRequests.set(0);
        unreachable = "";
        until(() -> installRequests.get() > 1 || hasSnapshotAfter(follower, committed));
        states.get(follower).release();

        assertAgreement();
        assertThat(states.get(follower).restores()).isOne();
        assertThat(states.get(follower).longestInterval()).isLessThan(4_000);
    }

    @Tag("slow")
    @Test
    void damagedOrMissingBlockFileIsRepairedFromPeers() throws Exception {
        startCluster(3);
        increment(20, 500);
        assertAgreement();
        String follower = follower();
        nodes.remove(follower).close();
        Files.delete(blockFile(follower));
        start(follower);
        assertAgreement();
        assertThat(root.resolve(follower + "/repair/1/tables")).exists();

        until(() -> nodes.get(follower).status().caughtUp());
        TableDamageTests.flipInEveryBlock(blockFile(follower));
        // If the follower has cached every block that a command reads, only its next merge notices the damage.
        until(() -> {
            increment(1, 500);
            return Files.exists(root.resolve(follower + "/repair/2/tables"));
        });
        assertAgreement();
    }

    @Tag("slow")
    @Test
    @SuppressWarnings("try")
    void fullDiskRejectsCommandsAndLosesNothing() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(root.resolve("n1"), 64)) {
            try {
                startCluster(1);
                increment(5, 500);
                disk.leave(1 << 20);
                assertThatThrownBy(() -> increment(100_000, 500)).hasCauseInstanceOf(ProposalRejectedException.class);
                nodes.get("n1").readIndex(DEADLINE).get();
                assertAgreement();
                disk.makeRoom();
                await().atMost(DEADLINE).ignoreExceptions().untilAsserted(() -> increment(10, 500));
                nodes.remove("n1").close();
                start("n1");
                assertAgreement();
            } finally {
                stopAll();
            }
        }
    }

    private void startCluster(int size) throws Exception {
        FreePorts.find(size).forEach(port -> peers.put("n" + (peers.size() + 1), new PeerAddress("127.0.0.1", port)));
        peers.keySet().forEach(this::start);
        until(() -> nodes.values().stream().allMatch(node -> node.status().caughtUp()));
        until(() -> {
            increment(1, 0);
            return leader().formatLevel() > 1;
        });
    }

    /** Returns a follower that has lost its disk. Its request for the leader's rows will arrive in {@link #heldRequest}. */
    private String startClusterWithAHeldTransfer() throws Exception {
        startCluster(3);
        increment(40, 500);
        String follower = follower();
        wipe(follower);
        until(() -> leader().snapshot().get() < leader().status().firstIndex());
        holdTransfers.set(true);
        start(follower);
        return follower;
    }

    private RaftNode start(String name) {
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId(name)
                .clusterName("test")
                .dataDir(root.resolve(name))
                .peers(peers)
                .electionTimeout(TestCluster.PATIENT_ELECTION_TIMEOUT)
                .snapshotBytes(256 << 10)
                .minFreeSpace(8 << 20)
                .build();
        states.put(name, new Counters(COUNTERS));
        nodes.put(
                name,
                new MemberParts(
                                MemberParts::openStore,
                                this::transport,
                                JRaftNodeProvider.parts().engines())
                        .create(settings, states.get(name)));
        nodes.get(name).configureRepair(new RepairSettings(peers.size() > 1, 3, Duration.ZERO));
        nodes.get(name).start();
        return nodes.get(name);
    }

    /** Can hold back one request for the rows of a snapshot, and fail the calls to one member. */
    private MemberTransport transport(RaftNodeSettings settings) {
        MemberTransport real = new GrpcMemberTransport(settings);
        return (MemberTransport) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MemberTransport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("call")
                            && (arguments[0].equals(unreachable)
                                    || appendLimit.blocks(arguments[0], (ByteString) arguments[2]))) {
                        ((MemberTransport.Callback) arguments[4])
                                .complete(null, new CallFailure(CallFailure.Kind.NOT_SENT, "unreachable"));
                        return null;
                    }
                    if (method.getName().equals("call") && isInstallRequest((ByteString) arguments[2])) {
                        installRequests.incrementAndGet();
                    }
                    if (method.getName().equals("call")
                            && isLaterChunk((ByteString) arguments[2])
                            && holdTransfers.getAndSet(false)) {
                        heldRequest.complete(new FutureTask<>(() -> method.invoke(real, arguments)));
                        return null;
                    }
                    return method.invoke(real, arguments);
                });
    }

    private static boolean isLaterChunk(ByteString payload) {
        try {
            GetFileRequest request = GetFileRequest.parseFrom(payload);
            return request.getFilename().equals("tables") && request.getOffset() > 0;
        } catch (InvalidProtocolBufferException otherRequest) {
            return false;
        }
    }

    private static boolean isInstallRequest(ByteString payload) {
        try {
            return InstallSnapshotRequest.parseFrom(payload).getUri().startsWith("remote://");
        } catch (InvalidProtocolBufferException otherRequest) {
            return false;
        }
    }

    private boolean hasSnapshotAfter(String name, long index) throws IOException {
        return new MemberFiles(root.resolve(name)).snapshot().index() > index;
    }

    private void wipe(String name) throws IOException {
        nodes.remove(name).close();
        FileUtils.deleteDirectory(root.resolve(name).toFile());
    }

    private Path blockFile(String name) throws IOException {
        return DurableFiles.list(root.resolve(name + "/tables")).get(0);
    }

    private RaftNode leader() {
        return await().atMost(DEADLINE)
                .pollInterval(Duration.ofMillis(5))
                .until(
                        () -> nodes.values().stream()
                                .filter(node -> node.status().leading())
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private String follower() {
        return leader().status().nodeId().equals("n3") ? "n2" : "n3";
    }

    private void increment(int commands, int rows) throws Exception {
        RaftNode leader = leader();
        for (int i = 0; i < commands; i++) {
            leader.propose(Arrays.copyOf(TableFixture.key(rows), Integer.BYTES + padding), DEADLINE)
                    .get();
            acknowledged += rows;
        }
    }

    private void assertAgreement() {
        nodes.keySet().forEach(name -> {
            until(() -> states.get(name).total() == acknowledged);
            assertThat(states.get(name).sumOfRows()).as(name).isEqualTo(acknowledged);
        });
    }

    private void assertReplays(Path dataDir) throws IOException {
        Counters replayed = new Counters(COUNTERS);
        try (OfflineReplica replica = new OfflineReplica(replayed)) {
            OfflineReplay data = new OfflineReplay(dataDir);
            data.applyAfter(data.restore(replica), replica);
            assertThat(replayed.sumOfRows()).isEqualTo(acknowledged);
        }
    }
}
