package io.raftify.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.member.TestCluster;
import io.raftify.member.TestCluster.Member;
import io.raftify.member.apply.SnapshotFile;
import io.raftify.node.NodeStartException;
import io.raftify.node.RaftNodeSettings;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member that cannot start says why, and leaves its data directory byte for byte as it was. */
@Timeout(120)
public abstract class RejectedStartContract {

    @TempDir
    protected Path root;

    private Path data;
    private TestCluster cluster;
    private Consumer<RaftNodeSettings.Builder> mistake = settings -> {};

    protected abstract String type();

    @BeforeEach
    void writeSnapshotsAndLog() throws Exception {
        data = root.resolve("n1");
        cluster = TestCluster.of(1, root, settings -> mistake.accept(settings.storageType(type())));
        Member member = cluster.start("n1");
        for (String line : List.of("a", "b", "c")) {
            member.write(line);
            member.node.snapshot().get();
            if (line.equals("a")) {
                FileUtils.copyDirectory(
                        data.resolve("snapshots").toFile(),
                        root.resolve("outdated").toFile());
            }
        }
        member.write("d");
        cluster.stop("n1");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Returns every name below a directory, with a digest of each file but LMDB's table of readers. */
    public static Map<Path, String> contentOf(Path directory) throws IOException {
        Map<Path, String> content = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path :
                    paths.filter(each -> !each.endsWith("raft.lmdb-lock")).toList()) {
                content.put(
                        path,
                        Files.isDirectory(path)
                                ? ""
                                : UUID.nameUUIDFromBytes(Files.readAllBytes(path))
                                        .toString());
            }
        }
        return content;
    }

    protected final void assertRejected(Consumer<RaftNodeSettings.Builder> settings, String... message)
            throws IOException {
        Map<Path, String> before = contentOf(data);
        mistake = settings;
        assertThatThrownBy(() -> cluster.start("n1"))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContainingAll(message);
        assertThat(contentOf(data)).isEqualTo(before);
        mistake = none -> {};
    }

    private void assertRejected(String... message) throws IOException {
        assertRejected(none -> {}, message);
    }

    protected final void assertStartsWithoutStorageType() {
        try (TestCluster unconfigured = TestCluster.of(1, root)) {
            Member member = unconfigured.start("n1");
            assertThat(member.read()).containsExactly("a", "b", "c", "d");
            assertThat(member.status().storage().type()).isEqualTo(type());
        }
    }

    @Test
    void wrongSettingsChangeNothing() throws IOException {
        assertThat(data.resolve("member.id")).content().contains("storage=" + type());
        assertRejected(settings -> settings.clusterName("other"), "'other'", "'test'");
        Files.delete(data.resolve("member.lock"));
        assertRejected(settings -> settings.clusterName("other"), "'other'", "'test'");
        try (ServerSocket taken = new ServerSocket(cluster.address("n1").port(), 1, InetAddress.getLoopbackAddress())) {
            assertRejected(String.valueOf(taken.getLocalPort()));
        }
        assertStartsWithoutStorageType();
    }

    @Test
    void unusableSnapshotsChangeNothing() throws IOException {
        Path snapshots = data.resolve("snapshots");
        Path state = SnapshotFile.newest(snapshots).resolve("state");
        Path stray = Files.createDirectory(snapshots.resolve("snapshot_2.bak"));
        assertRejected("snapshot_2.bak", "Move it");
        Files.delete(stray);

        Files.write(state, new byte[1], StandardOpenOption.APPEND);
        assertRejected("damaged");
        FileUtils.copyDirectory(root.resolve("outdated").toFile(), snapshots.toFile());
        assertRejected("damaged");
        FileUtils.deleteDirectory(state.getParent().toFile());
        assertRejected("The log begins with entry");
        FileUtils.deleteDirectory(snapshots.toFile());
        assertRejected("The log begins with entry");
        Files.createFile(data.resolve("restored.txt"));
        assertRejected("backup", "incomplete");
    }

    @Test
    void unusableLogChangesNothing() throws IOException {
        Path log = data.resolve("log");
        for (Path file : FileUtils.listFiles(log.toFile(), null, false).stream()
                .map(File::toPath)
                .toList()) {
            Files.writeString(file, "overwritten\n");
        }
        assertRejected("damaged");
        FileUtils.cleanDirectory(log.toFile());
        assertRejected("gone or empty");
        Files.delete(log);
        assertRejected("gone or empty");
    }

    @Test
    void directoryThatNeedsAMigrationIsNamed() throws IOException {
        Files.createDirectory(data.resolve(StoredType.INCOMPLETE_MIGRATION));
        assertRejected("incomplete migration");

        FileUtils.cleanDirectory(data.toFile());
        Files.write(Files.createDirectory(data.resolve("log")).resolve("data.mdb"), new byte[8192]);
        assertRejected("preview 1", "raftify migrate OLD NEW");
        Files.writeString(data.resolve("member.id"), "node-id=n1\ncluster=test\nincarnation=" + UUID.randomUUID());
        assertRejected("preview 1", "raftify migrate OLD NEW");
    }
}
