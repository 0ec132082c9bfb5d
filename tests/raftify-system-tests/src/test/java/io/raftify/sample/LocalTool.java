package io.raftify.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import io.raftify.member.FreePorts;
import io.raftify.testing.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A program from the PATH that serves JSON on loopback. */
@NullMarked
public final class LocalTool implements AutoCloseable {

    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port = FreePorts.one();
    private final ChildProcess process;

    /** Starts the command, in which {@code {port}} stands for a free port. Its output goes to the build directory. */
    public LocalTool(String name, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(findOrSkip(name)));
        Stream.of(arguments).forEach(each -> command.add(each.replace("{port}", String.valueOf(port))));
        process = new ChildProcess(Path.of("target", name + ".log"), TIMEOUT).start(new ProcessBuilder(command));
    }

    public static String findOrSkip(String name) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> new File(directory, name))
                .filter(File::canExecute)
                .map(File::getPath)
                .findFirst()
                .orElseGet(() -> abort(name + " is not installed"));
    }

    void awaitAnswer(String path) {
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> get(path));
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(), path);
    }

    JsonNode post(String path, Map<String, ?> body) throws IOException, InterruptedException {
        return send(
                HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body))),
                path);
    }

    JsonNode send(HttpRequest.Builder request, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                request.uri(URI.create("http://127.0.0.1:" + port + path))
                        .timeout(TIMEOUT)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    @Override
    public void close() {
        process.killDescendants();
        process.close();
    }
}
