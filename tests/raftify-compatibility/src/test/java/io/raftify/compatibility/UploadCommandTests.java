package io.raftify.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code .ci/upload} against a local mock of the Central Portal. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Runs shell scripts")
class UploadCommandTests {

    private static final String TOKEN = "name:" + "long".repeat(30);

    private record Request(String line, String authorization, String body) {}

    private record Answer(int status, String body) {}

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();
    private HttpServer portal;

    @TempDir
    Path directory;

    @BeforeEach
    void startPortal() throws IOException {
        portal = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        portal.createContext("/", this::answer);
        portal.start();
        Workspace.assumeInstalled("curl");
    }

    @AfterEach
    void stopPortal() {
        portal.stop(0);
    }

    @Test
    void uploadsForManualPublicationAndWaitsForTheValidation() throws Exception {
        answers.add(new Answer(201, "d-1"));
        answers.add(new Answer(200, "{\"deploymentState\":\"VALIDATING\"}"));
        answers.add(new Answer(200, "{\"deploymentState\": \"VALIDATED\"}"));

        assertThat(Workspace.run("upload", upload(TOKEN)))
                .contains("d-1 is valid")
                .doesNotContain(TOKEN);
        assertThat(requests)
                .map(Request::line)
                .containsExactly(
                        "POST /api/v1/publisher/upload?publishingType=USER_MANAGED",
                        "POST /api/v1/publisher/status?id=d-1",
                        "POST /api/v1/publisher/status?id=d-1");
        assertThat(requests)
                .map(Request::authorization)
                .containsOnly("Bearer " + Base64.getEncoder().encodeToString(TOKEN.getBytes(UTF_8)));
        assertThat(requests.get(0).body())
                .contains("name=\"bundle\"; filename=\"my bundle.zip\"", "application/octet-stream", "the content");
    }

    @ParameterizedTest
    @CsvSource({
        "200, '{\"deploymentState\":\"FAILED\",\"errors\":\"Invalid signature\"}', rejected",
        "200, Maintenance, is unknown",
        "503, Busy, is unknown"
    })
    void failsUnlessThePortalValidatesTheBundle(int status, String body, String message) throws Exception {
        answers.add(new Answer(201, "d-1"));
        answers.add(new Answer(status, body));

        assertThat(Workspace.runFailing("upload", upload(TOKEN))).contains("d-1", body, message);
    }

    @Test
    void reportsARejectedToken() throws Exception {
        answers.add(new Answer(401, "Invalid token"));

        assertThat(Workspace.runFailing("upload", upload(TOKEN))).contains("The upload failed: Invalid token");
        assertThat(requests).hasSize(1);
    }

    @Test
    void sendsNothingWithoutAToken() throws Exception {
        assertThat(Workspace.runFailing("upload", upload(""))).contains("Set RAFTIFY_CENTRAL_TOKEN");
        assertThat(requests).isEmpty();
    }

    private ProcessBuilder upload(String token) throws IOException {
        Path bundle = Files.writeString(directory.resolve("my bundle.zip"), "the content");
        String address = "http://127.0.0.1:" + portal.getAddress().getPort();
        ProcessBuilder upload = Workspace.process(
                directory, List.of(Workspace.CHECKOUT.resolve(".ci/upload").toString(), bundle.toString(), address));
        upload.environment().put("RAFTIFY_CENTRAL_TOKEN", token);
        upload.environment().put("no_proxy", "127.0.0.1");
        return upload;
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.add(new Request(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                    exchange.getRequestHeaders().getFirst("Authorization"),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            Answer answer = answers.remove();
            byte[] body = answer.body().getBytes(UTF_8);
            exchange.sendResponseHeaders(answer.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
