package io.raftify.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.FreePorts;
import io.raftify.node.CommittedCommand;
import io.raftify.node.NodeStartException;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import io.raftify.node.StorageType;
import io.raftify.node.StoredSnapshot;
import io.raftify.storage.DurableFiles;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member that lowers its own limit of address space, as {@code ulimit -v} does, until its next map does not fit. */
@NullMarked
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class AddressSpaceTests {

    private static final long MIB = 1 << 20;
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    @ParameterizedTest
    @CsvSource({"log, open", "log, growth", "tables, open", "tables, growth"})
    @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void failureNamesTheAddressSpaceAndNotTheDisk(String part, String moment, @TempDir Path root) throws Exception {
        try (ChildProcess member =
                Processes.fork(Member.class, List.of("-Xmx512m"), root, FreePorts.one(), part, moment)) {
            assertThat(member.lineStartingWith("failure: "))
                    .contains(root.resolve(part).toString(), "address space", "ulimit -v")
                    .doesNotContain("disk", "data-dir", "Exception");
        }
    }

    static final class Member {

        private final Path root;
        private final int port;
        private final boolean tables;

        private Member(String[] arguments) {
            root = Path.of(arguments[0]);
            port = Integer.parseInt(arguments[1]);
            tables = arguments[2].equals("tables");
        }

        public static void main(String[] arguments) throws Exception {
            Member member = new Member(arguments);
            System.out.println("failure: " + (arguments[3].equals("open") ? member.failToOpen() : member.failToGrow()));
        }

        /** Both files then need a map of at least 128 MiB. */
        private String failToOpen() throws Exception {
            try (RaftNode node = start(64 * MIB)) {
                fill(node, tables ? 64 * MIB : 0);
            }
            leaveAddressSpace(96 * MIB);
            try {
                if (tables) {
                    // A member would first start threads, whose stacks need more than this map.
                    new LmdbBlockFileProvider()
                            .open(DurableFiles.list(root.resolve("tables")).get(0))
                            .close();
                } else {
                    start(128 * MIB).close();
                }
                return "none";
            } catch (IOException | NodeStartException refused) {
                return String.valueOf(refused.getMessage());
            }
        }

        /** Both maps have 64 MiB, and would double. */
        private String failToGrow() throws Exception {
            try (RaftNode node = start(64 * MIB)) {
                fill(node, 36 * MIB);
                leaveAddressSpace(48 * MIB);
                try {
                    fill(node, 65 * MIB);
                } catch (ExecutionException stopped) {
                    TableFixture.until(() -> node.status().failure() != null);
                }
                return String.valueOf(node.status().failure());
            }
        }

        private RaftNode start(long logMapSize) {
            RaftNode node = RaftNode.create(
                    RaftNodeSettings.builder()
                            .nodeId("n1")
                            .peer("n1", new PeerAddress("127.0.0.1", port))
                            .dataDir(root)
                            .storageType(tables ? StorageType.FILE : StorageType.LMDB)
                            .lmdbMapSize(logMapSize)
                            .snapshotBytes(1_024 * MIB)
                            .build(),
                    new Rows());
            node.start();
            return node;
        }

        private void fill(RaftNode node, long bytes) throws Exception {
            while (size(root.resolve(tables ? "tables" : "log")) < bytes) {
                node.propose(new byte[tables ? 1 : 500_000], DEADLINE).get();
                if (tables) {
                    node.snapshot().get();
                }
            }
        }

        private static long size(Path directory) throws IOException {
            return Files.notExists(directory)
                    ? 0
                    : DurableFiles.list(directory).stream()
                            .mapToLong(file -> file.toFile().length())
                            .sum();
        }

        private static void leaveAddressSpace(long bytes) throws Exception {
            long used = Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith("VmSize:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1_024)
                    .sum();
            String pid = String.valueOf(ProcessHandle.current().pid());
            assertThat(new ProcessBuilder("prlimit", "--pid", pid, "--as=" + (used + bytes))
                            .inheritIO()
                            .start()
                            .waitFor())
                    .isZero();
        }
    }

    /** A command of one byte adds 4 MB of rows. */
    private static final class Rows implements StateMachine {

        private StateTables tables = StateTables.inMemory();

        @Override
        public void attach(StateTables empty) {
            tables = empty;
        }

        @Override
        public byte[] apply(CommittedCommand command) {
            if (command.bytes().length == 1) {
                StateTable table = tables.table("rows");
                for (int row = 0; row < 4_000; row++) {
                    table.put(TableFixture.key((int) command.index() * 4_000 + row), new byte[1_000]);
                }
            }
            return new byte[0];
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(StoredSnapshot snapshot) {
            tables = Objects.requireNonNullElse(snapshot.tables(), tables);
        }
    }
}
