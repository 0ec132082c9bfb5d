package io.raftify.storage.file;

import static io.raftify.storage.Entries.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftify.node.NodeStartException;
import io.raftify.node.NodeStartException.Reason;
import io.raftify.storage.DataDirectory;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** One member's directory is one member's alone, and whatever keeps it from being used is said. */
class DataDirectoryTest {

    @TempDir
    Path temporary;

    private static FileMemberStore open(Path directory, String cluster, String node) {
        return FileMemberStore.open(directory, cluster, node, 0);
    }

    private static NodeStartException failureToOpen(Path directory, String cluster, String node) {
        return catchThrowableOfType(
                NodeStartException.class, () -> open(directory, cluster, node).close());
    }

    /** Opens the directory named by the first argument, says so, and holds it. */
    static final class Holder {
        public static void main(String[] arguments) throws InterruptedException {
            try (FileMemberStore store = open(Path.of(arguments[0]), arguments[1], arguments[2])) {
                System.out.println("opened " + store.status().type());
                Thread.sleep(60_000);
            } catch (NodeStartException e) {
                System.out.println("refused " + e.reason() + " " + e.getMessage());
            }
        }
    }

    @Test
    void a_directory_and_its_parents_are_created() {
        Path deep = temporary.resolve("a").resolve("b");

        open(deep, "orders", "n1").close();

        assertThat(deep.resolve("log").resolve("0000000000000001.log")).exists();
    }

