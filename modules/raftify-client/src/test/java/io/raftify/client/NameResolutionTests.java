package io.raftify.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.InsecureChannelCredentials;
import io.raftify.client.wire.Invocation;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a client in its own JVM, whose names come from a file. gRPC's own cache would outlast every call. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class NameResolutionTests {

    @ParameterizedTest
    @ValueSource(strings = {"moved", "frozen"})
    void clientFindsTheAddressThatServes(String scenario, @TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        Process client = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                        "-Dsun.net.inetaddr.ttl=0",
                        "-Dnetworkaddress.cache.ttl=3600",
                        "-cp",
                        System.getProperty("java.class.path"),
                        NameResolutionTests.class.getName(),
                        scenario)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(client.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(client.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            client.destroyForcibly();
        }
    }

    public static void main(String[] scenario) throws Exception {
        Path hosts = Path.of(System.getProperty("jdk.net.hosts.file"));
        try (ScriptedMember serving = new ScriptedMember();
                RaftClient client = new RaftClient(
                        List.of("members.test:" + serving.server.getPort()),
                        InsecureChannelCredentials.create(),
                        Duration.ofMinutes(4))) {
            InetSocketAddress other = new InetSocketAddress("127.0.0.2", serving.server.getPort());
            Files.writeString(hosts, "127.0.0.2 members.test\n");
            if (scenario[0].equals("moved")) {
                try (ScriptedMember former = new ScriptedMember(other)) {
                    client.call("a", "[1]");
                    assertThat(former.streamed).hasSize(1);
                }
                Files.writeString(hosts, "127.0.0.1 members.test\n");
                client.call("a", "[2]");
            } else {
                try (ServerSocket frozen = new ServerSocket(other.getPort(), 50, other.getAddress())) {
                    CompletableFuture<String> call = client.callAsync("a", "[2]");
                    try (Socket unused = frozen.accept()) {
                        Files.writeString(hosts, "127.0.0.2 members.test\n127.0.0.1 members.test\n");
                        call.join();
                    }
                }
            }
            assertThat(serving.streamed).extracting(Invocation::getJson).containsExactly("[2]");
        }
    }
}
