package io.raftify.cli;

import static io.raftify.cli.DataDirectories.append;
import static io.raftify.cli.DataDirectories.run;
import static io.raftify.cli.DataDirectories.succeeds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.FreePorts;
import io.raftify.node.CommittedCommand;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import io.raftify.storage.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for data directories and backups, on state in tables. */
@NullMarked
@Tag("extended")
class StoredTablesTests {

    @Test
    void tablesAreDescribedMigratedRestoredAndVerified(@TempDir Path root) throws IOException {
        Path original = root.resolve("original");
        Path backup = root.resolve("backup.zip");
        try (RaftNode node = start(original, "file");
                OutputStream out = Files.newOutputStream(backup)) {
            append(node, "a");
            node.snapshot().join();
            node.backUp(out);
            append(node, "b");
            succeeds("verify", original);
        }
        Map<Path, String> before = DataDirectories.fingerprint(original);
        assertThat(succeeds("describe", "snapshot", original).out()).containsPattern("table +words");
        succeeds("verify", original);
        succeeds("migrate", original, root.resolve("migrated"), "--to", "lmdb");
        assertThat(DataDirectories.fingerprint(original)).isEqualTo(before);
        try (RaftNode node = start(root.resolve("migrated"), "lmdb")) {
            assertThat(append(node, "c")).isEqualTo("abc");
        }

        succeeds("restore", backup, root.resolve("restored"));
        try (RaftNode node = start(root.resolve("restored"), "file")) {
            node.recover().join();
            assertThat(append(node, "d")).isEqualTo("ad");
        }

        Files.delete(DurableFiles.list(original.resolve("tables")).get(0));
        for (DataDirectories.Run rejected :
                List.of(run("verify", original), run("migrate", original, root.resolve("again"), "--to", "lmdb"))) {
            assertThat(rejected.exitCode()).isNotZero();
            assertThat(rejected.out() + rejected.err()).contains(".lmdb is damaged: it is missing");
        }
    }

    @Test
    void verifyAndRestoreShowProgressApartFromTheirResult(@TempDir Path root) throws IOException {
        Path backup = root.resolve("backup.zip");
        try (RaftNode node = start(root.resolve("n1"), "file");
                OutputStream out = Files.newOutputStream(backup)) {
            append(node, "+");
            node.snapshot().join();
            node.backUp(out);
        }

        assertThat(progressOf("verify", root.resolve("n1").toString())).containsPattern("Verifying .*: 1 MiB so far");
        assertThat(progressOf("restore", backup.toString(), root.resolve("new").toString()))
                .containsSubsequence("Checking ", "Unpacking ", "Verifying ");
    }

    private static String progressOf(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        assertThat(Raftify.commandLine(Duration.ZERO)
                        .setOut(new PrintWriter(out))
                        .setErr(new PrintWriter(err))
                        .execute(arguments))
                .isZero();
        assertThat(out.toString()).doesNotContain("so far");
        return err.toString();
    }

    private static RaftNode start(Path dataDir, String store) {
        RaftNode node = RaftNode.create(
                RaftNodeSettings.builder()
                        .nodeId("n1")
                        .clusterName("raftify")
                        .dataDir(dataDir)
                        .storageType(store)
                        .peer("n1", PeerAddress.parse("127.0.0.1:" + FreePorts.one()))
                        .build(),
                new Words());
        node.start();
        return node;
    }

    /** Adds a word to a table, and returns all of them. A plus sign also stores a mebibyte. */
    private static final class Words implements StateMachine {

        private StateTables tables = StateTables.inMemory();

        @Override
        public void attach(StateTables empty) {
            tables = empty;
        }

        @Override
        public byte[] apply(CommittedCommand command) {
            if (command.bytes()[0] == '+') {
                tables.table("large").put(command.bytes(), new byte[1 << 20]);
            }
            tables.table("words").put(command.bytes(), command.bytes());
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            tables.table("words").scan(null, true, false, 10).forEach(row -> all.writeBytes(row.getValue()));
            return all.toByteArray();
        }

        @Override
        public StateSnapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(StoredSnapshot snapshot) {
            tables = Objects.requireNonNull(snapshot.tables());
        }
    }
}