    @Test
    void it_cannot_be_opened_twice_in_one_process_but_again_after_closing() {
        FileMemberStore store = open(temporary, "orders", "n1");

        NodeStartException failure = failureToOpen(temporary, "orders", "n1");

        assertThat(failure.reason()).isEqualTo(Reason.DIRECTORY_IN_USE);
        assertThat(failure)
                .hasMessageContaining(temporary.toString())
                .hasMessageContaining("this process itself")
                .hasMessageContaining("raftify.data-dir");
        store.close();
        open(temporary, "orders", "n1").close();
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void it_cannot_be_opened_through_a_link_while_it_is_open() throws IOException {
        Path real = Files.createDirectory(temporary.resolve("real"));
        Path link = Files.createSymbolicLink(temporary.resolve("link"), real);
        try (FileMemberStore store = open(real, "orders", "n1")) {
            assertThat(store.failure()).isNull();
            assertThat(failureToOpen(link, "orders", "n1").reason()).isEqualTo(Reason.DIRECTORY_IN_USE);
        }
        open(link, "orders", "n1").close();
    }

    @Tag("slow")
    @Test
    void another_process_is_refused_and_told_who_has_it() throws Exception {
        try (FileMemberStore store = open(temporary, "orders", "n1");
                ChildProcess other = Processes.fork(Holder.class, List.of(), temporary, "orders", "n1")) {
            assertThat(store.failure()).isNull();
            assertThat(other.lineStartingWith("refused"))
                    .contains("DIRECTORY_IN_USE")
                    .contains(temporary.toString())
                    .contains("pid " + ProcessHandle.current().pid() + ",")
                    .contains("member 'n1' of cluster 'orders'");
        }
    }

    @Tag("slow")
    @Test
    void this_process_is_refused_while_another_has_it_and_not_once_that_was_killed() throws Exception {
        try (ChildProcess other = Processes.fork(Holder.class, List.of(), temporary, "orders", "n1")) {
            assertThat(other.lineStartingWith("opened")).isNotNull();

            NodeStartException failure = failureToOpen(temporary, "orders", "n1");
            assertThat(failure.reason()).isEqualTo(Reason.DIRECTORY_IN_USE);
            assertThat(failure).hasMessageContaining("pid " + other.pid() + ",");

            other.kill();
            other.awaitExit();
        }
        assertThat(temporary.resolve("member.lock")).exists();
        open(temporary, "orders", "n1").close();
    }

    @Test
    void another_members_directory_is_refused_naming_both() {
        open(temporary, "orders", "n1").close();

        NodeStartException failure = failureToOpen(temporary, "orders", "n2");

        assertThat(failure.reason()).isEqualTo(Reason.DIRECTORY_OF_ANOTHER_MEMBER);
        assertThat(failure)
                .hasMessageContaining("'n1'")
                .hasMessageContaining("'n2'")
                .hasMessageContaining(temporary.toString())
                .hasMessageContaining("raftify.node-id");
        open(temporary, "orders", "n1").close();
    }

    @Test
    void another_clusters_directory_is_refused_naming_both() {
        open(temporary, "orders", "n1").close();

        NodeStartException failure = failureToOpen(temporary, "invoices", "n1");

        assertThat(failure.reason()).isEqualTo(Reason.DIRECTORY_OF_ANOTHER_MEMBER);
        assertThat(failure).hasMessageContaining("'orders'").hasMessageContaining("'invoices'");
    }

    @Test
    void a_file_in_its_place_is_refused() throws IOException {
        Path file = Files.createFile(temporary.resolve("file"));

        NodeStartException failure = failureToOpen(file, "orders", "n1");

        assertThat(failure.reason()).isEqualTo(Reason.DIRECTORY_UNWRITABLE);
        assertThat(failure).hasMessageContaining(file.toString()).hasMessageContaining("there is a file of that name");
    }

    @Test
    void a_file_in_the_place_of_the_log_is_refused() throws IOException {
        Files.createFile(temporary.resolve("log"));

        NodeStartException failure = failureToOpen(temporary, "orders", "n1");

        assertThat(failure.reason()).isEqualTo(Reason.DIRECTORY_UNWRITABLE);
        assertThat(failure).hasMessageContaining(temporary.resolve("log").toString());
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_directory_that_cannot_be_created_is_refused() {
        NodeStartException failure = failureToOpen(Path.of("/proc/raftify"), "orders", "n1");

        assertThat(failure.reason()).isEqualTo(Reason.DIRECTORY_UNWRITABLE);
        assertThat(failure).hasMessageContaining("/proc/raftify").hasMessageContaining("raftify.data-dir");
    }

    @Test
    void a_lost_log_is_not_taken_for_a_new_member() throws IOException {
        try (FileMemberStore store = open(temporary, "orders", "n1")) {
            store.log().appendEntries(entries(1, 3));
        }
        Files.delete(temporary.resolve("log").resolve("0000000000000001.log"));

        NodeStartException failure = failureToOpen(temporary, "orders", "n1");
        assertThat(failure.reason()).isEqualTo(Reason.CORRUPT);
        assertThat(failure).hasMessageContaining("gone or empty");

        assertThat(failureToOpen(temporary, "orders", "n1").reason())
                .as("trying again does not help")
                .isEqualTo(Reason.CORRUPT);
    }

    @Test
    void an_emptied_file_is_not_taken_for_a_new_member() throws IOException {
        open(temporary, "orders", "n1").close();
        Files.write(temporary.resolve("log").resolve("0000000000000001.log"), new byte[0]);

        assertThat(failureToOpen(temporary, "orders", "n1").reason()).isEqualTo(Reason.CORRUPT);
    }

    @Test
    void the_log_of_another_disk_of_the_same_member_is_refused() throws IOException {
        open(temporary.resolve("now"), "orders", "n1").close();
        open(temporary.resolve("then"), "orders", "n1").close();
        Path data = Path.of("log", "0000000000000001.log");
        Files.delete(temporary.resolve("now").resolve(data));
        Files.copy(
                temporary.resolve("then").resolve(data),
                temporary.resolve("now").resolve(data));

        NodeStartException failure = failureToOpen(temporary.resolve("now"), "orders", "n1");

        assertThat(failure.reason()).isEqualTo(Reason.CORRUPT);
        assertThat(failure).hasMessageContaining("disk id");
    }

    @Test
    void a_process_that_ended_before_it_could_leave_its_mark_leaves_it_later() throws IOException {
        open(temporary, "orders", "n1").close();
        Files.delete(temporary.resolve("member.id"));

        open(temporary, "orders", "n1").close();

        assertThat(temporary.resolve("member.id")).content().contains("node-id=n1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "member.lock",
                "member.id",
                "member.id.new",
                "log",
                "log/0000000000000001.log",
                "snapshots",
                "diverged"
            })
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void a_link_in_it_is_refused_and_not_followed(String name) throws IOException {
        Path elsewhere = Files.writeString(temporary.resolve("elsewhere"), "precious");
        Path directory = temporary.resolve("data");
        Path link = directory.resolve(name);
        Files.createDirectories(link.getParent());
        Files.createSymbolicLink(link, elsewhere);

        assertThat(failureToOpen(directory, "orders", "n1"))
                .hasMessageContaining(link.toString())
                .hasMessageContaining("link");

        assertThat(elsewhere).hasContent("precious");
        Files.delete(link);
        open(directory, "orders", "n1").close();
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void one_that_others_may_read_is_used_with_a_warning_that_says_how_to_close_it() throws IOException {
        Logger logger = (Logger) LoggerFactory.getLogger(DataDirectory.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            open(temporary.resolve("own"), "orders", "n1").close();
            Path group = Files.createDirectory(temporary.resolve("group"));
            Files.setPosixFilePermissions(group, PosixFilePermissions.fromString("rwxrwx---"));
            open(group, "orders", "n1").close();
            assertThat(lines.list).isEmpty();

            Path all = Files.createDirectory(temporary.resolve("all"));
            Files.setPosixFilePermissions(all, PosixFilePermissions.fromString("rwxr-xr-x"));
            open(all, "orders", "n1").close();
            assertThat(lines.list)
                    .singleElement()
                    .satisfies(line -> assertThat(line.getFormattedMessage()).endsWith("chmod o= " + all));
        } finally {
            logger.detachAppender(lines);
        }
    }
}
