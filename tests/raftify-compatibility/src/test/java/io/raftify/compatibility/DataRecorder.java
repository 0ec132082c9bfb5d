package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.InsecureChannelCredentials;
import io.raftify.client.RaftClient;
import io.raftify.node.ClusterChange;
import io.raftify.node.KeyPolicy;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.replication.PendingTimers;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import tools.jackson.databind.json.JsonMapper;

/**
 * Records three data directories, a backup and the state they hold. The snapshot and the log after it each contain commands with
 * idempotency keys, a failed command and a membership change: n1 starts alone, n2 joins as a voter, and n3 as a learner.
 */
final class DataRecorder {

    /** Keys at that level expire by cluster time, which follows the date of the test run. */
    static final KeyPolicy LASTING_KEYS = new KeyPolicy(Duration.ofDays(3650), Duration.ofHours(1), 1L << 30);

    /** Lets this version open data below format level 4. */
    static final String RAISE_TO_LEVEL_4 = "--raftify.format.max-level=4";

    static final List<String> FEATURE_KEYS = List.of("logged", "merged", "unmerged");
    static final String TABLES_FILE = "n1/tables/.*\\.lmdb";
    static final String PROOF_FILE = "replay/exposed.v1";

    private static final Pattern BOOT_ID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private DataRecorder() {}

    /** The directory of a baseline's recording at a format level with tables. */
    static String tablesDirectory(String store, int level) {
        return store + "-level-" + level;
    }

    /** Adds the beans whose state is recorded at a format level with tables. */
    static String beansOption(int level) {
        return switch (level) {
            case 2 -> Features.OPTION;
            case 3 -> InvoiceDesk.OPTION;
            default -> Catalog.OPTION;
        };
    }

    /** The options, and what this version needs in addition to open data of that level. */
    static String[] opening(int level, String... options) {
        return Stream.concat(Stream.of(options), level < 4 ? Stream.of(RAISE_TO_LEVEL_4) : Stream.empty())
                .toArray(String[]::new);
    }

    /** Records format level 1. */
    static void record(String store, Path work, Path baseline) throws IOException {
        record(work, baseline, 1, "--raftify.storage.type=" + store, "--raftify.format.max-level=1");
    }

    /**
     * Records a format level with tables. Each of the {@link Features}, from level 3 the {@link InvoiceDesk}, and from level 4 the
     * {@link Catalog}, is used before n1's last merge, before its last snapshot, and after that. Its tables file is the one from before
     * that snapshot, as a crash before the next merge would leave it.
     */
    static void recordTables(String store, int level, Path work, Path baseline) throws IOException {
        record(
                work,
                baseline,
                level,
                beansOption(level),
                Courier.UNAVAILABLE,
                "--raftify.service.enabled=true",
                "--raftify.storage.type=" + store,
                "--raftify.format.max-level=" + level);
    }

    private static void record(Path work, Path baseline, int level, String... options) throws IOException {
        try (LocalCluster cluster = new LocalCluster(work)) {
            cluster.start("n1", List.of("n1"), options);
            Ledger ledger = cluster.ledger("n1");
            RaftNode node = cluster.node("n1");
            Journal journal = level >= 2 ? cluster.context("n1").getBean(Journal.class) : null;
            Map<String, byte[]> mergedTables = Map.of();
            if (journal != null) {
                journal.write(-100, 100);
                node.setKeyPolicy(LASTING_KEYS, LocalCluster.TIMEOUT).join();
                useFeatures(cluster, level, "merged");
                snapshot(node);
                mergedTables = awaitMerge(work);
                journal.write(100, 110);
                useFeatures(cluster, level, "unmerged");
            }
            cluster.start("n2", List.of("n1", "n2"), options);
            node.change(ClusterChange.add("n2", PeerAddress.parse(cluster.address("n2"))), LocalCluster.TIMEOUT)
                    .join();
            post(ledger, "snapshot");
            snapshot(cluster.node("n1"));
            snapshot(cluster.node("n2"));

            cluster.start("n3", LocalCluster.MEMBERS, options);
            node.change(ClusterChange.addLearner("n3", PeerAddress.parse(cluster.address("n3"))), LocalCluster.TIMEOUT)
                    .join();
            post(ledger, "tail");
            if (journal != null) {
                journal.write(110, 120);
                Files.write(baseline.resolve("journal.txt"), journal.content());
                useFeatures(cluster, level, "logged");
                Features features = cluster.context("n1").getBean(Features.class);
                Files.write(baseline.resolve("features.txt"), features.content(FEATURE_KEYS));
                Files.write(baseline.resolve("effects.txt"), awaitAttempts(cluster));
            }
            if (level >= 3) {
                Files.write(baseline.resolve("invoices.txt"), invoices(cluster, "n1"));
            }
            if (level >= 4) {
                Files.write(baseline.resolve("catalog.txt"), catalog(cluster, "n1"));
            }
            assertThat(node.formatLevel()).isEqualTo(level);
            Ledger.Statement statement = ledger.statement();
            for (String id : LocalCluster.MEMBERS) {
                assertThat(cluster.ledger(id).statement()).isEqualTo(statement);
            }
            assertThat(node.status().snapshotIndex())
                    .isPositive()
                    .isLessThan(node.status().lastIndex() - 4);
            Files.writeString(
                    baseline.resolve("statement.json"), JsonMapper.shared().writeValueAsString(statement) + "\n");

            Map<String, byte[]> files = copyIdleMembers(cluster, work);
            files.putAll(mergedTables);
            Archives.write(baseline.resolve("members.zip"), files);

            snapshot(node);
            try (OutputStream backup = Files.newOutputStream(baseline.resolve("backup.zip"))) {
                node.backUp(backup);
            }
        }
    }

