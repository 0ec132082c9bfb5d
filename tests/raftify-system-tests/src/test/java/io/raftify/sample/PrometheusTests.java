package io.raftify.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.RaftException;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The alert rules and the dashboard that the manual ships. */
@NullMarked
class PrometheusTests {

    private static final Path DOCS = Path.of("../../docs").toAbsolutePath();
    private static final Path RULES = DOCS.resolve("monitoring/alerts.yml");
    private static final Path DASHBOARD = DOCS.resolve("monitoring/dashboard.json");
    private static final Path RULE_TESTS = Path.of("src/test/resources/alerts-test.yml");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The sample has no locks, backup location or TLS here. LeaseLossTests, BackupIT and CertificateExpiryTests check those meters. */
    private static final Pattern ABSENT = Pattern.compile("raftify_(locks|backup|certificate|journal)_");

    @Test
    void everyAlertHasARunbookAndATest() throws IOException {
        List<String> alerts = find("- alert: (\\w+)", RULES);
        List<String> anchors = find("(?m)^## (.*)", DOCS.resolve("troubleshooting.md")).stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT).replace(' ', '-'))
                .toList();

        assertThat(alerts).isNotEmpty().isSubsetOf(find("alertname=\"(\\w+)", RULE_TESTS));
        assertThat(find("runbook_url: docs/troubleshooting.md#(.*)", RULES))
                .hasSameSizeAs(alerts)
                .isSubsetOf(anchors);
    }

    @Test
    void everyAlertHasAPanelThatShowsItsMeter() throws IOException {
        List<String> alerts = find("- alert: (\\w+)", RULES);
        // The first meter of each rule. A rule uses raftify_term only to list the clusters.
        List<String> meters = find("expr: .*?(raftify_(?!term)\\w+)", RULES);
        List<JsonNode> panels = dashboard().path("panels").valueStream().toList();

        assertThat(meters).hasSameSizeAs(alerts);
        for (int i = 0; i < alerts.size(); i++) {
            String alert = alerts.get(i);
            String meter = meters.get(i);
            assertThat(panels)
                    .filteredOn(panel -> panel.path("description").asString("").contains(alert))
                    .flatMap(panel -> panel.findValuesAsString("expr"))
                    .as("The queries of the panels whose description names %s", alert)
                    .anyMatch(query -> query.contains(meter + "{"));
        }
    }

    @Test
    void dashboardShowsEveryMeterOfTheAlerts() throws IOException {
        assertThat(find("(raftify_\\w+)", RULES)).isSubsetOf(find("(raftify_\\w+)\\{", DASHBOARD));
    }

    @Test
    @Tag("slow")
    void rulesPassPromtool() throws Exception {
        String promtool = LocalTool.findOrSkip("promtool");
        Processes.run(new ProcessBuilder(promtool, "test", "rules", RULE_TESTS.toString()), TIMEOUT)
                .successfully();
    }

    @Test
    @Tag("slow")
    void dashboardHasDataAndALostQuorumFires(@TempDir Path work) throws Exception {
        LocalTool.findOrSkip("prometheus");
        try (MembersInOneJvm members = new MembersInOneJvm(3, work)) {
            members.startAll();
            try (LocalTool prometheus = scrape(members, work)) {
                prometheus.awaitAnswer("/api/v1/query?query=up");
                await().atMost(TIMEOUT)
                        .until(() -> values(prometheus, "raftify_failures_tolerated == 1")
                                        .size()
                                == 3);
                for (String series : find("(raftify_\\w+)", RULES)) {
                    assertThat(values(prometheus, series).isEmpty())
                            .as("%s is absent before the first call", series)
                            .isEqualTo(ABSENT.matcher(series).find());
                }
                List<String> queries = dashboardQueries();
                assertThat(queries).isNotEmpty();
                AtomicInteger show = new AtomicInteger();
                await().atMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(500))
                        .ignoreExceptionsInstanceOf(RaftException.class)
                        .untilAsserted(() -> {
                            members.sell("n1", show.incrementAndGet(), 1, "order-" + show);
                            members.boxOffice("n1").show(1);
                            for (String query : queries) {
                                if (!ABSENT.matcher(query).find()) {
                                    assertThat(values(prometheus, query))
                                            .as(query)
                                            .anyMatch(value -> !value.equals("NaN"));
                                }
                            }
                            assertThat(values(prometheus, "ALERTS{alertstate='firing'}"))
                                    .isEmpty();
                        });

                members.stop("n2");
                members.stop("n3");

                await().atMost(TIMEOUT)
                        .until(() -> values(prometheus, "ALERTS{alertname='RaftifyQuorumLost',alertstate='firing'}")
                                        .size()
                                == 1);
                assertThat(prometheus.get("/api/v1/rules").findValuesAsString("health"))
                        .containsOnly("ok");
            }
        }
    }

    private static LocalTool scrape(MembersInOneJvm members, Path work) throws IOException {
        List<String> targets = members.ids().stream()
                .map(id -> "'" + URI.create(members.url(id)).getAuthority() + "'")
                .toList();
        Path configuration = Files.writeString(work.resolve("prometheus.yml"), """
                global: {scrape_interval: 1s, evaluation_interval: 1s}
                rule_files: ['%s']
                scrape_configs:
                  - job_name: box-office
                    metrics_path: /actuator/prometheus
                    static_configs:
                      - targets: %s
                """.formatted(RULES, targets));
        return new LocalTool(
                "prometheus",
                "--config.file=" + configuration,
                "--storage.tsdb.path=" + work.resolve("tsdb"),
                "--web.listen-address=127.0.0.1:{port}");
    }

    private static JsonNode dashboard() {
        return new JsonMapper().readTree(DASHBOARD);
    }

    private static List<String> dashboardQueries() {
        return dashboard().findValuesAsString("expr").stream()
                .map(query -> query.replace("$namespace", ".*")
                        .replace("$job", "box-office")
                        .replace("$__rate_interval", "1m"))
                .toList();
    }

    private static List<String> values(LocalTool prometheus, String query) throws IOException, InterruptedException {
        return prometheus
                .get("/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8))
                .at("/data/result")
                .valueStream()
                .map(series -> series.at("/value/1").asString())
                .toList();
    }

    private static List<String> find(String regex, Path file) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
