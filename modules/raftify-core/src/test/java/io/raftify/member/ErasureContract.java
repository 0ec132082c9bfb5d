package io.raftify.member;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.node.CallKey;
import io.raftify.node.ClusterChange;
import io.raftify.node.CommittedCommand;
import io.raftify.node.CompactionFailedException;
import io.raftify.node.CompactionReport;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.RaftNode;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import io.raftify.storage.MemberStore;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches the bytes of every member's data directory for removed data. Each log store has a subclass. */
@NullMarked
public abstract class ErasureContract {

    private static final Duration DEADLINE = Duration.ofMinutes(1);

    /** Part of every key and value that is removed. */
    private static final String REMOVED = "Zq7-removed";

    private static final String KEPT = "Xw3-kept";
    private static final int VALUES = 10_000;
    private static final int BATCH = 500;

    private final Map<String, Customers> states = new ConcurrentHashMap<>();

    @TempDir
    protected Path root;

    protected abstract String storageType();

    @Test
    @Tag("extended")
    protected void noMemberKeepsRemovedKeysOrValues() throws Exception {
        try (TestCluster cluster = cluster(3).startAll()) {
            awaitTables(cluster);
            String learner = cluster.follower().name;
            cluster.leader()
                    .node
                    .change(ClusterChange.demote(learner), DEADLINE)
                    .get();
            RaftNode node = cluster.leader().node;
            run(node, "heap " + REMOVED + "\nput dropped " + REMOVED + " " + REMOVED);
            for (int from = 0; from < VALUES; from += BATCH) {
                run(node, batch(from, "put orders %1$d" + REMOVED + " " + REMOVED + "\nput orders %1$d " + KEPT));
            }
            snapshotAll(cluster);
            run(node, "heap " + KEPT + "\ndrop dropped");
            for (int from = 0; from < VALUES; from += BATCH) {
                // The session keeps the result, which is the removed value.
                assertThat(run(node, batch(from, "remove orders %d" + REMOVED))).isEqualTo(REMOVED);
            }
            snapshotAll(cluster);
            Path stateCopy = Files.createDirectories(root.resolve("n1/replay")).resolve("state.v1");
            Files.writeString(stateCopy, REMOVED);
            for (String member : cluster.names()) {
                assertThat(filesWith(REMOVED, member)).as(member).isNotEmpty();
            }

            CompletableFuture<CompactionReport> compaction =
                    cluster.member(learner).node.compact(DEADLINE);
            int added = 0;
            while (!compaction.isDone()) {
                run(node, "put orders during" + added++ + " " + KEPT);
            }

            assertThat(compaction.get().members())
                    .extracting(CompactionReport.DirectorySize::nodeId)
                    .containsExactly("n1", "n2", "n3");
            for (String member : cluster.names()) {
                assertThat(filesWith(REMOVED, member)).as(member).isEmpty();
                assertThat(filesWith(KEPT, member)).as(member).isNotEmpty();
            }
            cluster.names().forEach(cluster::stop);
            cluster.startAll();
            int rows = VALUES + added;
            await().atMost(DEADLINE).until(() -> states.values().stream().allMatch(state -> state.rows() == rows));
        }
    }

    @Test
    @Tag("slow")
    protected void anUnreachableMemberIsNamedAndErasedOnceItReturns() throws Exception {
        try (TestCluster cluster = cluster(3).startAll()) {
            awaitTables(cluster);
            RaftNode node = cluster.leader().node;
            for (int from = 0; from < VALUES; from += BATCH) {
                run(node, batch(from, "put orders %d " + KEPT.repeat(30)));
            }
            run(node, "put orders 1 " + REMOVED);
            // With the log much shorter than the tables, it is retained for the member that stops.
            snapshotAll(cluster);
            node.compact(DEADLINE).get();
            String absent = cluster.follower().name;
            cluster.stop(absent);
            run(node, "put orders 2 " + REMOVED + "\nremove orders 1\nremove orders 2");

            assertThatThrownBy(() -> node.compact(DEADLINE).get())
                    .cause()
                    .hasMessageContaining(absent + ": it is unreachable")
                    .isInstanceOfSatisfying(
                            CompactionFailedException.class,
                            failed -> assertThat(failed.failures()).containsOnlyKeys(absent));
            for (String member : cluster.names()) {
                assertThat(filesWith(REMOVED, member).isEmpty()).as(member).isEqualTo(!member.equals(absent));
            }

            cluster.start(absent);
            node.compact(DEADLINE).get();
            assertThat(filesWith(REMOVED, absent)).isEmpty();
            assertThat(Objects.requireNonNull(states.get(absent)).rows()).isEqualTo(VALUES - 2);
        }
    }

