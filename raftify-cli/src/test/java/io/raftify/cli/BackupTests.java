package io.raftify.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.raftify.cli.DataDirectories.Run;
import io.raftify.member.FreePorts;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.OwnerOnly;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.json.JsonMapper;

/** Downloading a backup. */
@Tag("extended")
class BackupTests {

    @TempDir
    Path directory;

    private Run download(int status, long length, byte[] body, boolean stalls) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(status, length);
            exchange.getResponseBody().write(body);
            exchange.getResponseBody().flush();
            if (!stalls) {
                exchange.getResponseBody().close();
            }
        });
        server.start();
        try {
            return DataDirectories.run(
                    "backup",
                    directory.resolve("backup.zip"),
                    "--json",
                    "--timeout=" + (stalls ? 1 : 60),
                    "--at=http://localhost:" + server.getAddress().getPort());
        } finally {
            server.stop(0);
        }
    }

    @Test
    void resultIsPrintedAsJsonOnRequest() throws IOException {
        Run run = download(200, 0, Files.readAllBytes(RestoreTests.RELEASED), false);

        assertThat(JsonMapper.shared().readTree(run.out()).path("file").asString())
                .endsWith("backup.zip");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 500, 5_000})
    void truncatedDownloadLeavesNoFile(long declaredLength) throws IOException {
        byte[] part = Arrays.copyOf(Files.readAllBytes(RestoreTests.RELEASED), 500);

        assertThat(download(200, declaredLength, part, false).exitCode()).isNotZero();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void stalledDownloadEnds() throws IOException {
        assertThat(download(200, 5_000, new byte[10], true).err()).contains("--timeout");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void onlyAMissingEndpointIsBlamedOnExposure() throws IOException {
        byte[] body = "upstream failed".getBytes(UTF_8);

        assertThat(download(502, 0, body, false).err())
                .contains("upstream failed")
                .doesNotContain("exposure");
        assertThat(download(404, 0, body, false).err()).contains("exposure", "raftbackup");
    }

    @Test
    void backupIsPrivateAndNeverOverwritten() throws IOException {
        byte[] whole = Files.readAllBytes(RestoreTests.RELEASED);
        Path file = directory.resolve("backup.zip");

        assertThat(download(200, 0, whole, false).exitCode()).isZero();
        assertThat(download(200, 0, new byte[1], false).exitCode()).isEqualTo(Failure.REFUSED);

        assertThat(file).hasBinaryContent(whole);
        assertThat(OwnerOnly.isOpenToOthers(file)).isFalse();
    }

    private static List<Path> temporaryBackups() throws IOException {
        return DurableFiles.list(Path.of(System.getProperty("java.io.tmpdir"))).stream()
                .filter(file -> file.getFileName().toString().startsWith("raftify-backup-"))
                .toList();
    }

    @Tag("slow")
    @Test
    void webFluxLeavesNoCopy() throws IOException {
        List<Path> before = temporaryBackups();
        try (WebMember member = WebMember.start(
                directory.resolve("n1"), List.of(Netty.class), "--spring.main.web-application-type=reactive")) {
            member.addName();
            member.succeeds("backup", directory.resolve("backup.zip"));
        }

        await().untilAsserted(() -> assertThat(temporaryBackups()).isSubsetOf(before));
    }

    @Tag("slow")
    @Test
    void withoutAQuorumOnlyAStaleBackupIsTaken() {
        Path file = directory.resolve("backup.zip");
        String first = "--raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one();
        try (WebMember n1 = WebMember.start(directory.resolve("n1"), List.of(), first)) {
            try (WebMember n2 = WebMember.start(
                    directory.resolve("n2"),
                    List.of(),
                    first,
                    "--raftify.node-id=n2",
                    "--raftify.cluster.join=true",
                    "--raftify.cluster.peers.n2=127.0.0.1:" + FreePorts.one())) {
                n2.addName();
                n1.succeeds("promote", "n2");
                n1.addName();
            }

            assertThat(n1.run("backup", file).err())
                    .contains("quorum", "--stale")
                    .doesNotContain("exposure");
            assertThat(n1.succeeds("backup", file, "--stale").out()).contains("may lack");
        }
        DataDirectories.succeeds("restore", file, directory.resolve("new"));
        try (WebMember restored = WebMember.start(directory.resolve("new"), List.of())) {
            restored.succeeds("recover", "--keep=n1");
            assertThat(restored.addName()).isEqualTo(3);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Netty {

        @Bean
        NettyReactiveWebServerFactory server() {
            return new NettyReactiveWebServerFactory();
        }
    }
}
