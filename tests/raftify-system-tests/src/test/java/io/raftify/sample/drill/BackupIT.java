package io.raftify.sample.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.testing.QuickStart;
import io.raftify.testnode.SeaweedFs;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Three processes of the sample lose all their disks and return from S3. */
@NullMarked
@Tag("slow")
class BackupIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int SALES = 60;

    @Test
    void theClusterReturnsWithEverySaleUpToItsLastBackup(@TempDir Path storage) throws Exception {
        List<String> jvmOptions = new ArrayList<>(QuickStart.options("-Xmx512m"));
        SeaweedFs.CREDENTIALS.forEach((name, value) -> jvmOptions.add("-D" + name + "=" + value));
        String[] arguments = {"backup", "--jvm-options", String.join(" ", jvmOptions)};
        Options options = Options.parse(arguments[0], arguments);
        try (SeaweedFs s3 = new SeaweedFs(storage);
                SampleCluster cluster = new SampleCluster(options)) {
            for (MemberProcess member : cluster.members()) {
                s3.properties("sample").forEach(member::set);
                member.set("raftify.backup.interval=2s");
            }
            cluster.startAll();
            cluster.awaitReady(TIMEOUT);
            BoxOfficeClient first = cluster.members().get(0).client();
            for (int number = 0; number < SALES; number++) {
                sell(first, number);
            }
            JsonNode history = awaitHistory(first, SALES);
            JsonNode show = first.get("/shows/1");
            String backup = awaitBackup(first);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(URI.create(first.base() + "/actuator/prometheus")
                                    .toURL()
                                    .openStream())
                            .asString(StandardCharsets.UTF_8)
                            .containsPattern("raftify_backup_age_seconds\\S* \\d")
                            .containsPattern("raftify_backup_interval_seconds\\S* 2"));

            cluster.killAll();
            for (MemberProcess member : cluster.members()) {
                SampleCluster.empty(options.work().resolve(member.id()));
                member.set("raftify.backup.restore=" + backup);
            }
            cluster.startAll();
            String paused = await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> first.get("/actuator/raft").at("/warnings/paused"), JsonNode::isString)
                    .asString();
            assertThat(first.ready()).isFalse();
            cluster.killAll();
            cluster.members().get(0).set(paused.replaceFirst(".*(raftify\\.backup\\.resume=\\S+)\\.", "$1"));
            cluster.startAll();
            cluster.awaitReady(TIMEOUT);

            for (MemberProcess member : cluster.members()) {
                assertThat(awaitHistory(member.client(), SALES)).isEqualTo(history);
                assertThat(member.client().get("/shows/1")).isEqualTo(show);
            }
            sell(cluster.members().get(2).client(), SALES);
            awaitHistory(first, SALES + 1);
            assertThat(awaitBackup(first)).isNotEqualTo(backup);
            assertThat(first.get("/actuator/raftbackups").findValuesAsString("name"))
                    .contains(backup);
        }
    }

    /** Repeating an order sells nothing twice. */
    private static void sell(BoxOfficeClient client, int number) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> client.sell(Seat.number(number), "order-" + number, "buyer") instanceof Answer.Sold);
    }

    /** The history is a stored map. */
    private static JsonNode awaitHistory(BoxOfficeClient client, int sales) {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> client.get("/sales?limit=100"),
                        page -> page.findValues("ticket").size() == sales);
    }

    /** A backup of the current cluster, with all that the member has applied. */
    private static String awaitBackup(BoxOfficeClient client) {
        long applied = client.get("/actuator/raft").required("appliedIndex").asLong();
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .until(
                        () -> {
                            JsonNode listing = client.get("/actuator/raftbackups");
                            return listing.path("backups")
                                    .valueStream()
                                    .filter(backup -> backup.path("clusterId").equals(listing.path("clusterId")))
                                    .filter(backup -> backup.path("index").asLong() >= applied)
                                    .map(backup -> backup.path("name").asString())
                                    .findFirst();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }
}
