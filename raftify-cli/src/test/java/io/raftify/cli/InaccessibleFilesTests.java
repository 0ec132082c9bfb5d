package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import io.raftify.replication.StoredMap;
import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file that cannot be opened is not damaged. The checks run in a JVM that cannot override permissions, even as root. */
@NullMarked
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class InaccessibleFilesTests {

    static class Orders {
        @ReplicatedState
        private final StoredMap<Integer, String> orders = StoredMap.create();

        @ReplicatedCommand("orders.add")
        public int add() {
            orders.put(orders.size(), "order");
            return orders.size();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "lmdb", "rocksdb"})
    void messagesNameTheOwnerAndNothingIsRepaired(String store, @TempDir Path directory) throws Exception {
        ProcessBuilder jvm =
                Processes.java(QuickStart.options(), InaccessibleFilesTests.class, List.of(store, directory));
        if (System.getProperty("user.name").equals("root")) {
            jvm.command().addAll(0, List.of("setpriv", "--bounding-set=-all", "--inh-caps=-all"));
        }

        Processes.run(jvm, Duration.ofMinutes(5)).successfully();
    }

    public static void main(String[] arguments) throws IOException {
        String store = "--raftify.storage.type=" + arguments[0];
        Path data = Path.of(arguments[1], "n1");
        Path backup = data.resolveSibling("backup.zip");
        SoftAssertions softly = new SoftAssertions();

        try (WebMember member = WebMember.start(data, List.of(Orders.class), store)) {
            member.context().getBean(Orders.class).add();
            member.succeeds("backup", backup);
            for (Path file : filesMatching(data, "member.id|snapshots/.*/state")) {
                deny(
                        file,
                        () -> assertExplained(softly, file, member.run("repair").toString()));
            }
        }
        deny(backup, () -> {
            assertExplained(
                    softly, backup, DataDirectories.run("verify", backup).toString());
            assertExplained(softly, backup, DataDirectories.run("dump", backup).toString());
            assertExplained(
                    softly,
                    backup,
                    DataDirectories.run("restore", backup, data.resolveSibling("new"))
                            .toString());
        });
        for (Path file :
                filesMatching(data, "|member.id|log|log/(.*\\.log|raft.lmdb|CURRENT)|snapshots.*|tables(/.*lmdb)?")) {
            deny(file, () -> {
                assertExplained(
                        softly, file, DataDirectories.run("verify", data).toString());
                assertExplained(softly, file, DataDirectories.run("dump", data).toString());
                assertExplained(
                        softly,
                        file,
                        DataDirectories.run("migrate", data, data.resolveSibling("new"))
                                .toString());
            });
        }
        for (Path file :
                filesMatching(data, "|member.*|log|log/(raft.lmdb|CURRENT|synced)|snapshots.*|tables(/.*lmdb)?")) {
            deny(file, () -> assertExplained(softly, file, failureOfStart(data, store)));
        }
        Path diverged = Files.createDirectories(data.resolve("diverged"));
        Path note = Files.writeString(diverged.resolve("not-serving.txt"), "its state differs");
        for (Path file : List.of(diverged, note)) {
            deny(file, () -> assertExplained(softly, file, failureOfStart(data, store)));
        }
        Files.delete(note);
        softly.assertAll();

        // A member can start without this file.
        Files.setPosixFilePermissions(Files.write(diverged.resolve("disabled-commands"), new byte[0]), Set.of());

        assertThat(data.resolve("repair")).doesNotExist();
        try (WebMember member = WebMember.start(data, List.of(Orders.class), store)) {
            assertThat(member.context().getBean(Orders.class).add()).isEqualTo(2);
        }
    }

    /** With a peer and automatic repair, a member that takes its files for damaged starts, and waits for the repair. */
    private static String failureOfStart(Path data, String store) {
        try (WebMember member = WebMember.start(
                data,
                List.of(Orders.class),
                store,
                "--spring.main.web-application-type=none",
                "--raftify.repair.automatic=true",
                "--raftify.backup.location=" + data.resolveSibling("backups").toUri(),
                "--raftify.cluster.peers.n2=127.0.0.1:" + FreePorts.one())) {
            return "started as "
                    + member.context().getBean(RaftNode.class).status().role();
        } catch (RuntimeException rejected) {
            return rejected + " " + rejected.getCause();
        }
    }

    private static void assertExplained(SoftAssertions softly, Path file, String message) {
        softly.assertThat(message)
                .as("without access to %s", file)
                .contains(file.toString(), "belongs to " + System.getProperty("user.name"), "chown")
                .doesNotContain("damaged", "empty data directory");
    }

    private static List<Path> filesMatching(Path data, String pattern) throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            return all.filter(file -> data.relativize(file).toString().matches(pattern))
                    .toList();
        }
    }

    private static void deny(Path file, Runnable meanwhile) throws IOException {
        Set<PosixFilePermission> before = Files.getPosixFilePermissions(file);
        Files.setPosixFilePermissions(file, Set.of());
        try {
            meanwhile.run();
        } finally {
            Files.setPosixFilePermissions(file, before);
        }
    }
}
