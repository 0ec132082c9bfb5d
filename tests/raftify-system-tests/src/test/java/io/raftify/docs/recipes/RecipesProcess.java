package io.raftify.docs.recipes;

import io.raftify.member.FreePorts;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** One member, as a process that runs {@link RecipesApplication}. */
final class RecipesProcess {

    private final String address = "127.0.0.1:" + FreePorts.one();
    private final ProcessBuilder builder;
    private final ChildProcess process;
    private final RestClient http;

    RecipesProcess(String id, Path data, Path log, List<String> settings) {
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.config.name=none", // The sample's application.yml is on the class path.
                "--spring.grpc.server.enabled=false",
                "--server.address=127.0.0.1",
                "--server.port=" + address.substring(address.indexOf(':') + 1),
                "--raftify.node-id=" + id,
                "--raftify.data-dir=" + data,
                "--raftify.election.timeout=3s",
                "--raftify.proposal.timeout=50s",
                "--raftify.read.timeout=50s"));
        arguments.addAll(settings);
        builder = Processes.quickJava(
                List.of("-Xmx256m"), Processes.classPath(), RecipesApplication.class.getName(), arguments);
        process = new ChildProcess(log, Duration.ofMinutes(2));
        SimpleClientHttpRequestFactory requests = new SimpleClientHttpRequestFactory();
        requests.setConnectTimeout(Duration.ofSeconds(5));
        requests.setReadTimeout(Duration.ofMinutes(1));
        http = RestClient.builder()
                .baseUrl("http://" + address)
                .requestFactory(requests)
                .build();
    }

    String address() {
        return address;
    }

    /** Does nothing if the process runs. */
    void start() {
        if (!process.isAlive()) {
            process.start(builder);
        }
    }

    void kill() {
        process.close();
    }

    <T> T get(String path, Class<T> type) {
        return Objects.requireNonNull(http.get().uri(path).retrieve().body(type));
    }

    boolean post(String path) {
        return Objects.requireNonNull(http.post().uri(path).retrieve().body(Boolean.class));
    }
}
