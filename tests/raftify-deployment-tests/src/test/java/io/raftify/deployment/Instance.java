package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.FreePorts;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import io.raftify.testing.SharedClasses;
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
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A member or client process of the ledger. One thread starts and stops it; any may call it. */
final class Instance {

    record Status(boolean started, boolean ready, @Nullable String leader, long appliedIndex, String reason) {}

    private static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    /** The server keeps idle connections, because a call would fail if its connection were closed at that moment. */
    private static final List<String> OPTIONS = List.of(
            "-Dsun.net.httpserver.nodelay=true",
            "-Dsun.net.httpserver.maxIdleConnections=10000",
            "-Dsun.net.httpserver.idleInterval=3600");

    final String name;
    final ChildProcess process;

    private final int port = FreePorts.one();
    private final List<String> options = new ArrayList<>(OPTIONS);
    private final List<String> properties;
    private final ReadWriteLock rotation = new ReentrantReadWriteLock(true);
    private volatile boolean inRotation;
    private volatile Build build;

    Instance(String name, Build build, List<String> properties, Path work, int heapMegabytes) {
        options.add("-Xmx" + heapMegabytes + "m");
        this.name = name;
        this.build = build;
        this.properties = properties;
        this.process = new ChildProcess(work.resolve(name + ".log"), LedgerCluster.PATIENCE);
    }

    Build build() {
        return build;
    }

    /** @param further properties of this run alone */
    void start(Build next, String... further) {
        build = next;
        List<String> arguments = new ArrayList<>(List.of("--ledger.port=" + port));
        Stream.concat(properties.stream(), Stream.of(further)).forEach(property -> arguments.add("--" + property));
        if (next.has(Edit.SETTING)) {
            arguments.add("--ledger.note-suffix=:SETTING");
        }
        ProcessBuilder builder = Processes.quickJava(
                options,
                libraries() + File.pathSeparator + next.classes(),
                "com.example.ledger.LedgerApplication",
                arguments);
        SharedClasses.start(process, builder);
        inRotation = true;
    }

    /** Leaves out test classes, with their logging settings. */
    private static String libraries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.isEmpty() && !entry.matches(".*(test-classes|-tests\\.jar).*"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Stops new calls and waits for the open ones, as a load balancer does, and then sends SIGTERM. */
    void drainAndTerminate() {
        inRotation = false;
        rotation.writeLock().lock();
        try {
            process.terminate();
        } finally {
            rotation.writeLock().unlock();
        }
    }

    boolean isInRotation() {
        return inRotation;
    }

    void ifInRotation(Runnable call) {
        rotation.readLock().lock();
        try {
            if (inRotation) {
                call.run();
            }
        } finally {
            rotation.readLock().unlock();
        }
    }

    Status status() {
        return statusFrom(ask("status"));
    }

    /** What a readiness probe sees. Unlike {@link #status}, it stays ready through a short election. */
    Status probe() {
        return statusFrom(ask("probe"));
    }

    private static Status statusFrom(Answer answer) {
        if (!answer.returned()) {
            return new Status(false, false, null, 0, answer.text());
        }
        String[] parts = answer.text().split(" ", 5);
        return new Status(
                Boolean.parseBoolean(parts[0]),
                Boolean.parseBoolean(parts[1]),
                parts[2].equals("null") ? null : parts[2],
                Long.parseLong(parts[3]),
                parts[4]);
    }

    /** The result of a request that must succeed. */
    String require(String request) {
        Answer answer = ask(request);
        assertThat(answer.returned()).as("%s on %s: %s", request, name, answer).isTrue();
        return answer.text();
    }

    Answer ask(String request) {
        // The HTTP client would repeat a GET after a broken connection.
        HttpRequest post = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port))
                .timeout(Duration.ofMinutes(1))
                .POST(HttpRequest.BodyPublishers.ofString(request))
                .build();
        try {
            return Answer.parse(
                    HTTP.send(post, HttpResponse.BodyHandlers.ofString()).body());
        } catch (IOException down) {
            return new Answer(Answer.Kind.UNKNOWN, down.toString());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted during " + request + " on " + name, interrupted);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
