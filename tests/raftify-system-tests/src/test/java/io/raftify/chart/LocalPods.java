package io.raftify.chart;

import static io.raftify.chart.Release.CLIENTS;
import static io.raftify.chart.Release.NAME;
import static io.raftify.chart.Release.NAMESPACE;
import static io.raftify.chart.Release.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;

/**
 * Runs a release's pods as processes of the sample, with the rendered environment and volumes. Only the addresses differ: mount paths
 * become directories, host names resolve to loopback, and each pod's ports become free ones.
 */
final class LocalPods implements AutoCloseable {

    private static final Pattern PORT = Pattern.compile("(?:(" + NAME + "-\\d+)\\.[a-z.-]+:|port: )(\\d{4})");
    private static final Path LOGS = Path.of("target", "chart");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, Pod> running = new LinkedHashMap<>();
    private final Map<String, Integer> ports = new HashMap<>();
    private final Certificates certificates;
    private final Path work;
    private Release release = new Release(List.of());

    private record Pod(JsonNode template, Path root, ChildProcess process) {}

    LocalPods(Path work) {
        this.work = work;
        this.certificates = new Certificates(work, Release.NAMESPACE);
    }

    /** Stops surplus and outdated pods, starts missing ones, and waits until all are ready. The client has the Deployment's name. */
    void apply(Release next) throws Exception {
        applyWithoutWaiting(next);
        running.forEach(this::awaitReady);
    }

    void applyWithoutWaiting(Release next) throws Exception {
        release = next;
        Map<String, JsonNode> wanted = new LinkedHashMap<>();
        members().forEach(member -> wanted.put(member, release.memberTemplate()));
        if (!release.all("Deployment").isEmpty()) {
            wanted.put(CLIENTS, release.clientTemplate());
        }
        Map.copyOf(running).forEach((name, pod) -> {
            if (!pod.template().equals(wanted.get(name))) {
                delete(name);
            }
        });
        for (Map.Entry<String, JsonNode> pod : wanted.entrySet()) {
            if (!running.containsKey(pod.getKey())) {
                start(pod.getKey(), pod.getValue());
            }
        }
    }

    void delete(String name) {
        try (ChildProcess process = Objects.requireNonNull(running.remove(name)).process()) {
            process.terminate();
            process.awaitExit();
        }
    }

    void uninstall() {
        List.copyOf(running.keySet()).forEach(this::delete);
    }

    Path claim(String name) {
        return work.resolve("claims").resolve(name);
    }

    void deleteClaim(String name) throws IOException {
        if (!FileSystemUtils.deleteRecursively(claim(name))) {
            throw new AssertionError("There is no claim " + name);
        }
    }

    /** The directory that stands for a mount path of a running pod. */
    Path mount(String pod, String path) {
        return Path.of(Objects.requireNonNull(running.get(pod)).root() + path);
    }

    int port(String pod, int containerPort) {
        return ports.computeIfAbsent(pod + ":" + containerPort, unused -> FreePorts.one());
    }

