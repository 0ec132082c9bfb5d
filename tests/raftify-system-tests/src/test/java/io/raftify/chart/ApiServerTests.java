package io.raftify.chart;

import static io.raftify.chart.Release.JSON;
import static io.raftify.chart.Release.NAME;
import static io.raftify.chart.Release.NAMESPACE;
import static io.raftify.chart.Release.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import io.raftify.sample.LocalTool;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A real API server on loopback validates the chart's objects. A real scheduler places pods, but no kubelet runs them. */
@Tag("slow")
class ApiServerTests {

    private static final List<LocalTool> servers = new ArrayList<>();

    @TempDir
    static Path work;

    @BeforeAll
    static void startWithANamespaceThatEnforcesRestricted() throws Exception {
        Stream.of("helm", "kubectl", "etcd", "kube-apiserver", "kube-scheduler").forEach(LocalTool::findOrSkip);
        List<Integer> ports = FreePorts.find(3);
        String etcd = "http://127.0.0.1:" + ports.get(0);
        String etcdPeer = "http://127.0.0.1:" + ports.get(1);
        String token = UUID.randomUUID().toString();
        Path key = Files.writeString(
                work.resolve("accounts.key"),
                Certificates.pem(
                        "PRIVATE KEY",
                        KeyPairGenerator.getInstance("RSA")
                                .generateKeyPair()
                                .getPrivate()
                                .getEncoded()));
        Files.writeString(work.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                current-context: test
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: apiserver.crt}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]
                """.formatted(ports.get(2), token, NAMESPACE));
        servers.add(new LocalTool(
                "etcd",
                "--data-dir=" + work.resolve("etcd"),
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=" + etcdPeer,
                "--initial-advertise-peer-urls=" + etcdPeer,
                "--initial-cluster=default=" + etcdPeer));
        servers.add(new LocalTool(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--disable-admission-plugins=TaintNodesByCondition",
                "--secure-port=" + ports.get(2),
                "--cert-dir=" + work,
                "--token-auth-file=" + Files.writeString(work.resolve("tokens"), token + ",test,1,system:masters\n"),
                "--service-cluster-ip-range=10.0.0.0/24",
                "--service-account-issuer=test",
                "--service-account-key-file=" + key,
                "--service-account-signing-key-file=" + key));
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> kubectl("get", "--raw=/readyz").successfully());
        kubectl("create", "namespace", NAMESPACE).successfully();
        kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted")
                .successfully();
        kubectl("create", "serviceaccount", "default").successfully();
        servers.add(new LocalTool(
                "kube-scheduler",
                "--kubeconfig=" + work.resolve("kubeconfig"),
                "--leader-elect=false",
                "--secure-port=0"));
    }

    @AfterAll
    static void stop() {
        servers.forEach(LocalTool::close);
    }

    static Stream<String> values() throws IOException {
        Stream<String> documented = Pattern.compile("(?s)```yaml\\R(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/kubernetes.md")))
                .results()
                .map(example -> example.group(1));
        return Stream.concat(documented, Stream.of("{tls: none, clients: {enabled: true}}", """
                tls: secret
                clients: {enabled: true, image: "box-office:0"}
                grpc: {coordination: true, service: true}
                members: {replicas: 1, founders: 1, storageClass: fast}
                networkPolicy: {grpcFrom: [{podSelector: {}}]}
                env: [{name: A, value: b}]
                envFrom: [{secretRef: {name: passwords}}]
                volumes: [{name: cache, emptyDir: {}}]
                volumeMounts: [{name: cache, mountPath: /cache}]
                podAnnotations: {a: b}
                podSpec: {nodeSelector: {disk: ssd}, topologySpreadConstraints: []}
                """));
    }

    @ParameterizedTest
    @MethodSource("values")
    void acceptsTheObjectsAndAPodOfEachTemplate(String values) throws Exception {
        Release release = Release.render("--values=" + Files.writeString(work.resolve("values.yaml"), values));
        // This server lacks the resource definitions of cert-manager and the Prometheus Operator.
        List<JsonNode> objects = new ArrayList<>(release.objects());
        objects.removeIf(object -> object.path("apiVersion").asString().matches("(cert-manager|monitoring).*"));
        objects.add(pod("member", release.memberTemplate()));
        if (!release.all("Deployment").isEmpty()) {
            objects.add(pod("client", release.clientTemplate()));
        }

        assertThat(dryRun(objects).successfully().lines())
                .hasSameSizeAs(objects)
                .allMatch(line -> line.endsWith("(server dry run)"));
    }

    @Test
    void rejectsAPodThatOnlyRunsAsNonRoot() throws Exception {
        ObjectNode pod = pod("member", Release.render().memberTemplate());
        pod.withObject("/spec/securityContext").retain("runAsNonRoot", "fsGroup");
        pod.withObject("/spec/containers/0").remove("securityContext");

        assertThat(dryRun(List.of(pod)).output()).contains("violates PodSecurity \"restricted:latest\"");
    }

    @Test
    void upgradesChangeNoImmutableField() throws Exception {
        helm(Release.helm(List.of("upgrade", "--install", "upgraded"), "--set=tls=secret"));
        helm(Release.helm(
                List.of("upgrade", "--install", "upgraded"),
                "--set=tls=secret,image=box-office:2,members.replicas=5,clients.enabled=true",
                "--set=backup.location=/backups,backup.claim=backups"));

        assertThat(kubectl("get", "statefulset/upgraded", "--output=jsonpath={.spec.replicas}")
                        .successfully())
                .isEqualTo("5");
    }

    @Test
    void upgradesAnInstallationOfTheLastReleaseWhosePodsStillFindTheirFiles() throws Exception {
        Path archive = work.resolve("last-release.tgz");
        Processes.run(
                        new ProcessBuilder(
                                "git",
                                "-C",
                                "../..",
                                "archive",
                                "--prefix=raftify/",
                                "--output=" + archive,
                                "69fa434e:charts/raftify"),
                        TIMEOUT)
                .successfully();
        ProcessBuilder install = Release.helm(List.of("install", "earlier"), "--set=tls=secret,clients.enabled=true");
        Collections.replaceAll(install.command(), Release.CHART.toString(), archive.toString());
        helm(install);
        JsonNode files = get("configmap/earlier").path("data");
        String settings = Release.settings(get("statefulset/earlier").at("/spec/template"));

        helm(Release.helm(List.of("upgrade", "earlier"), "--reuse-values"));

        JsonNode upgraded = get("configmap/earlier").path("data");
        for (String file : List.of("dns.security", "earlier-0.yml", "earlier-1.yml", "earlier-2.yml")) {
            assertThat(upgraded.required(file)).isEqualTo(files.required(file));
        }
        JsonNode template = get("statefulset/earlier").at("/spec/template");
        assertThat(Release.settings(template)).isEqualTo(settings);
        assertThat(template.at("/spec/containers/0/readinessProbe/failureThreshold")
                        .asInt())
                .isEqualTo(4);
    }

    @Test
    void spreadsMembersOverNodesWithoutZones() throws Exception {
        assertThat(schedule("bare", List.of("", "", ""))).containsExactlyInAnyOrder("bare-0", "bare-1", "bare-2");
    }

    @Test
    void spreadsMembersOverZones() throws Exception {
        assertThat(schedule("zoned", List.of("a", "a", "b", "c")))
                .containsExactlyInAnyOrder("zoned-0", "zoned-2", "zoned-3");
    }

    @Test
    void membersShareTheOnlyNodeOnlyIfThatIsAllowed() throws Exception {
        assertThat(schedule("single", List.of(""), "--set=members.requireSeparateNodes=false"))
                .containsExactly("single-0", "single-0", "single-0");
        assertThat(schedule("strict", List.of(""))).containsExactlyInAnyOrder("strict-0", "", "");
    }

    /**
     * Returns the nodes of three members, with an empty name for a rejected pod. There is a node for each of the zones, and each is a
     * quarter of the size of the one before, so that free resources alone would favor the first.
     */
    private static List<String> schedule(String release, List<String> zones, String... options) throws Exception {
        List<JsonNode> objects = new ArrayList<>();
        for (int i = 0; i < zones.size(); i++) {
            objects.addAll(Release.parse("""
                    apiVersion: v1
                    kind: Node
                    metadata: {name: %1$s-%2$d, labels: {pool: %1$s, kubernetes.io/hostname: %1$s-%2$d, %3$s}}
                    status: {capacity: {pods: 10, cpu: %4$d, memory: %4$dGi}}
                    """.formatted(
                            release,
                            i,
                            zones.get(i).isEmpty() ? "" : "topology.kubernetes.io/zone: " + zones.get(i),
                            256 >> (2 * i))));
        }
        kubectl("create", "--filename=" + write(objects)).successfully();
        JsonNode template = new Release(
                        Release.parse(Release.template(release, options).successfully()))
                .get("StatefulSet", release)
                .at("/spec/template");
        List<String> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String name = release + "-member-" + i;
            ObjectNode pod = pod(name, template);
            pod.withObject("/spec/nodeSelector").put("pool", release);
            pod.withArray("/spec/volumes").addPOJO(Map.of("name", "data", "emptyDir", Map.of()));
            kubectl("create", "--filename=" + write(List.of(pod))).successfully();
            nodes.add(await().atMost(TIMEOUT)
                    .until(
                            () -> get("pod/" + name),
                            placed -> placed.path("status").has("conditions"))
                    .at("/spec/nodeName")
                    .asString(""));
        }
        return nodes;
    }

    private static JsonNode get(String object) throws IOException, InterruptedException {
        return JSON.readTree(kubectl("get", object, "--output=json").successfully());
    }

    /** Pod Security rejects pods, but not the workloads that would create them. */
    private static ObjectNode pod(String name, JsonNode template) {
        ObjectNode pod = template.deepCopy().asObject().put("apiVersion", "v1").put("kind", "Pod");
        pod.withObject("/metadata").put("name", name);
        if (name.equals("member")) {
            pod.withArray("/spec/volumes")
                    .addPOJO(Map.of("name", "data", "persistentVolumeClaim", Map.of("claimName", "data-" + NAME)));
        }
        return pod;
    }

    private static Processes.Exited dryRun(List<JsonNode> objects) throws IOException, InterruptedException {
        return kubectl("apply", "--dry-run=server", "--validate=strict", "--filename=" + write(objects));
    }

    private static Path write(List<JsonNode> objects) {
        Path file = work.resolve("objects.json");
        JSON.writeValue(file, Map.of("apiVersion", "v1", "kind", "List", "items", objects));
        return file;
    }

    private static void helm(ProcessBuilder helm) throws IOException, InterruptedException {
        run(helm).successfully();
    }

    private static Processes.Exited kubectl(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder kubectl = new ProcessBuilder(LocalTool.findOrSkip("kubectl"));
        kubectl.command().addAll(List.of(arguments));
        return run(kubectl);
    }

    private static Processes.Exited run(ProcessBuilder tool) throws IOException, InterruptedException {
        tool.command().add("--kubeconfig=" + work.resolve("kubeconfig"));
        tool.environment().put("KUBECACHEDIR", work.resolve("cache").toString());
        return Processes.run(tool, TIMEOUT);
    }
}
