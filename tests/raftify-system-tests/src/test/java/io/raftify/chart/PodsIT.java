package io.raftify.chart;

import static io.raftify.chart.Installation.eventually;
import static io.raftify.chart.Installation.member;
import static io.raftify.chart.Release.CLIENTS;
import static io.raftify.chart.Release.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.testing.Processes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/kubernetes.md in real pods on one node. This machine must reach the addresses of pods and Services. The tests share an
 * installation, and each can run alone. The logs of the pods are in target/pods.
 */
@TestMethodOrder(MethodOrderer.MethodName.class)
@Tag("slow")
@EnabledIfEnvironmentVariable(named = Installation.KUBECONFIG, matches = ".+")
class PodsIT {
    private static final Sales sales = new Sales();
    private static Installation cluster;
    private static URI service;

    @BeforeAll
    static void prepare(@TempDir Path work) throws Exception {
        cluster = new Installation(work);
        cluster.set("image", SampleImages.original(work));
    }

    @BeforeEach
    void startWithThreeMembers() throws Exception {
        cluster.apply();
        awaitAllSales(3);
    }

    @AfterEach
    void saveLogs(TestInfo test) throws Exception {
        Path logs = Files.createDirectories(Path.of("target", "pods"));
        Files.writeString(logs.resolve(test.getTestMethod().orElseThrow().getName() + ".log"), cluster.describe());
    }

    @AfterAll
    static void deleteNamespace() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void allPodsAreDeletedAtOnce() throws Exception {
        cluster.kubectl("delete", "pods", "--all", "--grace-period=1");

        awaitAllSales(3);
    }

    @Test
    void backupIsRestoredAfterTheLossOfAllVolumes() throws Throwable {
        int sold = sales.count();
        Set<String> seen = backups();
        // The first new backup may have begun before the last sale.
        assertThat(sales.during(service, () -> eventually("a backup", () -> seen.addAll(backups()))))
                .isEmpty();
        sales.sell(service);
        eventually("another backup", () -> !seen.containsAll(backups()));
        String backup = backups().stream()
                .filter(name -> !seen.contains(name))
                .findFirst()
                .orElseThrow();

        cluster.helm("uninstall", NAME);
        eventually("no pods", () -> cluster.get("pods").path("items").isEmpty());
        cluster.kubectl("delete", "pvc", "data-" + member(0), "data-" + member(1), "data-" + member(2));
        sales.forgetAllBut(sold);
        cluster.apply("--set=backup.restore=" + backup);
        eventually("a live pod", () -> cluster.isLive(0));
        eventually(
                "the pause",
                () -> Sales.get(cluster.pod(0).resolve("/actuator/raft"))
                        .path("warnings")
                        .has("paused"));
        awaitVoters(3);
        assertThat(isServing(0)).isFalse();
        assertThat(cluster.helm("get", "notes", NAME)).contains("raftify resume", "--wait");
        Sales.call(cluster.pod(0).resolve("/actuator/raft/resume"), "{}");
        awaitAllSales(3);

        assertThat(cluster.describe()).contains("has restored").doesNotContain("raftify recover", "raftify add");

        List<String> restored = containers();
        cluster.apply();
        awaitAllSales(3);
        assertThat(containers()).isEqualTo(restored);
    }

    @Test
    void badConfigurationDoesNotReachAnOlderPodThatRestarts() throws Throwable {
        cluster.apply("--set=config.raftify.determinism.check=mistyped");
        eventually(
                "a failed start",
                () -> cluster.get("pod/" + member(2)).toString().contains("mistyped") && cluster.restarts(2) > 0);
        assertThat(cluster.get("configmaps").toString())
                .as("the files that older pods share")
                .contains("dns.security")
                .doesNotContain("mistyped");

        int restarts = cluster.restarts(1);
        shell(1, "kill 1");
        eventually("a restart", () -> cluster.restarts(1) > restarts);
        eventually("a quorum of older pods", () -> isServing(1) && cluster.isRoutedTo(1));
        sales.sell(cluster.pod(1));

        cluster.helm("rollback", NAME);
        awaitAllSales(3);
    }

    @Test
    void clientsBehindOneServiceLoseNoCallWhileAllMembersAreReplaced() throws Throwable {
        cluster.apply(
                "--set=clients.enabled=true,clients.minReplicas=1,clients.maxReplicas=1",
                "--set=clients.useService=true,clients.config.raftify.client.discovery=false");
        cluster.kubectl("rollout", "status", "deployment/" + CLIENTS);
        List<String> before = containers();

        List<String> failures = sales.during(awaitRouting(CLIENTS), () -> {
            cluster.kubectl("rollout", "restart", "statefulset/" + NAME);
            cluster.awaitMembers(3);
        });

        assertThat(failures).isEmpty();
        assertThat(containers()).doesNotContainAnyElementsOf(before);
        awaitAllSales(3);
    }