    HttpResponse<String> send(String pod, int containerPort, String path, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return http.send(
                request.uri(URI.create("http://127.0.0.1:" + port(pod, containerPort) + path))
                        .timeout(Duration.ofSeconds(30))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private List<String> members() {
        return IntStream.range(
                        0, release.get("StatefulSet", NAME).at("/spec/replicas").asInt())
                .mapToObj(ordinal -> NAME + "-" + ordinal)
                .toList();
    }

    private void start(String name, JsonNode template) throws Exception {
        JsonNode container = template.at("/spec/containers/0");
        Path root = Files.createTempDirectory(work, name);
        for (JsonNode mount : container.path("volumeMounts")) {
            fill(Path.of(root + mount.path("mountPath").asString()), mount, name, template, root);
        }
        String classPath = Stream.of(Processes.classPath().split(File.pathSeparator, -1))
                .filter(entry -> !entry.endsWith("test-classes"))
                .collect(Collectors.joining(File.pathSeparator));
        ProcessBuilder java = Processes.quickJava(
                List.of("-Xmx256m", "-Djdk.net.hosts.file=" + hosts(), "-Djava.io.tmpdir=" + root.resolve("tmp")),
                classPath,
                "io.raftify.sample.SampleApplication",
                List.of("--raftify.transport.bind-address=127.0.0.1", "--spring.grpc.server.address=127.0.0.1"));
        for (JsonNode variable : container.path("env")) {
            String value = variable.path("value").asString(name).replace("$(POD_NAME)", name);
            java.environment().put(variable.path("name").asString(), localize(value, name, template, root));
        }
        Path log = Files.createDirectories(LOGS).resolve(name + ".log");
        running.put(name, new Pod(template, root, new ChildProcess(log, TIMEOUT).start(java)));
    }

    private void fill(Path directory, JsonNode mount, String pod, JsonNode template, Path root) throws Exception {
        JsonNode volume = template.at("/spec/volumes")
                .valueStream()
                .filter(each -> each.path("name").equals(mount.path("name")))
                .findFirst()
                .orElseGet(() -> Release.JSON.valueToTree(Map.of(
                        "persistentVolumeClaim",
                        Map.of("claimName", mount.path("name").asString() + "-" + pod))));
        if (volume.has("persistentVolumeClaim")) {
            Path claim = claim(volume.at("/persistentVolumeClaim/claimName").asString());
            Files.createSymbolicLink(directory, Files.createDirectories(claim));
            return;
        }
        Files.createDirectories(directory);
        if (volume.has("csi")) {
            certificates.fromDriver(release, volume.at("/csi/volumeAttributes"), pod, directory);
        } else if (volume.has("secret")) {
            certificates.fromSecret(volume.at("/secret/secretName").asString(), members(), directory);
        } else if (volume.has("downwardAPI")) {
            Files.writeString(
                    directory.resolve(volume.at("/downwardAPI/items/0/path").asString()),
                    localize(Release.settings(template), pod, template, root));
        } else if (volume.has("configMap")) {
            JsonNode files =
                    release.get("ConfigMap", volume.at("/configMap/name").asString());
            for (Map.Entry<String, JsonNode> file : files.path("data").properties()) {
                Files.writeString(
                        directory.resolve(file.getKey()),
                        localize(file.getValue().asString(), pod, template, root));
            }
        }
    }

    private String localize(String text, String pod, JsonNode template, Path root) {
        String mounts = String.join("|", template.findValuesAsString("mountPath"));
        return PORT.matcher(text.replaceAll(
                        "(?<=[ =:\"])(?:" + mounts + ")\\b", Matcher.quoteReplacement(root.toString()) + "$0"))
                .replaceAll(found -> found.group().replaceFirst("\\d{4}$", "")
                        + port(Objects.requireNonNullElse(found.group(1), pod), Integer.parseInt(found.group(2))));
    }

    /** The JVM reads this file at each lookup, so running pods also find new ones. */
    private Path hosts() throws IOException {
        String domain = release.get("StatefulSet", NAME).at("/spec/serviceName").asString() + "." + NAMESPACE + ".svc";
        String lines = members().stream()
                .map(member -> "127.0.0.1 " + member + "." + domain + "\n")
                .collect(Collectors.joining("", "127.0.0.1 localhost\n", ""));
        return Files.move(
                Files.writeString(work.resolve("hosts.next"), lines),
                work.resolve("hosts"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private void awaitReady(String name, Pod pod) {
        JsonNode container = pod.template().at("/spec/containers/0");
        JsonNode probe = container.at("/readinessProbe/httpGet");
        int port = container
                .path("ports")
                .valueStream()
                .filter(each -> each.path("name").equals(probe.path("port")))
                .findFirst()
                .orElseThrow()
                .path("containerPort")
                .asInt();
        await(name + " is ready; its log is in " + LOGS)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .failFast(
                        name + " has exited; its log is in " + LOGS,
                        () -> !pod.process().isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> send(name, port, probe.path("path").asString(), HttpRequest.newBuilder())
                                .statusCode()
                        == 200);
    }

    @Override
    public void close() {
        running.values().forEach(pod -> pod.process().kill());
        running.values().forEach(pod -> pod.process().awaitExit());
    }
}
