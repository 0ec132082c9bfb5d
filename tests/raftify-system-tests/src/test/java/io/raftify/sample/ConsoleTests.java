package io.raftify.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.RaftException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.io.UrlResource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The console in a browser. Screenshots are left in the build directory. */
@NullMarked
@Tag("slow")
class ConsoleTests {

    private static final String GUIDE = "https://docs.example.com/troubleshooting.html";
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    @Test
    void consoleFollowsTheClusterFromHealthyToDown(@TempDir Path work) throws Exception {
        try (LocalTool driver = new LocalTool("chromedriver", "--port={port}");
                Browser browser = new Browser(driver);
                MembersInOneJvm members = new MembersInOneJvm(
                        3,
                        work,
                        "--management.endpoints.web.path-mapping.raftconsole=cluster/console",
                        "--management.endpoint.raftconsole.troubleshooting-url=" + GUIDE)) {
            members.startAll();
            String url = members.url("n1");
            browser.open(url + "/actuator/cluster/console");
            AtomicInteger show = new AtomicInteger();
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptionsInstanceOf(RaftException.class)
                    .until(() -> {
                        members.sell("n1", show.incrementAndGet(), 1, "secret-" + show);
                        members.boxOffice("n1").show(1);
                        return browser.evaluate("document.querySelectorAll('#plots path[d*=L]').length")
                                        .asInt()
                                >= 9;
                    });
            browser.awaitText("#verdict", "Healthy");
            browser.awaitText("#members", "n1", "n2", "n3", "Leader", "Ready");
            browser.awaitText("#commands", "sell");
            browser.awaitText("#state", "boxOffice");
            browser.awaitText("#maps", "boxOffice.history", "Entries", "table file");
            browser.awaitText("#timers", "box-office.", "Pending");
            browser.screenshot("console-healthy");
            assertThat(browser.evaluate("fetch('?part=data').then(answer => answer.text())")
                            .asString())
                    .contains("sell")
                    .doesNotContain("secret");
            assertThat(browser.evaluate("fetch('', {method: 'POST'}).then(answer => answer.status)")
                            .asInt())
                    .isEqualTo(405);
            assertThat(browser.evaluate("fetch('?part=../x').then(answer => answer.status)")
                            .asInt())
                    .isEqualTo(400);
            assertThat(browser.evaluate("performance.getEntriesByType('resource').map(each => each.name)")
                            .values())
                    .isNotEmpty()
                    .allMatch(each -> each.asString().startsWith(url + "/actuator/"));

            members.stop("n3");
            browser.awaitText("body", "Updating", "n3 was shut down");
            browser.awaitText("body", "Degraded", "The quorum is at risk", "n3 is unreachable");
            browser.screenshot("console-degraded");
            assertThat(browser.evaluate("[...document.querySelectorAll('#findings a')].map(link => link.href)")
                            .values())
                    .map(JsonNode::asString)
                    .contains(GUIDE + "#a-member-is-unreachable");

            members.stop("n2");
            browser.awaitText(
                    "body", "Critical", "No quorum", "reaches 1 of 3 voters", "Start the missing members", "shaded");
            browser.screenshot("console-no-quorum");
            assertMarkupStaysText(browser);

            members.stop("n1");
            browser.awaitText("body", "Unknown", "This page is out of date");
        }
    }

    @Test
    void healthyRolloutShowsNoFault(@TempDir Path work) throws Exception {
        try (MembersInOneJvm members = new MembersInOneJvm(3, work)) {
            members.startAll();
            members.sell("n1", 1, 1, "order");
            awaitOnly(members, members.ids(), "No finding");

            for (String id : members.ids()) {
                List<String> others = members.ids().stream()
                        .filter(other -> !other.equals(id))
                        .toList();
                members.stop(id);
                awaitOnly(members, others, id + " was shut down");
                members.start(id, "--raftify.deployment.revision=2");
                awaitOnly(members, members.ids(), id.equals("n3") ? "No finding" : "A deployment is unfinished");
            }
        }
    }

    /** Waits until the consoles show a finding and all their members are ready. Fails as soon as one reports a fault. */
    private static void awaitOnly(MembersInOneJvm members, List<String> ids, String title) {
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            boolean shown = true;
            for (String id : ids) {
                JsonNode data = JsonMapper.shared()
                        .readTree(new UrlResource(members.url(id) + "/actuator/raftconsole?part=data")
                                .getContentAsByteArray());
                JsonNode findings = data.path("findings");
                if (findings.findValuesAsString("severity").stream()
                        .anyMatch(List.of("WARNING", "CRITICAL")::contains)) {
                    throw new IllegalStateException(id + " reports a fault: " + findings);
                }
                List<String> titles = findings.isEmpty() ? List.of("No finding") : findings.findValuesAsString("title");
                shown &= data.path("ready").asBoolean() && titles.contains(title);
            }
            return shown;
        });
    }

    /** Renders the member's real answer with every string replaced. */
    private static void assertMarkupStaysText(Browser browser) throws Exception {
        JsonNode texts = browser.evaluate("""
                fetch('?part=data').then(answer => answer.text()).then(json => {
                  const markup = arguments[0];
                  const data = JSON.parse(json, (key, value) => typeof value === 'string' ? markup : value);
                  showData({...data, stateBytes: {[markup]: 1}});
                  showLocks({total: 1, locks: [{name: markup, member: markup, acquiredAt: markup, leaseMillis: 1, waiters: 0}]});
                  showTimers({tasks: [{task: markup, kind: markup, pending: 1, overdueMillis: 0}]});
                  return ['cluster', 'findings', 'members', 'commands', 'state', 'maps', 'locks', 'timers']
                    .map(id => document.getElementById(id).innerHTML.replace(/class="[^"]*"/g, ''));
                })""", MARKUP);
        assertThat(texts.values())
                .hasSize(8)
                .allSatisfy(
                        html -> assertThat(html.asString()).contains("&lt;img").doesNotContain("<img"));
    }
}
