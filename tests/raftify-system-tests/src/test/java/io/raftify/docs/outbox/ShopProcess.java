package io.raftify.docs.outbox;

import io.raftify.docs.outbox.ShopApplication.State;
import io.raftify.docs.outbox.ShopApplication.Status;
import io.raftify.member.FreePorts;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.util.FileSystemUtils;
import org.springframework.web.client.RestClient;

/** One member, as a process that runs an application of the manual, such as {@link ShopApplication}. */
public final class ShopProcess {

    private final String id;
    private final Class<?> application;
    private final Path data;
    private final List<String> arguments;
    private final RestClient http;
    private final ChildProcess process;

    ShopProcess(String id, Path data, Path log, List<String> settings) {
        this(ShopApplication.class, id, data, log, settings);
    }

    public ShopProcess(Class<?> application, String id, Path data, Path log, List<String> settings) {
        this.id = id;
        this.data = data;
        int port = FreePorts.one();
        this.application = application;
        arguments = new ArrayList<>(List.of(
                "--spring.config.name=none", // The sample's application.yml is on the class path.
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--management.endpoints.web.exposure.include=health,raft,raftbackup,rafttimers",
                "--management.endpoint.raft.access=unrestricted",
                "--management.endpoint.rafttimers.access=unrestricted",
                "--management.endpoint.raftbackup.access=read-only",
                "--raftify.node-id=" + id,
                "--raftify.data-dir=" + data,
                "--raftify.snapshot.entries=500",
                "--raftify.effects.drain-timeout=3s"));
        arguments.addAll(settings);
        process = new ChildProcess(log, Duration.ofMinutes(2));
        SimpleClientHttpRequestFactory requests = new SimpleClientHttpRequestFactory();
        requests.setConnectTimeout(Duration.ofSeconds(5));
        requests.setReadTimeout(Duration.ofSeconds(30));
        http = RestClient.builder()
                .baseUrl("http://127.0.0.1:" + port)
                .requestFactory(requests)
                .build();
    }

    String id() {
        return id;
    }

    public ChildProcess process() {
        return process;
    }

    public void start() {
        startWith();
    }

    /** The settings apply only to this start. */
    public void startWith(String... settings) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of(settings));
        process.start(Processes.quickJava(List.of("-Xmx256m"), Processes.classPath(), application.getName(), all));
    }

    public boolean isRunning() {
        return process.isAlive() && !process.isPaused();
    }

    public void post(String path) {
        http.post().uri(path).retrieve().toBodilessEntity();
    }

    public <T> T post(String path, Map<String, ?> body, Class<T> type) {
        return Objects.requireNonNull(
                http.post().uri(path).body(body).retrieve().body(type));
    }

    Status status() {
        return get("/status", Status.class);
    }

    State state() {
        return get("/state", State.class);
    }

    public byte[] backup() {
        return get("/actuator/raftbackup", byte[].class);
    }

    /** Replaces the data directory. The process must have ended. */
    public void restore(byte[] backup) throws IOException {
        FileSystemUtils.deleteRecursively(data);
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(backup))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory()) {
                    Path file = data.resolve(entry.getName());
                    Files.createDirectories(file.getParent());
                    Files.copy(zip, file);
                }
            }
        }
    }

    public void recover() {
        http.post()
                .uri("/actuator/raft/recover")
                .body(Map.of("nodeId", id))
                .retrieve()
                .toBodilessEntity();
    }

    /** Ends the pause after a restore. With {@code force}, the receivers of journals are not asked. */
    public void resumeCluster(boolean force) {
        http.post()
                .uri("/actuator/raft/resume")
                .body(Map.of("confirm", force))
                .retrieve()
                .toBodilessEntity();
    }

    public <T> T get(String path, Class<T> type) {
        return Objects.requireNonNull(http.get().uri(path).retrieve().body(type));
    }
}
