package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("slow")
class SmallHeapTests {

    @Test
    void noCommandExhaustsAHeapOf256Megabytes(@TempDir Path directory) throws IOException, InterruptedException {
        Path log = directory.resolve("member.log");
        Process member = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseG1GC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallHeapMember.class.getName(),
                        "--raftify.node-id=n1",
                        "--raftify.cluster.peers.n1=127.0.0.1:" + freePort(),
                        "--raftify.data-dir=" + directory.resolve("data"),
                        "--raftify.proposal.timeout=120s",
                        "--raftify.read.timeout=120s")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean ended = member.waitFor(10, TimeUnit.MINUTES);

            assertThat(ended && member.exitValue() == 0)
                    .withFailMessage("The member failed:%n%s", Files.readString(log))
                    .isTrue();
        } finally {
            member.destroyForcibly().waitFor();
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
