package io.raftify.chart;

import static io.raftify.chart.Release.CHART;
import static io.raftify.chart.Release.CLIENTS;
import static io.raftify.chart.Release.NAME;
import static io.raftify.chart.Release.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.sample.LocalTool;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySourcesPropertyResolver;
import org.springframework.core.io.ByteArrayResource;
import tools.jackson.databind.JsonNode;

/** What the rendered objects must say so that the pods become a cluster, and remain one. */
class ChartTests {

    private static final String DERIVE = "--set=members.deriveRevision=true";

    @Test
    void alertRulesEqualThoseOfTheManual() {
        assertThat(CHART.resolve("alerts.yml"))
                .as("Helm reads no file outside a chart. Run: cp docs/monitoring/alerts.yml charts/raftify")
                .hasSameTextualContentAs(Path.of("../../docs/monitoring/alerts.yml"));
    }

    @Test
    @Tag("slow")
    void passesLint() throws Exception {
        ProcessBuilder lint =
                Release.helm(List.of("lint", "--strict"), "--set=clients.enabled=true,monitoring.enabled=true");

        assertThat(Processes.run(lint, TIMEOUT).successfully()).contains("0 chart(s) failed");
    }

    @Test
    @Tag("slow")
    void everyPodIsListedWithTheAddressThatItHasBeforeItIsReady() throws Exception {
        Release release = Release.render();
        JsonNode pods = release.get("StatefulSet", NAME).path("spec");
        String domain = pods.path("serviceName").asString();
        JsonNode service = release.get("Service", domain).path("spec");

        assertThat(pods.path("replicas").asInt()).isEqualTo(3);
        assertThat(settings(release, 2).path("raftify.node-id").asString()).isEqualTo("box-office-2");
        assertThat(settings(release, 2).path("raftify.cluster.peers").asString().split(",", -1))
                .containsExactly(
                        "box-office-0." + domain + ".shop.svc:7400",
                        "box-office-1." + domain + ".shop.svc:7400",
                        "box-office-2." + domain + ".shop.svc:7400");
        assertThat(service.path("clusterIP").asString()).isEqualTo("None");
        assertThat(service.path("publishNotReadyAddresses").asBoolean()).isTrue();
        assertThat(service.path("selector")).isEqualTo(pods.at("/template/metadata/labels"));
    }

    @Test
    @Tag("slow")
    void allPodsStartAtOnceAndOneAtATimeMayGoWithoutLosingItsVolume() throws Exception {
        Release release = Release.render("--set=clients.enabled=true");
        JsonNode pods = release.get("StatefulSet", NAME).path("spec");
        JsonNode container = pods.at("/template/spec/containers/0");
        JsonNode budget = release.get("PodDisruptionBudget", NAME).path("spec");

        assertThat(pods.path("podManagementPolicy").asString()).isEqualTo("Parallel");
        assertThat(pods.path("persistentVolumeClaimRetentionPolicy").valueStream())
                .extracting(JsonNode::asString)
                .containsExactly("Retain", "Retain");
        assertThat(container.at("/readinessProbe/httpGet/path").asString()).isEqualTo("/actuator/health/readiness");
        assertThat(container.at("/livenessProbe/httpGet/path").asString()).isEqualTo("/actuator/health/liveness");
        assertThat(container.at("/lifecycle/preStop").propertyNames()).containsExactly("sleep");
        assertThat(budget.path("maxUnavailable").asInt()).isEqualTo(1);
        assertThat(budget.at("/selector/matchLabels"))
                .isEqualTo(pods.at("/template/metadata/labels"))
                .isNotEqualTo(release.clientTemplate().at("/metadata/labels"));
    }

    @Test
    @Tag("slow")
    void livenessProbeToleratesFiveMinutesOfFailuresUnlessAValueSetsTheTime() throws Exception {
        assertLivenessThreshold(30, "--set=clients.enabled=true");
        assertLivenessThreshold(3, "--set=clients.enabled=true,livenessSeconds=30");
        assertLivenessThreshold(1, "--set=clients.enabled=true,livenessSeconds=1");
        // An upgrade with --reuse-values lacks the value.
        assertLivenessThreshold(30, "--set=clients.enabled=true,livenessSeconds=null");
    }

