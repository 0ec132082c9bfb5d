package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Uses the {@link Invoices} through one client of the last release and one of this version, while the members change their version. */
final class Clients {

    static final List<String> MEMBER_OPTIONS = List.of(
            InvoiceDesk.OPTION,
            "--raftify.service.enabled=true",
            "--raftify.service.coordination=true",
            "--invoices.tick=1s");

    private final List<MemberProcess> members;
    private final List<MemberProcess> clients;
    private final List<String> tasks = new ArrayList<>();
    private int keys;

    Clients(List<MemberProcess> members, List<MemberProcess> clients) {
        this.members = members;
        this.clients = clients;
    }

    /** The members must run one of the two versions. */
    void start(List<Path> released, List<Path> current, String... options) throws IOException {
        String[] all =
                Stream.concat(Stream.of(InvoiceDesk.OPTION), Stream.of(options)).toArray(String[]::new);
        clients.get(0).startClient(released, members, all);
        clients.get(1).startClient(current, members, all);
        clients.forEach(MemberProcess::awaitReady);
        assertThat(clients)
                .map(client -> client.call("GET", "/library"))
                .containsOnlyOnce(members.get(0).call("GET", "/library"));
    }

    /** Calls through each client, and compares what all processes see. */
    void assertWork() {
        clients.forEach(this::assertWorks);
        JsonNode invoices = members.get(0).call("GET", "/invoices");
        assertThat(invoices.toString()).contains("buyer ann [call-1-1, call-1-3, call-");
        Stream.concat(members.stream(), clients.stream())
                .forEach(process -> assertThat(process.call("GET", "/invoices"))
                        .as("see %s", process.log())
                        .isEqualTo(invoices));
        assertTasksContinue();
    }

    private void assertWorks(MemberProcess client) {
        // A client misses events while it changes to another member.
        List<String> sent = new ArrayList<>();
        await("an event reaches the client; see " + client.log())
                .atMost(LocalCluster.TIMEOUT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    sent.add(use(client));
                    JsonNode events = client.call("GET", "/invoices/events");
                    return sent.stream()
                            .anyMatch(
                                    key -> events.path(key + "-2").asString("").equals(transfer(key)));
                });

        String key = "json-" + keys;
        assertThat(client.call("POST", "/remote/first-" + key + "/" + key)
                        .path("@type")
                        .asString())
                .isEqualTo("Accepted");
        assertThat(client.call("POST", "/remote/second-" + key + "/" + key))
                .hasToString("{\"@type\":\"AlreadyPaid\",\"earlier\":" + RemoteInvoices.CARD + "}");
    }

    /** Returns the key. Every other process repeats the commands, and must get their stored outcomes. */
    private String use(MemberProcess client) {
        String key = "call-" + ++keys;
        JsonNode outcomes = client.call("POST", "/invoices/" + key);
        assertThat(outcomes.valueStream().map(JsonNode::asString).toList())
                .hasSize(6)
                .endsWith("AlreadyPaid[earlier=" + transfer(key) + "]", "Declined " + transfer(key));
        Stream.concat(members.stream(), clients.stream())
                .forEach(process -> assertThat(process.call("POST", "/invoices/" + key))
                        .as("see %s", process.log())
                        .isEqualTo(outcomes));
        return key;
    }

    private static String transfer(String key) {
        return "Transfer[iban=DE02, reference=Optional[größe-" + key + "]]";
    }

    /** The earlier dead letters and series are unchanged on every member, and the series of seconds has each time once. */
    private void assertTasksContinue() {
        for (MemberProcess member : members) {
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> member.call("GET", "/invoices/settled/" + keys).asBoolean());
            List<String> seen = texts(member, "/invoices/tasks");
            assertThat(seen).as("see %s", member.log()).hasSize(2 + keys).containsAll(tasks);
            tasks.clear();
            tasks.addAll(seen);
        }
        Instant now = Instant.now();
        await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
            List<Instant> ticks = texts(members.get(0), "/invoices/runs/invoices.tick").stream()
                    .map(Instant::parse)
                    .toList();
            assertThat(ticks).anyMatch(now::isBefore);
            assertThat(ticks)
                    .isEqualTo(Stream.iterate(ticks.get(0), tick -> tick.plusSeconds(1))
                            .limit(ticks.size())
                            .toList());
        });
    }

    private static List<String> texts(MemberProcess member, String path) {
        return member.call("GET", path).valueStream().map(JsonNode::asString).toList();
    }
}
