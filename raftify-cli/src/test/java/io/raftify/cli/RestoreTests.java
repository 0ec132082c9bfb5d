package io.raftify.cli;

import static io.raftify.cli.DataDirectories.append;
import static io.raftify.cli.DataDirectories.run;
import static io.raftify.cli.DataDirectories.succeeds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.cli.DataDirectories.Run;
import io.raftify.leadership.Leadership;
import io.raftify.member.FreePorts;
import io.raftify.member.consensus.TermLimit;
import io.raftify.node.NodeStartException;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.Role;
import io.raftify.storage.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restoring a backup, with the command line and by hand. */
@Tag("extended")
class RestoreTests {

    static final Path RELEASED = Path.of("../tests/raftify-compatibility/releases/8d85181/file/backup.zip");

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Map<String, Integer> ports = new HashMap<>();

    @TempDir
    Path directory;

    private RaftNode start(String dataDir, String nodeId, String... others) {
        RaftNodeSettings.Builder settings =
                RaftNodeSettings.builder().nodeId(nodeId).clusterName("raftify").dataDir(directory.resolve(dataDir));
        Stream.concat(Stream.of(nodeId), Stream.of(others))
                .forEach(peer -> settings.peer(
                        peer,
                        PeerAddress.parse("127.0.0.1:" + ports.computeIfAbsent(peer, unused -> FreePorts.one()))));
        RaftNode node = RaftNode.create(settings.build(), new Journal());
        node.start();
        return node;
    }

    private Path backUp(RaftNode node) throws IOException {
        append(node, "saved");
        node.snapshot().join();
        Path file = directory.resolve("backup.zip");
        try (OutputStream out = Files.newOutputStream(file)) {
            node.backUp(out);
        }
        return file;
    }

