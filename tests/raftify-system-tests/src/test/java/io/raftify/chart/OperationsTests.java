package io.raftify.chart;

import static io.raftify.chart.Release.CLIENTS;
import static io.raftify.chart.Release.JSON;
import static io.raftify.chart.Release.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.raftify.testing.Processes;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import tools.jackson.databind.JsonNode;

/** Follows the operations of docs/kubernetes.md with processes that start from the rendered configuration. */
@Tag("slow")
class OperationsTests {

    private static final String FIRST = "box-office-0";

    private final LocalPods pods;
    private final List<String> buyers = new ArrayList<>();

    OperationsTests(@TempDir Path work) {
        this.pods = new LocalPods(work);
    }

    @AfterEach
    void stop() {
        pods.close();
    }

    @Test
    void growsShrinksAndReplacesAVolume() throws Exception {
        pods.apply(Release.render());
        sell(FIRST);

        pods.apply(Release.render("--set=members.replicas=4"));
        assertVoters(4);
        sell("box-office-3");

        pods.apply(Release.render());

        Processes.run(
                        new ProcessBuilder(
                                "../../raftify-cli/raftify",
                                "remove",
                                "box-office-3",
                                "--at=127.0.0.1:" + pods.port(FIRST, 8080)),
                        TIMEOUT)
                .successfully();
        pods.deleteClaim("data-box-office-3");
        assertVoters(3);
        sell(FIRST);

        pods.delete(FIRST);
        pods.deleteClaim("data-" + FIRST);
        pods.apply(Release.render());
        assertVoters(3);

        // The quorum now needs the replaced member.
        pods.delete("box-office-1");
        sell(FIRST);
    }

    @Test
    void restoresAfterTheLossOfAllVolumes() throws Exception {
        String backups = "--set=backup.location=/backups,backup.claim=backups,backup.interval=2s";
        pods.apply(Release.render(backups));
        sell(FIRST);
        long sold = get(FIRST, "/actuator/raft").path("commitIndex").asLong();
        String name = await().atMost(TIMEOUT)
                .until(() -> backupThatCovers(sold), Optional::isPresent)
                .orElseThrow();

        pods.uninstall();
        for (int i = 0; i < 3; i++) {
            pods.deleteClaim("data-box-office-" + i);
        }
        pods.applyWithoutWaiting(Release.render(backups, "--set=backup.restore=" + name));
        assertVoters(3);
        String paused = get(FIRST, "/actuator/raft").at("/warnings/paused").asString();
        String clusterId = paused.replaceFirst(".*raftify\\.backup\\.resume=(\\S+)\\.", "$1");
        pods.delete("box-office-2");
        pods.apply(Release.render(backups, "--set=backup.restore=" + name + ",backup.resume=" + clusterId));
        sell("box-office-2");

        // A restart without the backup's name keeps the later sale.
        pods.delete(FIRST);
        pods.apply(Release.render(backups));
        sell(FIRST);
    }

    @Test
    void clientSellsButItsCertificateDoesNotOpenTheRaftPort() throws Exception {
        pods.apply(Release.render("--set=clients.enabled=true,members.replicas=1,members.founders=1"));
        sell(CLIENTS);

        Path client = pods.mount(CLIENTS, "/etc/raftify/client-tls");
        Path peer = pods.mount(FIRST, "/etc/raftify/peer-tls");
        handshake(7400, peer, peer);
        assertThatIOException().isThrownBy(() -> handshake(7400, client, peer));
        handshake(9101, client, client);
        assertThatIOException().isThrownBy(() -> handshake(9101, peer, client));
    }

    @Test
    void newClusterWithAJoiningPodAndAClientRunsFromSecrets() throws Exception {
        pods.apply(Release.render("--set=tls=secret,clients.enabled=true,members.founders=2"));

        assertVoters(3);
        sell(CLIENTS);
    }

    @Test
    void runsInPlaintextWithAManagementPort() throws Exception {
        pods.apply(Release.render(
                "--set=tls=none,clients.enabled=true,members.replicas=1,members.founders=1",
                "--set=http.managementPort=8081,config.management.server.address=127.0.0.1"));

        sell(CLIENTS);
        assertThat(pods.send(FIRST, 8080, "/actuator/raft", HttpRequest.newBuilder())
                        .statusCode())
                .isEqualTo(404);
    }

    /** Sells the next seat, and checks that the pod also has all earlier sales. */
    private void sell(String pod) {
        String buyer = "buyer-" + (buyers.size() + 1);
        buyers.add(buyer);
        HttpRequest.Builder order = HttpRequest.newBuilder()
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"orderId\": \"%1$s\", \"buyer\": \"%1$s\"}".formatted(buyer)));
        eventually(() -> {
            HttpResponse<String> sale = pods.send(pod, 8080, "/shows/1/seats/" + buyers.size(), order);
            assertThat(sale.statusCode()).as(sale.body()).isEqualTo(201);
            assertThat(get(pod, "/shows/1").findValuesAsString("buyer")).isEqualTo(buyers);
        });
    }

    private void assertVoters(int count) {
        eventually(() -> assertThat(get(FIRST, "/actuator/raft").path("peers"))
                .hasSize(count - 1)
                .allMatch(peer -> peer.path("voter").asBoolean()));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(assertion);
    }

    private JsonNode get(String pod, String path) throws IOException, InterruptedException {
        return JSON.readTree(
                pods.send(pod, 8080, path, HttpRequest.newBuilder()).body());
    }

    private Optional<String> backupThatCovers(long index) throws IOException {
        Path location = pods.claim("backups");
        try (Stream<Path> files = Files.walk(location)) {
            return files.map(file -> location.relativize(file).toString())
                    .filter(name -> name.matches(".*Z-\\d+\\.zip")
                            && Long.parseLong(name.replaceAll(".*-|\\.zip", "")) >= index)
                    .findFirst();
        }
    }

    /** Uses TLS 1.2, in which the handshake itself fails for a rejected certificate. */
    private void handshake(int port, Path own, Path trusted) throws IOException {
        SslBundle bundle = SslBundle.of(new PemSslStoreBundle(
                PemSslStoreDetails.forCertificate(Files.readString(own.resolve("tls.crt")))
                        .withPrivateKey(Files.readString(own.resolve("tls.key"))),
                PemSslStoreDetails.forCertificate(Files.readString(trusted.resolve("ca.crt")))));
        try (SSLSocket socket = (SSLSocket)
                bundle.createSslContext().getSocketFactory().createSocket("127.0.0.1", pods.port(FIRST, port))) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            socket.startHandshake();
        }
    }
}
