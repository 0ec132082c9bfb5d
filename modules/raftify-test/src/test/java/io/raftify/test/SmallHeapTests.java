package io.raftify.test;

import io.raftify.testing.Processes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("slow")
class SmallHeapTests {

    @Test
    void noCommandExhaustsAHeapOf256Megabytes(@TempDir Path directory) throws IOException, InterruptedException {
        ProcessBuilder member = Processes.java(
                List.of("-Xmx256m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError"),
                SmallHeapMember.class,
                List.of(
                        "--raftify.node-id=n1",
                        "--raftify.cluster.peers.n1=127.0.0.1:" + freePort(),
                        "--raftify.data-dir=" + directory.resolve("data"),
                        "--raftify.proposal.timeout=120s",
                        "--raftify.read.timeout=120s"));

        Processes.run(member, Duration.ofMinutes(10)).successfully();
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