    @Test
    protected void reportsWhatItDoesNotErase() throws Exception {
        try (TestCluster cluster = cluster(1).startAll()) {
            RaftNode node = cluster.leader().node;
            run(node, "put orders 1 " + REMOVED);
            run(node, "remove orders 1");
            node.propose("heap a".getBytes(ISO_8859_1), new CallKey(new byte[] {1}, 1, new byte[] {2}), DEADLINE)
                    .get();
            Path evidence = Files.createDirectories(root.resolve("n1/repair/1")).resolve("log");
            Files.writeString(evidence, REMOVED);

            assertThatThrownBy(() -> node.compact(DEADLINE).get())
                    .hasCauseInstanceOf(CompactionFailedException.class)
                    .hasMessageContaining("holds files from before a repair");
            assertThat(filesWith(REMOVED, "n1")).containsExactly(evidence);

            Files.delete(evidence);
            long index = node.readIndex(DEADLINE).get();
            assertThatThrownBy(() -> node.compact(index, Duration.ofNanos(1)).get())
                    .hasCauseInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("index " + index);
            assertThat(node.compact(index, DEADLINE).get().retained())
                    .anyMatch(line -> line.startsWith("Idempotency keys (1)"));
            assertThatThrownBy(() -> node.compact(index + 1_000, DEADLINE).get())
                    .hasMessageContaining("is not committed");
        }
    }

    @Test
    @Tag("extended")
    protected void failsIfTheStoreCannotErase() throws Exception {
        try (TestCluster cluster =
                cluster(1).withStores(ErasureContract::withoutPurge).startAll()) {
            assertThatThrownBy(() -> cluster.leader().node.compact(DEADLINE).get())
                    .hasCauseInstanceOf(CompactionFailedException.class)
                    .hasMessageContaining("n1: its log store '" + storageType() + "' cannot erase");
        }
    }

    private static MemberStore withoutPurge(MemberStore store) {
        return (MemberStore) Proxy.newProxyInstance(
                MemberStore.class.getClassLoader(),
                new Class<?>[] {MemberStore.class},
                (proxy, method, arguments) -> method.getName().equals("beginPurge")
                        ? InvocationHandler.invokeDefault(proxy, method)
                        : method.invoke(store, arguments));
    }

    protected final TestCluster cluster(int size) {
        return TestCluster.of(
                        size,
                        root,
                        settings -> settings.storageType(storageType())
                                .electionTimeout(
                                        size == 1
                                                ? TestCluster.ELECTION_TIMEOUT
                                                : TestCluster.PATIENT_ELECTION_TIMEOUT))
                .withStateMachines(member -> states.compute(member.name, (name, old) -> new Customers()));
    }

    protected static void awaitTables(TestCluster cluster) {
        await().atMost(DEADLINE).until(() -> {
            run(cluster.leader().node, "heap none");
            return cluster.leader().node.formatLevel() > 1;
        });
    }

    private static void snapshotAll(TestCluster cluster) throws Exception {
        for (TestCluster.Member member : cluster.running()) {
            member.node.readIndex(DEADLINE).get();
            member.node.snapshot().get();
        }
    }

    protected static String batch(int from, String format) {
        return IntStream.range(from, from + BATCH).mapToObj(format::formatted).collect(Collectors.joining("\n"));
    }

    protected static String run(RaftNode node, String command) throws Exception {
        return new String(node.propose(command.getBytes(ISO_8859_1), DEADLINE).get(), ISO_8859_1);
    }

    private List<Path> filesWith(String text, String member) throws IOException {
        List<Path> found = new ArrayList<>();
        search(root.resolve(member).toFile(), text, found);
        return found;
    }

    private static void search(File file, String text, List<Path> found) throws IOException {
        File[] entries = file.listFiles();
        if (entries != null) {
            for (File entry : entries) {
                search(entry, text, found);
            }
        } else if (!file.getName().matches("(?i).*lock")) { // Reading a lock file would release the lock.
            try {
                if (Files.readString(file.toPath(), ISO_8859_1).contains(text)) {
                    found.add(file.toPath());
                }
            } catch (NoSuchFileException deleted) {
                // By the running member.
            }
        }
    }

    /** Tables and one value in the heap. A command has one change per line, and returns the last value that it removed. */
    private static final class Customers implements StateMachine {

        private StateTables tables = StateTables.inMemory();
        private byte[] heap = {};

        @Override
        public synchronized void attach(StateTables empty) {
            tables = empty;
        }

        @Override
        public synchronized byte[] apply(CommittedCommand command) {
            byte[] removed = {};
            for (String line : new String(command.bytes(), ISO_8859_1).split("\n", -1)) {
                String[] words = line.split(" ", -1);
                switch (words[0]) {
                    case "heap" -> heap = words[1].getBytes(ISO_8859_1);
                    case "drop" -> tables.drop(words[1]);
                    case "put" ->
                        tables.table(words[1]).put(words[2].getBytes(ISO_8859_1), words[3].getBytes(ISO_8859_1));
                    default -> {
                        StateTable table = tables.table(words[1]);
                        removed = Objects.requireNonNull(table.get(words[2].getBytes(ISO_8859_1)));
                        table.remove(words[2].getBytes(ISO_8859_1));
                    }
                }
            }
            return removed;
        }

        synchronized int rows() {
            int rows = 0;
            List<Map.Entry<byte[], byte[]>> page = tables.table("orders").scan(null, true, false, BATCH);
            while (!page.isEmpty()) {
                rows += page.size();
                page = tables.table("orders").scan(page.get(page.size() - 1).getKey(), false, false, BATCH);
            }
            return rows;
        }

        @Override
        public synchronized StateSnapshot snapshot() {
            byte[] fixed = heap;
            return out -> out.write(fixed);
        }

        @Override
        public synchronized void restore(StoredSnapshot snapshot) throws IOException {
            try (InputStream in = snapshot.open()) {
                heap = in.readAllBytes();
            }
            tables = Objects.requireNonNull(snapshot.tables());
        }
    }
}
