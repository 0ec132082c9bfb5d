package io.raftify.chaos.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.engine.JRaftNodeProvider;
import io.raftify.member.Ledger;
import io.raftify.member.MemberParts;
import io.raftify.member.consensus.ReplicaTables;
import io.raftify.node.CommittedCommand;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTables;
import io.raftify.node.StorageType;
import io.raftify.node.StoredSnapshot;
import io.raftify.storage.MemberStore;
import io.raftify.transport.MemberTransport.InboundHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A member with a real engine and store. It writes no snapshot when it closes, so a restart reads its log. */
final class SweptMember implements AutoCloseable {

    static final Duration DEADLINE = Duration.ofSeconds(60);

    /** Never bound or dialled. */
    static final Map<String, PeerAddress> ADDRESSES =
            Map.of("n1", new PeerAddress("127.0.0.1", 1), "n2", new PeerAddress("127.0.0.1", 2));

    final Ledger ledger = new Ledger();
    final RaftNode node;
    final Path directory;

    private volatile boolean closing;
    private volatile ReplicaTables replicaTables = ReplicaTables.NONE;
    private volatile @Nullable MemberStore store;
    private final State state;

    SweptMember(String nodeId, String storageType, Path directory, Map<String, InboundHandler> network) {
        this.directory = directory;
        this.state = new State(usesTables(storageType));
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId(nodeId)
                .clusterName("sweep")
                .peers(nodeId.equals("n1") ? Map.of(nodeId, ADDRESSES.get(nodeId)) : ADDRESSES)
                .dataDir(directory)
                .storageType(storageType)
                .maxProposalSize(512 << 10)
                .minFreeSpace(2 << 20) // Makes log files as small as they can be.
                .electionTimeout(Duration.ofSeconds(1))
                .heartbeatInterval(Duration.ofMillis(50))
                .build();
        this.node = new MemberParts(MemberParts::openStore, any -> new DirectTransport(nodeId, network), parts -> {
                    store = parts.store();
                    replicaTables = parts.replica().tables();
                    return JRaftNodeProvider.parts().engines().create(parts);
                })
                .create(settings, state);
    }

    /** Tables work the same with every log store. */
    static boolean usesTables(String storageType) {
        return storageType.equals(StorageType.FILE);
    }

    /** Writes a snapshot, and returns a condition that holds once its new rows are merged. */
    BooleanSupplier snapshot() throws IOException {
        long before = replicaTables.storedBytes();
        result(node.snapshot());
        return () -> !state.usesTables || replicaTables.storedBytes() > before;
    }

    /** The lines in the heap, after comparing the table with them. */
    List<String> lines() throws IOException {
        try {
            return state.lines();
        } catch (UncheckedIOException failed) {
            throw new IOException(failed);
        }
    }

    MemberStore store() {
        return Objects.requireNonNull(store, "after the start");
    }

    boolean failed() {
        return node.status().failure() != null;
    }

    /** Waits for a condition. Throws {@link IOException} if the member fails first. */
    void until(String what, BooleanSupplier condition) throws IOException {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (!condition.getAsBoolean()) {
            if (failed()) {
                throw new IOException(node.status().failure());
            }
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("Timed out waiting for " + what + ": " + node.status());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
    }

    <T> T result(CompletableFuture<T> call) throws IOException {
        until("a call to end", call::isDone);
        try {
            return call.join();
        } catch (CompletionException failed) {
            throw new IOException(failed);
        }
    }

    void write(String line) throws IOException {
        until("a leader", () -> node.status().leaderId() != null);
        result(node.propose(line.getBytes(StandardCharsets.UTF_8), DEADLINE));
    }

    /** Writes a snapshot, and compacts the log up to it. */
    void compact() throws IOException {
        long index = result(node.snapshot());
        result(node.snapshot()); // The engine keeps the entries of the newest snapshot until it is asked again.
        until("compaction", () -> node.status().firstIndex() > index);
    }

    @Override
    public void close() {
        closing = true;
        node.close();
    }

    private final class State implements StateMachine {

        private final boolean usesTables;
        private StateTables tables = StateTables.inMemory();

        State(boolean usesTables) {
            this.usesTables = usesTables;
        }

        @Override
        public synchronized void attach(StateTables empty) {
            tables = empty;
        }

        private List<String> rows() {
            return tables.table("lines").scan(null, true, false, 100).stream()
                    .map(row -> new String(row.getValue(), StandardCharsets.UTF_8))
                    .toList();
        }

        synchronized List<String> lines() {
            List<String> lines = ledger.lines().stream().map(String::strip).toList();
            if (usesTables) {
                assertThat(rows()).as("rows of the table").isEqualTo(lines);
            }
            return lines;
        }

        @Override
        public synchronized byte[] apply(CommittedCommand command) {
            if (usesTables) {
                // The key depends on the table, so a table that is ahead of its snapshot gets a row twice.
                String line = new String(command.bytes(), StandardCharsets.UTF_8).strip();
                tables.table("lines").put(new byte[] {(byte) rows().size()}, line.getBytes(StandardCharsets.UTF_8));
            }
            return ledger.apply(command);
        }

        @Override
        public StateSnapshot snapshot() {
            if (closing) {
                throw new IllegalStateException("The test needs the log");
            }
            return ledger.snapshot();
        }

        @Override
        public synchronized void restore(StoredSnapshot snapshot) throws IOException {
            ledger.restore(snapshot);
            tables = Objects.requireNonNull(snapshot.tables());
        }
    }
}