    /** Copies the directories as a crash would leave them. From level 3, each failed attempt of an effect adds a log entry. */
    private static Map<String, byte[]> copyIdleMembers(LocalCluster cluster, Path work) {
        Map<String, byte[]> files = new TreeMap<>();
        await().atMost(LocalCluster.TIMEOUT).pollInSameThread().until(() -> {
            long applied = LocalCluster.MEMBERS.stream()
                    .mapToLong(id -> cluster.node(id).status().appliedIndex())
                    .min()
                    .orElseThrow();
            files.clear();
            files.putAll(readMembers(work));
            return cluster.node("n1").status().lastIndex() == applied;
        });
        return files;
    }

    /** Archives the directories once no member has written for a second, so that the last seal and the replay records are in them. */
    static Path saveAtRest(Path work, Path archive) {
        AtomicReference<byte[]> previous = new AtomicReference<>();
        await("the files are at rest")
                .atMost(LocalCluster.TIMEOUT)
                .during(Duration.ofSeconds(1))
                .pollInSameThread()
                .ignoreExceptions()
                .until(() -> {
                    byte[] current = Files.readAllBytes(Archives.write(archive, readMembers(work)));
                    return Arrays.equals(current, previous.getAndSet(current));
                });
        return archive;
    }

    /** Leaves out locks, RocksDB's diagnostics and the boot id, which describe the machine. */
    static Map<String, byte[]> readMembers(Path work) throws IOException {
        Map<String, byte[]> files = Archives.read(work, name -> !name.matches(".*/(member\\.lock|LOCK|LOG.*)"));
        files.replaceAll((name, bytes) -> name.endsWith(PROOF_FILE) ? ofAnotherBoot(bytes) : bytes);
        return files;
    }

    /**
     * After a crash, a proof counts only during the boot that it names. With the real id, the machine that has recorded it would
     * therefore test something else than all others. The file has a length, a CRC32C and a payload.
     */
    private static byte[] ofAnotherBoot(byte[] proof) {
        Matcher boot = BOOT_ID.matcher(new String(proof, StandardCharsets.ISO_8859_1));
        if (!boot.find()) {
            return proof;
        }
        ByteBuffer file = ByteBuffer.wrap(proof.clone());
        file.put(boot.start(), new UUID(0, 0).toString().getBytes(StandardCharsets.ISO_8859_1));
        CRC32C checksum = new CRC32C();
        checksum.update(file.array(), 2 * Integer.BYTES, file.getInt(0));
        return file.putInt(Integer.BYTES, (int) checksum.getValue()).array();
    }

    /** Describes a member's shelves, and the stored outcomes of their commands. */
    static List<String> catalog(LocalCluster cluster, String id) {
        Catalog catalog = cluster.context(id).getBean(Catalog.class);
        List<String> content = new ArrayList<>(catalog.content());
        FEATURE_KEYS.forEach(key -> content.add("outcome " + stock(catalog, key).describe()));
        return content;
    }

