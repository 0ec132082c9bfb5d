package io.raftify.sample.training;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The process of one member in the {@link TrainingRun}. A request is repeated until it succeeds, so it must be idempotent. */
final class TrainingMember {

    /** A build for another processor runs in an emulator, which is many times slower. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final String id;
    private final int port;
    private final Process process;

    TrainingMember(String id, int port, Path jar, List<String> jvmOptions, List<String> properties) throws IOException {
        this.id = id;
        this.port = port;
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-XX:TieredStopAtLevel=1");
        command.addAll(jvmOptions);
        command.addAll(List.of("-jar", jar.toString(), "--raftify.node-id=" + id, "--server.port=" + port));
        command.addAll(properties);
        this.process = new ProcessBuilder(command).inheritIO().start();
    }

    void lead() throws IOException, InterruptedException {
        post("/actuator/raft/transfer", "{\"nodeId\":\"" + id + "\"}");
    }

    void get(String path) throws IOException, InterruptedException {
        request(path, null);
    }

    void post(String path, String json) throws IOException, InterruptedException {
        request(path, json);
    }

    private void request(String path, @Nullable String json) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                send(path, json);
                return;
            } catch (IOException failure) {
                if (!process.isAlive() || System.nanoTime() - deadline > 0) {
                    throw new IOException(
                            "Member " + id + " has not served " + path + ". See its output above.", failure);
                }
            }
            Thread.sleep(PAUSE.toMillis());
        }
    }

    /** Throws unless the status of the response is a success. */
    private void send(String path, @Nullable String json) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout((int) PATIENCE.toMillis());
        connection.setReadTimeout((int) PATIENCE.toMillis());
        connection.setRequestProperty("Accept", "*/*");
        if (json != null) {
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", "application/json");
            try (OutputStream body = connection.getOutputStream()) {
                body.write(json.getBytes(StandardCharsets.UTF_8));
            }
        }
        try (InputStream response = connection.getInputStream()) {
            response.transferTo(OutputStream.nullOutputStream());
        }
    }

    /** Shuts the member down in order, and waits for the end of its process. */
    void stop() throws IOException, InterruptedException {
        process.destroy();
        if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new IOException(
                    "Member " + id + " has not stopped in " + PATIENCE.toMinutes() + " minutes. See its output above.");
        }
    }

    void kill() {
        process.destroyForcibly().onExit().orTimeout(1, TimeUnit.MINUTES).join();
    }
}
