package io.raftify.docs.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.docs.outbox.ShopApplication.State;
import io.raftify.docs.outbox.ShopApplication.Status;
import io.raftify.member.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** One member, as a process that runs {@link ShopApplication}. */
final class ShopProcess {

    private final String id;
    private final Path data;
    private final ProcessBuilder builder;
    private final RestClient http;
    private volatile @Nullable Process process;
    private volatile boolean paused;

    ShopProcess(String id, Path data, Path log, List<String> settings) {
        this.id = id;
        this.data = data;
        int port = FreePorts.one();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                ShopApplication.class.getName(),
                "--spring.config.name=none", // The sample's application.yml is on the class path.
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--management.endpoints.web.exposure.include=raft,raftbackup",
                "--management.endpoint.raft.access=unrestricted",
                "--management.endpoint.raftbackup.access=read-only",
                "--raftify.node-id=" + id,
                "--raftify.data-dir=" + data,
                "--raftify.snapshot.entries=500",
                "--raftify.effects.drain-timeout=3s"));
        command.addAll(settings);
        builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        SimpleClientHttpRequestFactory requests = new SimpleClientHttpRequestFactory();
        requests.setConnectTimeout(Duration.ofSeconds(5));
        requests.setReadTimeout(Duration.ofSeconds(30));
        http = RestClient.builder()
                .baseUrl("http://127.0.0.1:" + port)
                .requestFactory(requests)
                .build();
    }

    Path data() {
        return data;
    }

    void start() throws IOException {
        process = builder.start();
    }

    boolean isRunning() {
        Process current = process;
        return current != null && current.isAlive() && !paused;
    }

    /** Sends SIGKILL, without waiting. */
    void kill() {
        Process current = process;
        if (current != null) {
            current.destroyForcibly();
        }
    }

    /** Sends SIGTERM, without waiting. */
    void stop() {
        Objects.requireNonNull(process).destroy();
    }

    void awaitExit() throws InterruptedException {
        Process current = process;
        assertThat(current == null || current.waitFor(2, TimeUnit.MINUTES))
                .as("%s exits", id)
                .isTrue();
    }

    void pause() throws IOException, InterruptedException {
        paused = true;
        signal("STOP");
    }

    void resume() throws IOException, InterruptedException {
        signal("CONT");
        paused = false;
    }

    private void signal(String name) throws IOException, InterruptedException {
        Programs.run(List.of(
                "sh",
                "-c",
                "kill -" + name + " " + Objects.requireNonNull(process).pid()));
    }

    void post(String path) {
        http.post().uri(path).retrieve().toBodilessEntity();
    }

    Status status() {
        return get("/status", Status.class);
    }

    State state() {
        return get("/state", State.class);
    }

    byte[] backup() {
        return get("/actuator/raftbackup", byte[].class);
    }

    void recover() {
        http.post()
                .uri("/actuator/raft/recover")
                .body(Map.of("nodeId", id))
                .retrieve()
                .toBodilessEntity();
    }

    private <T> T get(String path, Class<T> type) {
        return Objects.requireNonNull(http.get().uri(path).retrieve().body(type));
    }
}
