package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftify.node.NodeStartException;
import io.raftify.node.RaftNode;
import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A preloaded library lets the sync of a directory fail, as it does on some network file systems. */
@NullMarked
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class BackupShareTests {

    private static final Path COMPILER = Path.of("/usr/bin/cc");

    private static final String LIBRARY = """
            #include <errno.h>
            #include <stdio.h>
            #include <string.h>
            #include <sys/stat.h>
            #include <sys/syscall.h>
            #include <unistd.h>

            int fsync(int descriptor) {
                char link[64], path[4096] = {0};
                struct stat status;
                snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
                if (fstat(descriptor, &status) == 0 && S_ISDIR(status.st_mode)
                        && readlink(link, path, sizeof path - 1) > 0 && strstr(path, "-share")) {
                    errno = strstr(path, "failing-share") ? EIO : EINVAL;
                    return -1;
                }
                return syscall(SYS_fsync, descriptor);
            }
            """;

    @Test
    void onlyBackupsDoWithoutTheSyncOfADirectory(@TempDir Path directory) throws Exception {
        assumeTrue(Files.isExecutable(COMPILER), "needs a C compiler");
        String source = Files.writeString(directory.resolve("sync.c"), LIBRARY).toString();
        String library = directory.resolve("sync.so").toString();
        Processes.run(
                        new ProcessBuilder(COMPILER.toString(), "-shared", "-fPIC", "-o", library, source),
                        Duration.ofMinutes(1))
                .successfully();
        ProcessBuilder jvm = Processes.java(QuickStart.options(), BackupShareTests.class, List.of(directory));
        jvm.environment().put("LD_PRELOAD", library);

        Processes.run(jvm, Duration.ofMinutes(5)).successfully();
    }

    public static void main(String[] arguments) throws IOException {
        Path share = Files.createDirectory(Path.of(arguments[0], "backup-share"));
        Path failing = Files.createDirectory(share.resolveSibling("failing-share"));

        try (WebMember member = WebMember.start(
                share.resolveSibling("n1"),
                List.of(),
                "--raftify.backup.location=" + share.resolve("scheduled").toUri(),
                "--raftify.backup.interval=1s",
                "--management.endpoints.web.exposure.include=*")) {
            member.addName();

            member.succeeds("backup", share.resolve("manual.zip"));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> member.run("backups").out().contains(".zip"));
            assertThat(member.run("backup", failing.resolve("manual.zip")).err())
                    .contains("could not be written");
        }
        try (RaftNode onShare = DataDirectories.journal(share.resolve("data"))) {
            assertThatThrownBy(onShare::start).isInstanceOf(NodeStartException.class);
        }
    }
}
