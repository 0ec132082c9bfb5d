package io.raftify.cli;

import static io.raftify.cli.DataDirectories.append;
import static io.raftify.cli.DataDirectories.succeeds;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.internal.DataLayout;
import io.raftify.member.FreePorts;
import io.raftify.node.ClusterChange;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.replication.StoredMap;
import io.raftify.seam.InternalNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Erasure, repair and migration know a data directory only through {@link DataLayout}, so members may write nothing else. */
@NullMarked
class DataLayoutTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final String LOG_FILES = anyOf(
            DataLayout.LOG_FILE.pattern(),
            named(DataLayout.SYNCED),
            named(DataLayout.LMDB_LOG) + optional(DataLayout.NEW_SUFFIX) + optional(DataLayout.LMDB_LOCK_SUFFIX),
            named(DataLayout.ROCKSDB_CURRENT, DataLayout.ROCKSDB_LOCK),
            named(DataLayout.ROCKSDB_MANIFEST_PREFIX) + "\\d+",
            DataLayout.ROCKSDB_DATA_FILE.pattern(),
            // RocksDB's own, which raftify never names.
            "IDENTITY|LOG(\\.old\\.\\d+)?|OPTIONS-\\d+(\\.dbtmp)?|\\d+\\.dbtmp");

    private static final String SNAPSHOT = directory(
            anyOf(DataLayout.SNAPSHOT.pattern(), named(DataLayout.UNFINISHED_SNAPSHOT)),
            named(
                            DataLayout.SNAPSHOT_STATE,
                            DataLayout.SNAPSHOT_TABLES,
                            DataLayout.SNAPSHOT_CHECKSUM,
                            DataLayout.SNAPSHOT_META)
                    + optional(DataLayout.TEMPORARY_SUFFIX));

    private static final String DATA = anyOf(
            named(DataLayout.IDENTITY) + optional(DataLayout.NEW_SUFFIX),
            named(DataLayout.LOCK, DataLayout.RESTORED_NOTE, DataLayout.REHEARSAL_NOTE),
            directory(named(DataLayout.LOG), LOG_FILES),
            directory(named(DataLayout.SNAPSHOTS), SNAPSHOT),
            directory(
                    named(DataLayout.TABLES), DataLayout.TABLE_FILE.pattern() + optional(DataLayout.LMDB_LOCK_SUFFIX)),
            directory(
                    named(DataLayout.REPLAY),
                    DataLayout.REPLAY_FILE.pattern(),
                    named(DataLayout.REPLAY_STATE),
                    named(DataLayout.REPLAY_UNFINISHED, DataLayout.REPLAY_EXPOSED),
                    named(DataLayout.SHARED_SETTINGS) + optional(DataLayout.NEW_SUFFIX)),
            directory(
                    named(DataLayout.DIVERGED),
                    named(DataLayout.DIVERGENCE_NOTE),
                    named(DataLayout.DISABLED_COMMANDS) + optional(DataLayout.NEW_SUFFIX)));

    private static final String EVIDENCE = anyOf(DATA, named(DataLayout.REPAIR_CAUSE));

    private static final Pattern LAYOUT = Pattern.compile(anyOf(
            DATA,
            directory(
                    named(DataLayout.REPAIR),
                    directory(DataLayout.REPAIR_NUMBER.pattern(), EVIDENCE),
                    directory(
                            named(DataLayout.REPAIR_INCOMING),
                            SNAPSHOT,
                            directory(named(DataLayout.REPAIR_FORMER), EVIDENCE))),
            directory(named(DataLayout.PARTIAL_RESTORE, DataLayout.INCOMPLETE_MIGRATION), DATA),
            directory(
                    named(DataLayout.PENDING_RESTORE),
                    named(DataLayout.PENDING_BACKUP, DataLayout.PENDING_BACKUP_NAME)),
            directory(named(DataLayout.NATIVE), ".+")));

    private final Path root;

    DataLayoutTests(@TempDir Path root) {
        this.root = root;
    }

    static class Shop {

        private static final AtomicInteger CREATED = new AtomicInteger();

        @ReplicatedState
        private final StoredMap<Integer, String> orders = StoredMap.create();

        Shop() {
            CREATED.incrementAndGet();
        }

        @ReplicatedCommand("shop.order")
        public void order(@IdempotencyKey String item) {
            orders.put(orders.size(), item);
        }

        /** Not deterministic. */
        @ReplicatedCommand("shop.sign")
        public void sign() {
            orders.put(orders.size(), UUID.randomUUID().toString());
        }
    }

    @Test
    void unknownAndMisplacedNamesAreNoticed() throws IOException {
        try (CreatedFiles created = new CreatedFiles(root)) {
            for (String path : List.of("member.id", "notes.txt", "replay/state.v1", "replay/state.v2", "log/state")) {
                Path file = root.resolve("n1").resolve(path);
                Files.createDirectories(file.getParent());
                Files.createFile(file);
            }

            assertThat(unknown(created.paths())).containsExactly("log/state", "notes.txt", "replay/state.v2");
        }
    }

    @ParameterizedTest
    @CsvSource({"file, lmdb, log/synced", "lmdb, rocksdb, log/raft.lmdb", "rocksdb, file, log/CURRENT"})
    @Tag("extended")
    void storesRestoresAndMigrationsStayInTheLayout(String store, String nextStore, String logFile) throws IOException {
        try (CreatedFiles created = new CreatedFiles(root)) {
            ByteArrayOutputStream backup = new ByteArrayOutputStream();
            try (InternalNode node = create("first", store)) {
                node.start();
                append(node, "saved");
                node.snapshot().join();
                node.backUp(backup);
            }
            assertThat(created.paths()).contains(logFile);
            succeeds("migrate", root.resolve("first"), root.resolve("migrated"), "--to", nextStore);
            succeeds(
                    "restore", Files.write(root.resolve("backup.zip"), backup.toByteArray()), root.resolve("unpacked"));
            try (InternalNode node = create("downloaded", store)) {
                node.restoreIfEmpty("backup", out -> {
                    try {
                        backup.writeTo(out);
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                    assertThat(created.paths()).contains("restore.pending/name", "restore.pending/backup.zip");
                });
                node.start();
                assertThat(append(node, "!")).isEqualTo("saved!");
            }

            assertThat(created.paths()).contains("restored.txt");
            assertThat(unknown(created.paths())).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void tablesErasureDivergenceAndRepairStayInTheLayout() throws IOException {
        String[] peers = {peer("n1"), peer("n2")};
        try (CreatedFiles created = new CreatedFiles(root)) {
            // A member waits for a leader at startup, but logging must not be initialized by two threads at once.
            CompletableFuture<WebMember> starting =
                    CompletableFuture.supplyAsync(() -> start("n1", peers), task -> new Thread(task).start());
            await().atMost(TIMEOUT).until(() -> Shop.CREATED.get() > 0 || starting.isDone());
            try (WebMember second = start("n2", peers);
                    WebMember first = starting.join()) {
                Shop shop = first.context().getBean(Shop.class);
                shop.order("tea");
                await().atMost(TIMEOUT).until(() -> created.paths().contains("replay/state.v1"));
                node(first).compact(TIMEOUT).join();
                node(first).change(ClusterChange.lead("n1"), TIMEOUT).join();
                shop.sign();
                await().atMost(TIMEOUT).until(() -> created.paths().contains("diverged/disabled-commands"));
                await().atMost(TIMEOUT).until(() -> node(second).status().parked() != null);
                node(first).trust(TIMEOUT).join();
                await().atMost(TIMEOUT).until(() -> created.paths().contains("repair/1/cause.txt"));
                for (WebMember member : List.of(first, second)) {
                    await().atMost(TIMEOUT).until(() -> node(member).status().caughtUp());
                }
            }

            assertThat(created.paths())
                    .contains("repair/1/cause.txt", "repair/1/diverged/not-serving.txt", "diverged/disabled-commands")
                    .anyMatch(path -> path.matches("tables/\\w+\\.lmdb"))
                    .anyMatch(path -> path.matches("snapshots/snapshot_\\d+/tables"));
            assertThat(unknown(created.paths())).isEmpty();
        }
    }

    private InternalNode create(String dataDir, String store) {
        return (InternalNode) RaftNode.create(
                RaftNodeSettings.builder()
                        .nodeId("n1")
                        .clusterName("raftify")
                        .dataDir(root.resolve(dataDir))
                        .storageType(store)
                        .peer("n1", PeerAddress.parse("127.0.0.1:" + FreePorts.one()))
                        .build(),
                new Journal());
    }

    private WebMember start(String id, String[] peers) {
        return WebMember.start(
                root.resolve(id),
                List.of(Shop.class),
                "--raftify.node-id=" + id,
                "--raftify.repair.from-leader=" + id.equals("n1"),
                peers[0],
                peers[1]);
    }

    private static String peer(String id) {
        return "--raftify.cluster.peers." + id + "=127.0.0.1:" + FreePorts.one();
    }

    private static InternalNode node(WebMember member) {
        return member.context().getBean(InternalNode.class);
    }

    private static List<String> unknown(Set<String> paths) {
        return paths.stream().filter(LAYOUT.asMatchPredicate().negate()).toList();
    }

    private static String directory(String name, String... entries) {
        return name + "(/" + anyOf(entries) + ")?";
    }

    private static String anyOf(String... patterns) {
        return "(" + String.join("|", patterns) + ")";
    }

    private static String named(String... names) {
        return Stream.of(names).map(Pattern::quote).collect(joining("|", "(", ")"));
    }

    private static String optional(String suffix) {
        return named(suffix) + "?";
    }
}