    private Path unzip(Path backup, String dataDir) throws IOException {
        Path target = directory.resolve(dataDir);
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(backup))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = target.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return target;
    }

    private static long token(RaftNode node) {
        return await().atMost(TIMEOUT)
                .until(new Leadership(node)::token, OptionalLong::isPresent)
                .orElseThrow();
    }

    private void assertStartRejected(String dataDir, String message) {
        assertThatThrownBy(() -> start(dataDir, "n1").close())
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining(message);
    }

    @Test
    void fencingTokenGrowsWithEveryRestoreOfOneBackup() throws IOException {
        List<Long> tokens = new ArrayList<>();
        Path backup;
        try (RaftNode node = start("old", "n1")) {
            backup = backUp(node);
        }
        try (RaftNode node = start("old", "n1")) {
            tokens.add(token(node));
        }
        // Started before the other restore, and recovered after it.
        unzip(backup, "second");
        start("second", "other").close();
        unzip(backup, "first");
        try (RaftNode node = start("first", "n1")) {
            tokens.add(token(node)); // A sole voter leads at once.
        }
        try (RaftNode node = start("first", "n1")) {
            node.recover().join();
            tokens.add(token(node));
        }
        try (RaftNode node = start("second", "other")) {
            node.recover().join();
            tokens.add(token(node));
            assertThat(append(node, "new")).contains("saved");
        }

        assertThat(tokens).isSorted().doesNotHaveDuplicates().allMatch(token -> TermLimit.refusal(token) == null);
    }

    @Test
    void releasedBackupIsRestoredOnlyIntoAnEmptyDirectory() throws IOException {
        Path volume = directory.resolve("volume");
        Files.createDirectories(volume.resolve("lost+found"));

        succeeds("verify", RELEASED);
        succeeds("restore", RELEASED, volume);
        succeeds("verify", volume);

        Map<Path, String> restored = DataDirectories.fingerprint(volume);
        assertThat(run("restore", RELEASED, volume).err()).contains("is not empty");
        assertThat(DataDirectories.fingerprint(volume)).isEqualTo(restored);
    }

    @Test
    void damagedArchiveIsRestoredWholeOrNotAtAll() throws IOException {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        byte[] whole = Files.readAllBytes(RELEASED);
        String state = "snapshots/snapshot_14/state";
        Path expected = unzip(RELEASED, "expected").resolve(state);
        for (int round = 0; round < 60; round++) {
            byte[] bytes = Arrays.copyOf(whole, round % 4 == 0 ? 1 + random.nextInt(whole.length) : whole.length);
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            Path target = directory.resolve("target" + round);

            Run run = run("restore", Files.write(directory.resolve(round + ".zip"), bytes), target);

            if (run.exitCode() == 0) {
                assertThat(target.resolve(state)).hasSameBinaryContentAs(expected);
            } else {
                assertThat(run.err()).contains("is not a complete raftify backup");
                assertThat(target).doesNotExist();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"state", "raftify_seal", "__raft_snapshot_meta"})
    void archiveWithAReplacedOrMissingFileIsRejected(String name) throws IOException {
        for (boolean missing : List.of(false, true)) {
            Path backup = Files.copy(RELEASED, directory.resolve(missing + ".zip"));
            try (FileSystem zip = FileSystems.newFileSystem(backup)) {
                Path file = Files.writeString(zip.getPath("snapshots/snapshot_14", name), "other");
                if (missing) {
                    Files.delete(file);
                }
            }

            assertThat(run("verify", backup).exitCode()).isEqualTo(Failure.REFUSED);
            assertThat(run("restore", backup, directory.resolve("target")).exitCode())
                    .isEqualTo(Failure.REFUSED);
            assertThat(directory.resolve("target")).doesNotExist();
            unzip(backup, "manual-" + missing);
            assertStartRejected("manual-" + missing, "raftify restore");
        }
    }

    @Test
    void entryOutsideTheDirectoryIsRejected() throws IOException {
        Path backup = directory.resolve("backup.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(backup))) {
            zip.putNextEntry(new ZipEntry("restored.txt"));
            zip.putNextEntry(new ZipEntry("../outside"));
        }

        assertThat(run("restore", backup, directory.resolve("target")).err()).contains("../outside");
        assertThat(DurableFiles.list(directory)).containsExactly(backup);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void backupUnpackedOverExistingDataIsRejected(int laterSnapshots) throws IOException {
        Path backup;
        try (RaftNode node = start("n1", "n1")) {
            backup = backUp(node);
            for (int i = 0; i < laterSnapshots; i++) {
                append(node, "later");
                node.snapshot().join();
            }
            append(node, "mistake");
        }
        Path dataDir = unzip(backup, "n1");

        assertStartRejected("n1", "over existing data");
        assertThat(run("verify", dataDir).out()).contains("over existing data");
    }

    @Test
    void misplacedBackupDoesNotStartAnEmptyCluster() throws IOException {
        unzip(RELEASED, "nested/backup");
        Files.copy(RELEASED, Files.createDirectory(directory.resolve("packed")).resolve("backup.zip"));

        assertStartRejected("nested", "raftify restore");
        assertStartRejected("packed", "raftify restore");
    }

    @Test
    void emptyMemberCannotBeRecovered() {
        try (RaftNode node = start("n1", "n1", "n2", "n3")) {
            assertThatThrownBy(() -> node.recover().join()).hasMessageContaining("has no data");
        }
    }

    @Tag("slow")
    @Test
    void backupRestoredOnEveryMemberBeginsOneCluster() throws IOException {
        try (RaftNode n1 = start("old1", "n1", "n2");
                RaftNode n2 = start("old2", "n2", "n1")) {
            append(n2, "first");
            Path backup = backUp(n1);
            unzip(backup, "n1");
            unzip(backup, "n2");
        }
        try (RaftNode n1 = start("n1", "n1", "n2");
                RaftNode n2 = start("n2", "n2", "n1")) {
            n1.recover().join();
            await().atMost(TIMEOUT).until(() -> n2.status().peers().get(0).role() == Role.LEADER);

            assertThatThrownBy(() -> n2.recover().join()).hasMessageContaining("on one member only");
        }
    }
}