    @Test
    void editedCommandIsDeployedAndRolledBackWithoutAFailedCall(@TempDir Path work) throws Throwable {
        String edited = SampleImages.edited(work);

        List<String> failures = sales.during(service, () -> {
            cluster.apply("--set=image=" + edited);
            cluster.awaitMembers(3);
            cluster.helm("rollback", NAME);
            cluster.awaitMembers(3);
        });

        assertThat(failures).isEmpty();
        assertThat(sales.spellings()).containsExactly("buyer", "BUYER", "buyer");
        awaitAllSales(3);
    }

    @Test
    void growsAndShrinksWithoutAFailedCallOrARestart() throws Throwable {
        List<String> before = containers();

        List<String> failures = sales.during(service, () -> {
            cluster.apply("--set=members.replicas=4");
            cluster.awaitMembers(4);
            awaitVoters(4);
            assertThat(cluster.kubectl("logs", member(3))).isNotBlank().doesNotContain("raftify add");

            cluster.apply();
            cluster.awaitMembers(3);
            removeFourthMember();
            cluster.kubectl("delete", "pvc", "data-" + member(3));
        });

        assertThat(failures).isEmpty();
        assertThat(containers()).isEqualTo(before);
        awaitAllSales(3);
    }

    @Test
    void lostVolumeIsReplacedWithoutAFailedCall() throws Throwable {
        String claim = "pvc/data-" + member(0);
        String lost = cluster.get(claim).at("/spec/volumeName").asString();

        List<String> failures = sales.during(service, () -> {
            cluster.kubectl("delete", claim, "--wait=false");
            cluster.kubectl("delete", "pod", member(0));
            cluster.awaitMembers(3);
        });

        assertThat(failures).isEmpty();
        assertThat(cluster.get(claim).at("/spec/volumeName").asString()).isNotEqualTo(lost);
        awaitAllSales(3);
    }

    @Test
    void memberThatIsRemovedWhileItRunsLeavesTheService() throws Exception {
        cluster.apply("--set=members.replicas=4");
        awaitAllSales(4);

        removeFourthMember();
        assertLeavesTheService(3);

        cluster.apply();
        cluster.kubectl("delete", "pvc", "data-" + member(3));
        awaitAllSales(3);
    }

    @Test
    void memberWithoutPeersLeavesTheServiceUntilHelmUndoesTheScaling() throws Exception {
        cluster.kubectl("scale", "statefulset/" + NAME, "--replicas=1");
        assertLeavesTheService(0);

        if (cluster.helm("version", "--short").startsWith("v3.")) {
            cluster.apply();
        } else {
            cluster.apply("--force-conflicts");
        }
        awaitAllSales(3);
    }

    /** Kubernetes' default probe needs at least 20 s. */
    private static void assertLeavesTheService(int member) {
        eventually(member(member) + " does not serve", () -> !isServing(member));
        await().atMost(Duration.ofSeconds(15))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> !cluster.isRoutedTo(member));
        System.out.println(Instant.now() + " " + member(member) + " has left the Service");
    }

    private static boolean isServing(int member) throws InterruptedException {
        try {
            return Sales.get(cluster.pod(member).resolve("/actuator/health/readiness"))
                    .path("status")
                    .asString()
                    .equals("UP");
        } catch (IOException unavailable) {
            return false;
        }
    }

    private static void removeFourthMember() throws Exception {
        Processes.run(
                        new ProcessBuilder("../../raftify-cli/raftify", "remove", member(3), "--at=" + cluster.pod(0)),
                        Release.TIMEOUT)
                .successfully();
    }

    private static Set<String> backups() throws Exception {
        String listed = Sales.get(service.resolve("/actuator/raftbackups")).toString();
        return Pattern.compile("shop/[^\" ]+\\.zip")
                .matcher(listed)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static String shell(int member, String command) throws Exception {
        return cluster.kubectl("exec", member(member), "--", "sh", "-c", command);
    }

    /** The ids of the members' containers, which change with every restart. */
    private static List<String> containers() throws Exception {
        return List.of(cluster.kubectl(
                        "get",
                        "pods",
                        "--selector=app.kubernetes.io/component=members",
                        "--output=jsonpath={.items[*].status.containerStatuses[0].containerID}")
                .split(" ", -1));
    }

    private static void awaitVoters(int count) {
        eventually(
                count + " voters",
                () -> Sales.get(cluster.pod(0).resolve("/actuator/raft"))
                                .path("peers")
                                .valueStream()
                                .filter(peer -> peer.path("voter").asBoolean())
                                .count()
                        == count - 1);
    }

    private static URI awaitRouting(String name) throws Exception {
        URI address = cluster.service(name);
        await().atMost(Release.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> Sales.get(address.resolve("/shows")).isArray());
        return address;
    }

    /** Waits until the cluster is complete, makes one more sale, and checks that every member has all of them. */
    private static void awaitAllSales(int members) throws Exception {
        cluster.awaitMembers(members);
        awaitVoters(members);
        service = awaitRouting(NAME);
        sales.sell(service);
        for (int member = 0; member < members; member++) {
            sales.assertAllKeptBy(cluster.pod(member));
        }
    }
}