    private static void assertLivenessThreshold(int failures, String values) throws Exception {
        Release release = Release.render(values);
        for (JsonNode pod : List.of(release.memberTemplate(), release.clientTemplate())) {
            JsonNode probe = pod.at("/spec/containers/0/livenessProbe");
            assertThat(probe.path("failureThreshold").asInt(3)).isEqualTo(failures);
            assertThat(probe.path("periodSeconds").asInt()).isEqualTo(10);
            assertThat(probe.path("httpGet")).isEqualTo(pod.at("/spec/containers/0/startupProbe/httpGet"));
        }
    }

    @Test
    @Tag("slow")
    void onlyPodsBeyondTheFoundersJoin() throws Exception {
        Release release = Release.render("--set=members.replicas=5");

        assertThat(List.of(0, 1, 2, 3, 4))
                .map(pod -> settings(release, pod).path("raftify.cluster.join").asBoolean())
                .containsExactly(false, false, false, true, true);
    }

    @Test
    @Tag("slow")
    void settingsRestartMembersButScalingAndRestoringDoNot() throws Exception {
        String backups = "--set=backup.location=s3://backups/shop,clients.enabled=true";
        Release before = Release.render(backups);
        Release scaled = Release.render(backups, "--is-upgrade", "--set=members.replicas=7,backup.restore=a.zip");

        assertThat(scaled.memberTemplate()).isEqualTo(before.memberTemplate());
        assertThat(scaled.clientTemplate()).isNotEqualTo(before.clientTemplate());
        assertThat(Release.render(backups, "--set=config.debug=true").memberTemplate())
                .isNotEqualTo(before.memberTemplate());
    }

    @Test
    @Tag("slow")
    void resumingAndAbandoningReachEachPodWithoutARollout() throws Exception {
        Release resumed = Release.render("--set=backup.resume=c3,backup.abandoned={c1,c2}");

        assertThat(resumed.memberTemplate()).isEqualTo(Release.render().memberTemplate());
        assertThat(settings(resumed, 2).path("raftify.backup.resume").asString())
                .isEqualTo("c3");
        assertThat(settings(resumed, 2).path("raftify.backup.abandoned").asString())
                .isEqualTo("c1,c2");
    }