    private static Catalog.Shelf stock(Catalog catalog, String key) {
        return catalog.stock("shelf-" + key, new Catalog.Shelf(key));
    }

    /** A client's first commands use keys. One that stores no result with a key has used the client's session. */
    private static void useClientSession(LocalCluster cluster) {
        RaftNode node = cluster.node("n1");
        String address = "127.0.0.1:"
                + cluster.context("n1").getBean(GrpcServerLifecycle.class).getPort();
        try (RaftClient client =
                new RaftClient(List.of(address), InsecureChannelCredentials.create(), Duration.ofMinutes(1))) {
            Callable<Long> bytesStoredWithKey = () -> {
                long before = (long) InternalCalls.call(node, "keyBudget", "resultBytes");
                client.call("catalog.visit", "[]");
                node.readIndex(LocalCluster.TIMEOUT).join();
                return (long) InternalCalls.call(node, "keyBudget", "resultBytes") - before;
            };
            await().atMost(LocalCluster.TIMEOUT).until(bytesStoredWithKey, bytes -> bytes > 0);
            await().atMost(LocalCluster.TIMEOUT).until(bytesStoredWithKey, bytes -> bytes == 0);
        }
    }

    /** Describes a member's invoices, dead letters and recurring tasks, and the stored outcomes of their commands. */
    static List<String> invoices(LocalCluster cluster, String id) {
        InvoiceDesk desk = cluster.context(id).getBean(InvoiceDesk.class);
        List<String> content = new ArrayList<>(desk.invoices());
        content.addAll(desk.tasks());
        FEATURE_KEYS.forEach(key -> content.add("outcomes " + key + " " + desk.use(key)));
        return content;
    }

    private static void useFeatures(LocalCluster cluster, int level, String key) {
        Features features = cluster.context("n1").getBean(Features.class);
        features.use(key, Features.FOREVER);
        features.hold(key);
        if (level >= 3) {
            InvoiceDesk desk = cluster.context("n1").getBean(InvoiceDesk.class);
            PendingTimers timers = cluster.context("n1").getBean(PendingTimers.class);
            int used = Math.toIntExact(timers.details("invoices.remind").deadLetters());
            desk.use(key);
            await().atMost(LocalCluster.TIMEOUT).until(() -> desk.isSettled(used + 1));
        }
        if (level >= 4) {
            stock(cluster.context("n1").getBean(Catalog.class), key);
            useClientSession(cluster);
        }
    }

    /** Returns n1's tables file once it has the rows of the first snapshot and no longer changes. */
    private static Map<String, byte[]> awaitMerge(Path work) throws IOException {
        AtomicReference<String> previous = new AtomicReference<>("");
        await().atMost(LocalCluster.TIMEOUT).during(Duration.ofSeconds(1)).until(() -> {
            String content = text(work, TABLES_FILE);
            return content.equals(previous.getAndSet(content)) && content.contains(Journal.textOf(98));
        });
        return Archives.read(work, name -> name.matches(TABLES_FILE));
    }

    /** The matching files of a directory or archive as text, in which rows can be searched for. */
    static String text(Path source, String pattern) throws IOException {
        return Archives.read(source, name -> name.matches(pattern)).values().stream()
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                .collect(Collectors.joining());
    }

    static List<String> awaitAttempts(LocalCluster cluster) {
        return await().atMost(LocalCluster.TIMEOUT)
                .until(
                        () -> LocalCluster.MEMBERS.stream()
                                .flatMap(id -> cluster.context(id).getBean(Courier.class).failedAttempts().stream())
                                .distinct()
                                .sorted()
                                .toList(),
                        attempts -> attempts.size() == FEATURE_KEYS.size());
    }

    static void snapshot(RaftNode node) {
        node.readIndex(LocalCluster.TIMEOUT).join();
        node.snapshot().join();
    }

    private static void post(Ledger ledger, String prefix) {
        ledger.post(prefix + "-credit", new BigDecimal("500.10"), null);
        assertThatThrownBy(() -> ledger.post(prefix + "-failed", BigDecimal.ZERO, null))
                .hasMessage("The amount is zero");
        ledger.post(prefix + "-debit", new BigDecimal("-0.05"), null);
        ledger.post(prefix + "-größe-円-🙂", new BigDecimal("123456789012345678901234567890"), null);
    }
}
