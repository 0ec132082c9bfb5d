package io.raftify.chart;

import static io.raftify.chart.Release.JSON;
import static io.raftify.chart.Release.NAME;
import static io.raftify.chart.Release.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.raftify.sample.LocalTool;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** The chart in a new namespace of the cluster that {@code RAFTIFY_KUBECONFIG} names. No other cluster is ever used. */
final class Installation implements AutoCloseable {
    static final String KUBECONFIG = "RAFTIFY_KUBECONFIG";

    private final String namespace = "raftify-" + UUID.randomUUID().toString().substring(0, 8);
    private final Map<String, String> values = new LinkedHashMap<>();

    Installation(Path work) throws Exception {
        kubectl("create", "namespace", namespace);
        kubectl("label", "namespace", namespace, "pod-security.kubernetes.io/enforce=restricted");
        Certificates certificates = new Certificates(work, namespace);
        List<String> members =
                IntStream.range(0, 5).mapToObj(Installation::member).toList();
        for (String purpose : List.of("peer", "server", "client")) {
            String secret = NAME + "-" + purpose + "-tls";
            Path files = Files.createDirectory(work.resolve(secret));
            certificates.fromSecret(secret, members, files);
            kubectl("create", "secret", "generic", secret, "--from-file=" + files);
        }
        // All pods of one node can share such a claim, and test clusters rarely offer ReadWriteMany.
        kubectl("create", "--filename=" + Files.writeString(work.resolve("claim.yaml"), """
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: backups}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                """));
        set("backup.claim", "backups");
        set("backup.location", "/backups");
        set("backup.interval", "10s");
        set("clusterName", "shop");
        set("members.requireSeparateNodes", "false");
        set("grpc.enabled", "true");
        set("grpc.service", "true");
        set("tls", "secret");
        set("members.resources.requests.cpu", "200m");
        set("clients.resources.requests.cpu", "200m");
        set("networkPolicy.httpFrom[0].ipBlock.cidr", "0.0.0.0/0");
    }

    static String member(int number) {
        return NAME + "-" + number;
    }

    void set(String name, String value) {
        values.put(name, value);
    }

    /** Installs or upgrades the release, with options of Helm that last until the next call, and does not wait for its pods. */
    void apply(String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("upgrade", "--install", NAME, Release.CHART.toString()));
        values.forEach((name, value) -> command.add("--set=" + name + "=" + value));
        command.addAll(List.of(options));
        helm(command.toArray(String[]::new));
    }

    /** Waits until exactly this many members exist, and all are ready and have the current template. */
    void awaitMembers(int count) {
        eventually(count + " ready members", () -> {
            JsonNode set = get("statefulset/" + NAME);
            List<JsonNode> pods = get("pods")
                    .path("items")
                    .valueStream()
                    .filter(pod -> pod.at("/metadata/name").asString().matches(NAME + "-\\d+"))
                    .toList();
            return set.at("/status/observedGeneration").equals(set.at("/metadata/generation"))
                    && pods.size() == count
                    && pods.stream()
                            .allMatch(pod -> isReady(pod)
                                    && pod.at("/metadata/labels/controller-revision-hash")
                                            .equals(set.at("/status/updateRevision")));
        });
    }

    static boolean isReady(JsonNode pod) {
        return pod.at("/status/containerStatuses/0/ready").asBoolean(false)
                && !pod.path("metadata").has("deletionTimestamp");
    }

    static void eventually(String what, Callable<Boolean> condition) {
        await(what)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(2))
                .pollDelay(Duration.ZERO)
                .until(condition);
        System.out.println(Instant.now() + " " + what);
    }

    boolean isRoutedTo(int member) throws IOException, InterruptedException {
        return JSON
                .readTree(kubectl(
                        "get", "endpointslices", "--selector=kubernetes.io/service-name=" + NAME, "--output=json"))
                .findParents("targetRef")
                .stream()
                .anyMatch(endpoint -> endpoint.at("/targetRef/name").asString().equals(member(member))
                        && endpoint.at("/conditions/ready").asBoolean());
    }

    /** Whether the member's startup probe has succeeded. */
    boolean isLive(int member) throws IOException, InterruptedException {
        return get("pod/" + member(member))
                .at("/status/containerStatuses/0/started")
                .asBoolean(false);
    }

    int restarts(int member) throws IOException, InterruptedException {
        return get("pod/" + member(member))
                .at("/status/containerStatuses/0/restartCount")
                .asInt(0);
    }

    URI service(String name) throws IOException, InterruptedException {
        return URI.create(
                "http://" + get("service/" + name).at("/spec/clusterIP").asString());
    }

    URI pod(int member) throws IOException, InterruptedException {
        return URI.create(
                "http://" + get("pod/" + member(member)).at("/status/podIP").asString() + ":8080");
    }

    JsonNode get(String object) throws IOException, InterruptedException {
        return JSON.readTree(kubectl("get", object, "--ignore-not-found", "--output=json"));
    }

    String kubectl(String... arguments) throws IOException, InterruptedException {
        return run("kubectl", arguments).successfully();
    }

    String helm(String... arguments) throws IOException, InterruptedException {
        return run("helm", arguments).successfully();
    }

    private Processes.Exited run(String program, String... arguments) throws IOException, InterruptedException {
        String cluster = Path.of(System.getenv(KUBECONFIG)).toRealPath().toString();
        ProcessBuilder command = new ProcessBuilder(
                LocalTool.findOrSkip(program), "--kubeconfig=" + cluster, "--namespace=" + namespace);
        command.command().addAll(List.of(arguments));
        command.environment().keySet().removeIf(name -> name.startsWith("HELM_") || name.startsWith("KUBE"));
        return Processes.run(command, TIMEOUT);
    }

    /** The pods, events and logs, to diagnose a failure. */
    String describe() throws IOException, InterruptedException {
        return run("kubectl", "get", "pods,events").output()
                + run(
                                "kubectl",
                                "logs",
                                "--selector=app.kubernetes.io/instance",
                                "--prefix",
                                "--ignore-errors",
                                "--tail=1000")
                        .output();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        kubectl("delete", "namespace", namespace, "--wait=false");
    }
}