    @Test
    @Tag("slow")
    void derivesARevisionOnlyOnRequestAndOnlyForMembers() throws Exception {
        Release derived = Release.render(DERIVE, "--set=clients.enabled=true");

        assertThat(revision(derived.memberTemplate())).matches("[0-9a-f]{16}");
        assertThat(revision(derived.clientTemplate())).isNull();
        assertThat(revision(Release.render().memberTemplate())).isNull();
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource(delimiter = '|', textBlock = """
            true  | image=box-office:2
            true  | config.shop.fee=2
            true  | members.config.shop.fee=2
            true  | members.javaOptions=-Xmx1g -Dshop.fee=2
            true  | env[0].name=SHOP_FEE,env[0].value=2
            true  | envFrom[0].configMapRef.name=fees-2
            true  | volumes[0].name=fees,volumes[0].configMap.name=fees-2
            true  | volumeMounts[0].name=tmp,volumeMounts[0].mountPath=/fees
            false | members.replicas=5
            false | backup.resume=c1
            false | members.resources.limits.memory=2Gi
            false | members.javaOptions=-Xmx2g -Dshop.fee=1 -Xss1m
            false | members.unreadySeconds=9,startupSeconds=60,livenessSeconds=30,http.actuatorPath=/manage
            false | clients.enabled=true,clients.config.shop.fee=2
            """)
    void onlyTheConfigurationOfTheApplicationChangesTheRevision(boolean changes, String values) throws Exception {
        String base = DERIVE + ",members.javaOptions=-Xmx1g -Dshop.fee=1";
        String before = revision(Release.render(base).memberTemplate());
        String after = revision(Release.render(base, "--set=" + values).memberTemplate());

        assertThat(!after.equals(before)).as("%s became %s", before, after).isEqualTo(changes);
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(
            strings = {
                "config.raftify.deployment.revision",
                "config.raftify\\.deployment\\.revision",
                "members.config.raftify.deployment\\.revision"
            })
    void revisionOfTheUserWins(String key) throws Exception {
        assertThat(revision(Release.render(DERIVE, "--set=" + key + "=mine").memberTemplate()))
                .isEqualTo("mine");
    }

    @Test
    @Tag("slow")
    void networkPolicyAdmitsOnlyMembersToRaftAndNobodyForAnEmptyList() throws Exception {
        Release release = Release.render("--set=clients.enabled=true", "--set-json=networkPolicy.httpFrom=[]");
        JsonNode rules = release.get("NetworkPolicy", NAME).at("/spec/ingress");

        assertThat(rules.findValuesAsString("port")).containsExactly("7400", "9101");
        assertThat(rules.findValues("matchLabels"))
                .containsExactly(
                        release.memberTemplate().at("/metadata/labels"),
                        release.clientTemplate().at("/metadata/labels"));
        assertThat(release.get("NetworkPolicy", CLIENTS).at("/spec/ingress")).isEmpty();
    }

    @Test
    @Tag("slow")
    void alertsWatchOnlyThisReleaseAndBackupsOnlyIfConfigured(@TempDir Path work) throws Exception {
        JsonNode rules = rules("--set=monitoring.enabled=true,backup.location=s3://backups/shop");

        assertThat(rules.findValuesAsString("alert"))
                .isEqualTo(Release.parse(Files.readString(CHART.resolve("alerts.yml")))
                        .get(0)
                        .findValuesAsString("alert"));
        assertThat(rules.findValuesAsString("expr"))
                .allSatisfy(query -> assertThat(query)
                        .contains("{namespace=\"shop\",job=~\"box-office(-clients)?\"")
                        .doesNotContainPattern("raftify_\\w++(?!\\{namespace=)"));
        assertThat(rules("--set=monitoring.enabled=true").findValuesAsString("alert"))
                .contains("RaftifyQuorumLost")
                .doesNotContain("RaftifyBackupMissing");

        Path file = Files.writeString(work.resolve("rules.yml"), rules.toString());
        Processes.run(new ProcessBuilder(LocalTool.findOrSkip("promtool"), "check", "rules", file.toString()), TIMEOUT)
                .successfully();
    }

    @Test
    @Tag("slow")
    void clientsGetTheClusterNameAndAServiceThatTheCertificatesName() throws Exception {
        Release release =
                Release.render("--set=clusterName=shop,grpc.service=true,clients.enabled=true,clients.useService=true");

        assertThat(Release.settings(release.memberTemplate())).contains("raftify.cluster.name: \"shop\"");
        assertThat(Release.settings(release.clientTemplate()).lines())
                .contains(
                        "raftify.client.cluster-name: \"shop\"",
                        "raftify.client.members: box-office-grpc.shop.svc:9101");
        assertThat(release.memberTemplate().findValuesAsString("csi.cert-manager.io/dns-names"))
                .containsExactly("${POD_NAME}.box-office-members.shop.svc,box-office-grpc.shop.svc");
    }

    @Test
    @Tag("slow")
    void keepsTheAffinityOfTheUser() throws Exception {
        Release release = Release.render("--set=clients.enabled=true,members.requireSeparateNodes=false", """
                --set-json=podSpec.affinity={"nodeAffinity": {}, "podAntiAffinity": {
                  "preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 1, "podAffinityTerm": {"topologyKey": "rack"}}]}}""");

        assertThat(List.of(release.memberTemplate(), release.clientTemplate())).allSatisfy(pod -> {
            assertThat(pod.at("/spec/affinity").propertyNames()).contains("nodeAffinity");
            assertThat(pod.findValuesAsString("topologyKey"))
                    .containsExactly("rack", "kubernetes.io/hostname", "topology.kubernetes.io/zone");
        });
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource(delimiter = '|', textBlock = """
            4   | {}
            4   | config: {raftify.election.timeout: 300ms}
            20  | config: {raftify.election.timeout: 5s}
            20  | config: {raftify: {election: {timeout: 5000}}}
            20  | members: {config: {raftify: {election.timeout: 5000ms}}}
            10  | members: {config: {raftify.election: {timeout: PT2.5S}}}
            5   | config: {raftify.election.timeout: 1.1 Seconds}
            360 | config: {raftify.election.timeout: 1min 30s}
            8   | {config: {raftify.election.timeout: 5s}, members: {config: {raftify.election.timeout: 2s}}}
            12  | {config: {raftify.election.timeout: 5s}, env: [{name: RAFTIFY_ELECTION_TIMEOUT, value: 3s}]}
            20  | members: {javaOptions: -Xmx1g -Draftify.election.timeout=5s}
            20  | env: [{name: SPRING_APPLICATION_JSON, value: '{"raftify": {"election.timeout": "5s"}}'}]
            20  | config: {raftify.election.timeout: "${TIMEOUT_2:5s}"}
            12  | {config: {raftify.election.timeout: "${TIMEOUT:5s}"}, env: [{name: TIMEOUT, value: 3s}]}
            4   | {config: {raftify.election.timeout: "${T9000}"}, env: [{name: T9000, valueFrom: {}}]}
            4   | clients: {config: {raftify.election.timeout: 5s}}
            7   | {config: {raftify.election.timeout: 5s}, members: {unreadySeconds: 7}}
            """)
    void membersStayInTheServicesForFourElectionTimeouts(int seconds, String values, @TempDir Path work)
            throws Exception {
        Release release = Release.render("--values=" + Files.writeString(work.resolve("values.yaml"), values));
        JsonNode probe = release.memberTemplate().at("/spec/containers/0/readinessProbe");

        assertThat(probe.path("periodSeconds").asInt()
                        * probe.path("failureThreshold").asInt())
                .isEqualTo(seconds);
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource(delimiter = '|', textBlock = """
            image=                                  | image is empty
            members.replica=5                       | replica
            members.replicas=0                      | replicas
            members.replicas=2                      | members.founders exceeds members.replicas
            members.replicas=6                      | members.founders is no majority
            members.storage=30GB                    | storage
            tls=false                               | cert-manager
            clients.minReplicas=11                  | clients.minReplicas exceeds
            grpc.coordination=true                  | Set grpc.enabled or clients.enabled
            grpc.service=true                       | Set grpc.enabled or clients.enabled
            clients.useService=true                 | Set grpc.service
            clusterName=a.b                         | clusterName
            members.unreadySeconds=0                | unreadySeconds
            backup.location=gs://backups            | location
            backup.location=/backups                | backup.claim
            backup.claim=backups                    | backup.claim
            backup.interval=60                      | interval
            backup.keep=0                           | keep
            backup.restore=a.zip                    | backup.location is empty
            http.port=7400                          | serve Raft and gRPC
            podSpec.containers[0].name=sidecar      | podSpec.containers would replace
            """)
    void rejectsBadValues(String value, String message) throws Exception {
        Processes.Exited helm = Release.template(NAME, "--set=" + value);

        assertThat(helm.code()).isNotZero();
        assertThat(helm.output()).contains(message);
    }

    @Test
    @Tag("slow")
    void rejectsAReleaseNameThatIsNoHostName() throws Exception {
        assertThat(Release.template("box.office").output()).contains("The release name becomes part of host names");
    }

    /** What Spring reads from the settings file of a pod, in which the last document wins. The environment ranks above that file. */
    private static @Nullable String revision(JsonNode template) throws IOException {
        MutablePropertySources documents = new MutablePropertySources();
        new YamlPropertySourceLoader()
                .load(
                        "settings",
                        new ByteArrayResource(Release.settings(template).getBytes(StandardCharsets.UTF_8)))
                .forEach(documents::addFirst);
        return new PropertySourcesPropertyResolver(documents).getProperty("raftify.deployment.revision");
    }

    private static JsonNode rules(String option) throws Exception {
        return Release.render(option).get("PrometheusRule", NAME).path("spec");
    }

    private static JsonNode settings(Release release, int pod) {
        return Release.parse(release.get("ConfigMap", NAME)
                        .at("/data/" + NAME + "-" + pod + ".yml")
                        .asString())
                .get(0);
    }
}
