package io.raftify.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SuppressWarnings("deprecation")
class DeprecatedApiTests {

    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final byte UNSUPPORTED = 1;
    private static final byte FAILING = 2;

    private final List<String> events = new CopyOnWriteArrayList<>();

    private RaftNode start() {
        RaftNode node = RaftNode.create(
                RaftNodeSettings.builder()
                        .nodeId("n1")
                        .peer(
                                "n1",
                                new PeerAddress("127.0.0.1", FreePorts.find(1).get(0)))
                        .storageType(StorageType.valueOf("MEMORY"))
                        .build(),
                new Machine());
        node.addListener(new RaftNodeListener() {
            @Override
            public void electionStarted(long term) {
                events.add("election " + term);
            }

            @Override
            public void parked(String reason) {
                events.add("parked " + reason);
            }

            @Override
            public void failed(String reason) {
                events.add("failed " + reason);
            }
        });
        node.start();
        return node;
    }

    @Test
    void formerApplyMethodReceivesCommandsAndTheElectionIsReported() throws Exception {
        try (RaftNode node = start()) {
            byte[] result = node.propose(new byte[] {9}, DEADLINE).get();

            long term = node.status().term();
            assertThat(result).containsExactly((byte) term, (byte) 9);
            await().atMost(DEADLINE).until(() -> events.contains("election " + term));
            assertThatThrownBy(node.giveUp(1, result)::join).hasCauseInstanceOf(ProposalRejectedException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({UNSUPPORTED + ", parked .*unknown command.*", FAILING + ", failed .*broken state.*"})
    void listenerHearsWhyTheMemberStopsApplying(byte command, String event) {
        CompletableFuture<byte[]> proposal;
        try (RaftNode node = start()) {
            proposal = node.propose(new byte[] {command}, DEADLINE);

            await().atMost(DEADLINE)
                    .untilAsserted(() -> assertThat(events)
                            .filteredOn(each -> each.matches(event))
                            .hasSize(1));
        }
        assertThat(proposal).failsWithin(DEADLINE);
    }

    @Test
    void settingsConstructorMatchesTheBuilder() {
        Map<String, PeerAddress> peers = Map.of("n1", new PeerAddress("localhost", 1));

        RaftNodeSettings settings = new RaftNodeSettings(
                "n1",
                "raftify",
                Path.of("d"),
                peers,
                Duration.ofSeconds(1),
                Duration.ofMillis(100),
                10_000,
                64 << 20,
                1 << 20,
                5,
                StorageType.LMDB,
                32 << 20,
                16 << 20,
                null,
                false,
                null,
                8 << 20);

        assertThat(settings)
                .isEqualTo(RaftNodeSettings.builder()
                        .nodeId("n1")
                        .dataDir(Path.of("d"))
                        .peers(peers)
                        .snapshotEntries(5)
                        .snapshotBytes(0)
                        .storageType("lmdb")
                        .minFreeSpace(32 << 20)
                        .lmdbMapSize(16 << 20)
                        .build());
        assertThat(settings.storageType()).isIn((Object[]) StorageType.values());
    }

    @Test
    void statusConstructorsFillTheNewComponents() {
        StorageStatus storage = new StorageStatus("lmdb", "synced", "d", 1, 0, null);

        assertThat(new NodeStatus(
                        "n1", "c", Role.LEADER, 1, "n2", 2, 3, 4, 5, 6, 7, true, List.of(), storage, "f", "p"))
                .isEqualTo(new NodeStatus(
                        "n1",
                        "c",
                        Role.LEADER,
                        1,
                        "n2",
                        2,
                        3,
                        4,
                        5,
                        6,
                        0,
                        null,
                        7,
                        true,
                        List.of(),
                        storage,
                        "f",
                        "p"));
        assertThat(new PeerStatus("n2", "a", false, Role.LEADER, 1L, 2L, 3L, 4L, 5L, "p", DEADLINE, "e"))
                .isEqualTo(new PeerStatus("n2", true, "a", false, Role.LEADER, 1L, 2L, 3L, 4L, 5L, "p", DEADLINE, "e"));
    }

    @Test
    void exceptionResolvesThroughAnUnknownOutcome() throws Exception {
        OutcomeUnknownException exception = new OutcomeUnknownException("Timed out.", new UnknownOutcome() {
            @Override
            public String commandId() {
                return "id";
            }

            @Override
            public Object resolve() {
                return 7;
            }
        });

        assertThat(exception.commandId()).isEqualTo("id");
        assertThat(exception.resolve()).isEqualTo(7);
    }

    private static final class Machine implements GivingUpStateMachine {
        @Override
        public byte[] apply(long index, long term, byte[] command, Verdict verdict) {
            assertThat(verdict.counts() && !verdict.givenUp()).isTrue();
            return switch (command[0]) {
                case UNSUPPORTED -> throw new UnsupportedEntryException("unknown command");
                case FAILING -> throw new IllegalStateException("broken state");
                default -> new byte[] {(byte) term, command[0]};
            };
        }

        @Override
        public long givenUpBy(byte[] entry) {
            return 0;
        }

        @Override
        public boolean end(long index, Duration since) {
            return false;
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(StoredSnapshot snapshot) {}
    }
}
