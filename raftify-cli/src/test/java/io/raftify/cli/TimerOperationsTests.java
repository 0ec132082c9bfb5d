package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftify.annotation.Attempt;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.cli.DataDirectories.Run;
import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import io.raftify.replication.PendingTimers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.audit.AuditEvent;
import org.springframework.boot.actuate.audit.InMemoryAuditEventRepository;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Listing, retrying and cancelling timers and effects, over HTTP and with the command line. */
@NullMarked
class TimerOperationsTests {

    private static final String EXPOSED =
            "--management.endpoints.web.exposure.include=raft,rafttimers,raftconsole,health";
    private static final String WRITABLE = "--management.endpoint.rafttimers.access=unrestricted";
    private static final String SHOWN = "--management.endpoint.rafttimers.show-values=${shown:always}";
    private static final String OPERATOR = "--user=operator:secret";
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final ConditionFactory EVENTUALLY = await().atMost(Duration.ofMinutes(1));

    @TempDir
    Path directory;

    static class Outbox {
        @ReplicatedState
        int requests;

        /** The key is built here, because an argument cannot hold half of a surrogate pair. */
        @ReplicatedCommand("outbox.add")
        public void add(String task, int[] key, Duration delay, @Nullable CommandContext context) {
            requests++;
            Objects.requireNonNull(context).schedule(task, new String(key, 0, key.length), delay);
        }
    }

    static class Receiver {
        final List<String> received = new CopyOnWriteArrayList<>();
        final Semaphore unblocked = new Semaphore(0);
        volatile boolean up;

        @LeaderEffect(value = "send", maxAttempts = "1")
        void send(String key) throws IOException {
            if (!up) {
                throw new IOException("mailbox unavailable");
            }
            received.add(key);
        }

        @LeaderEffect(value = "hang", timeout = "50ms", maxPending = "1")
        void hang(String key) {
            unblocked.acquireUninterruptibly();
            unblocked.release();
        }

        @LeaderEffect(value = "report", cron = "${report.cron:-}")
        void report(String key) {
            received.add(key);
        }
    }

    @EnableAutoConfiguration
    @Import({Outbox.class, Receiver.class})
    static class Application {}

    @Test
    @Tag("extended")
    void operatorFindsRetriesAndCancelsAnyKey() throws Exception {
        String file = "@" + Files.writeString(directory.resolve("arguments"), "other");
        List<String> keys = List.of(
                "",
                " ",
                "a/../b?c=d&e+%41#,;",
                "--json",
                "--",
                "-h",
                "two\nlines\u001b[2J",
                "\"q\"",
                "ü😀",
                file,
                "@@",
                "retry");
        try (WebMember member = start(List.of(), WRITABLE)) {
            keys.forEach(key -> schedule(member, "send", key, Duration.ZERO));
            awaitDeadLetters(member, keys.size());
            assertThat(member.succeeds("timers", "--dead").out())
                    .containsPattern("send +effect +0 +0 ms +12 +0")
                    .contains("dead letter", "IOException: mailbox unavailable", "Listed 12 of 12 dead letters")
                    .doesNotContain("\u001b");
            assertThat(rows(member, "timers")).isEmpty();

            Receiver receiver = member.context().getBean(Receiver.class);
            receiver.up = true;
            for (String key : keys) {
                assertThat(rows(member, "timers", "--key", key).findValuesAsString("key"))
                        .containsExactly(key);
                member.succeeds("timers", "retry", "--task=send", "--key", key);
            }
            EVENTUALLY.until(() -> timers(member).size() == 0);
            assertThat(receiver.received).containsExactlyInAnyOrderElementsOf(keys);

            for (String key : keys) {
                schedule(member, "send", key, Duration.ofHours(1));
                assertThat(member.run("timers", "retry", "--task=send", "--key=" + key)
                                .err())
                        .contains("no failed effect");
                member.succeeds("timers", "cancel", "--task=send", "--key=" + key);
                assertThat(timers(member).size()).as(key).isZero();
            }
            for (String key : List.of("?x", "\0", "\ud800x", "x\udc00", "\ud800")) {
                schedule(member, "send", key, Duration.ofHours(1));
            }
            assertThat(rows(member, "timers").findValuesAsString("key"))
                    .containsExactly("?x", "\0", "\ud800x", "x\udc00", "\ud800");
            assertThat(member.run("timers", "--key-json", "\"\\ud800x\"").exitCode())
                    .isEqualTo(2);
            for (String listed : List.of("\"\\u0000\"", "\"\\ud800x\"", "\"x\\udc00\"", "\"\\ud800\"")) {
                assertThat(member.succeeds("timers").out()).contains(listed);
                member.succeeds("timers", "cancel", "--task=send", "--key-json", listed);
            }
            assertThat(rows(member, "timers").findValuesAsString("key")).containsExactly("?x");
        }
    }

    /** A second attempt blocks, so that the rows stay as their first failure has left them. */
    static class Database {
        final Semaphore returned = new Semaphore(0);

        @LeaderEffect(value = "write", timeout = "5m")
        void write(String key, Attempt attempt) throws IOException, InterruptedException {
            if (attempt.number() == 1) {
                throw new IOException("connection refused");
            }
            returned.acquire();
        }
    }

    @Test
    @Tag("extended")
    void operatorRetriesAllFailedEffectsOfATask() {
        try (WebMember member = start(List.of(Database.class), WRITABLE)) {
            schedule(member, "send", "dead", Duration.ZERO);
            schedule(member, "write", "a", Duration.ZERO);
            schedule(member, "write", "b", Duration.ZERO);
            awaitDeadLetters(member, 1);
            EVENTUALLY.until(() -> timers(member).earliest("write", 2).stream().allMatch(row -> row.failures() == 1));

            assertThat(member.succeeds("timers", "retry", "--task=write", "--all-failed")
                            .out())
                    .contains("Retried 2 failed effects of the task 'write'.");
            assertThat(member.succeeds("timers", "retry", "--task=send", "--all-failed")
                            .out())
                    .contains("Retried 0 failed effects");

            member.context().getBean(Database.class).returned.release(2);
            EVENTUALLY.until(() -> timers(member).size() == 0);
            assertThat(timers(member).details("send").deadLetters()).isOne();
        }
    }

    @Test
    @Tag("slow")
    void invalidRequestsChangeNothing() throws Exception {
        try (WebMember member = start(List.of(), WRITABLE)) {
            schedule(member, "send", "a", Duration.ZERO);
            awaitDeadLetters(member, 1);
            for (String line : List.of(
                    "cancel",
                    "cancel --task send",
                    "cancel --all-dead",
                    "cancel --task send --key a --all-dead",
                    "cancel --task send --all-failed",
                    "retry --task send",
                    "retry --task send --key a --all-failed",
                    "retry --task send --all-dead --all-failed",
                    "cancel --task send --key a --key b",
                    "cancel --task send --key a --key-json \"a\"",
                    "cancel --task send --key-json a",
                    "cancel --task send --key-json 1",
                    "--key b cancel --task send --all-dead",
                    "-n 0 cancel --task send --all-dead",
                    "--dead --key a")) {
                assertThat(member.run((Object[]) ("timers " + line).split(" ", -1))
                                .exitCode())
                        .as(line)
                        .isEqualTo(2);
            }
            for (String body : List.of(
                    "{}",
                    "{'task':'send'}",
                    "{'task':'send','key':null}",
                    "{'task':'send','allDead':false}",
                    "{'task':'send','allDead':'perhaps'}",
                    "{'task':'send','key':'a','allDead':true}",
                    "{'task':'send','allFailed':true}",
                    "{'task':'send','key':['a']}",
                    "{'task':'other','allDead':true}",
                    "{'task':'send','key':'" + "a".repeat(5_000) + "'}")) {
                assertThat(post(member, "cancel", body).statusCode()).as(body).isEqualTo(400);
            }
            for (String body : List.of(
                    "{'task':'send','allFailed':false}",
                    "{'task':'send','allFailed':true,'key':'a'}",
                    "{'task':'send','allFailed':true,'allDead':true}")) {
                assertThat(post(member, "retry", body).statusCode()).as(body).isEqualTo(400);
            }
            assertThat(post(member, "purge", "{'task':'send','allDead':true}").statusCode())
                    .isEqualTo(400);
            assertThat(post(member, "cancel", "{'task':'send','key':'b'}").statusCode())
                    .isEqualTo(409);
            for (String view :
                    List.of("find", "dead?key=a", "dead?limit=-1", "dead?task=other", "find?task=other&key=a", "all")) {
                HttpResponse<String> response = get(member, "rafttimers/" + view);
                assertThat(response.statusCode()).as(view).isEqualTo(400);
                assertThat(response.body()).contains("detail");
            }
            for (String command : List.of("raftify.timers.update", "raftify.timers.complete")) {
                Run call = member.run("call", command, "[\"\"]", "--service=http://" + member.service());
                assertThat(call.exitCode()).isEqualTo(Failure.REFUSED);
                assertThat(call.err()).contains("There is no command '" + command + "'");
            }
            member.succeeds("call", "outbox.add", "[\"send\",[98],\"PT1H\"]", "--service=http://" + member.service());
            awaitDeadLetters(member, 1);

            assertThat(member.succeeds("timers", "--json", "cancel", "--task=send", "--all-dead")
                            .out())
                    .contains("\"changed\" : 1");
            assertThat(member.succeeds("timers", "cancel", "--task=send", "--all-dead")
                            .out())
                    .contains("Cancelled 0 dead letters");
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(
            strings = {
                "endpoint.health.show-details=always",
                "endpoints.access.default=unrestricted",
                "endpoint.rafttimers.enabled=true"
            })
    void onlyTheEndpointsOwnAccessOpensTheWrites(String setting) {
        try (WebMember member = start(List.of(), "--management." + setting)) {
            schedule(member, "send", "a", Duration.ofHours(1));

            assertThat(member.run("timers", "cancel", "--task=send", "--key=a").err())
                    .contains("rafttimers.access=unrestricted");
            assertThat(rows(member, "timers")).hasSize(1);
        }
    }

    @Test
    @Tag("extended")
    void keysAndErrorsAreMaskedByDefault() throws Exception {
        try (WebMember member = WebMember.start(
                directory, List.of(Outbox.class, Receiver.class), "--management.endpoints.web.exposure.include=*")) {
            schedule(member, "send", "customer-7", Duration.ZERO);
            schedule(member, "send", "customer-8", Duration.ofHours(1));
            awaitDeadLetters(member, 1);

            for (String view : List.of("rafttimers", "rafttimers/dead", "rafttimers?task=send")) {
                assertThat(get(member, view).body()).contains("******").doesNotContain("customer", "mailbox");
            }
            for (String view : List.of("raft", "raft/log", "health", "raftconsole?part=DATA")) {
                assertThat(get(member, view).body()).as(view).doesNotContain("customer", "mailbox");
            }
            assertThat(member.succeeds("timers", "--dead").out()).contains("rafttimers.show-values");
            assertThat(member.run("timers", "--key=customer-7").err()).contains("rafttimers.show-values");
        }
    }

    @Test
    @Tag("slow")
    void callerWithoutOneOfTheRolesSeesNoKey() {
        try (WebMember member = start(
                List.of(SecurityTests.Guarded.class),
                "--shown=when-authorized",
                "--management.endpoint.rafttimers.roles=OPERATOR",
                "--spring.autoconfigure.exclude=")) {
            schedule(member, "send", "customer-7", Duration.ofHours(1));

            assertThat(rows(member, "timers", OPERATOR).findValuesAsString("key"))
                    .containsExactly("customer-7");
            assertThat(rows(member, "timers", "--user=guest:secret").findValuesAsString("key"))
                    .containsExactly("******");
        }
    }

    @Test
    @Tag("slow")
    void anonymousCallerLearnsNoKeyAndOperatorIsAudited() throws Exception {
        try (WebMember member = start(
                List.of(LockCommandsTests.OpenSecurity.class, InMemoryAuditEventRepository.class),
                WRITABLE,
                "--shown=when-authorized",
                "--spring.autoconfigure.exclude=",
                "--spring.security.user.name=operator",
                "--spring.security.user.password=secret")) {
            schedule(member, "send", "customer-7", Duration.ZERO);
            schedule(member, "send", "customer-8", Duration.ofHours(1));
            awaitDeadLetters(member, 1);
            String id = rows(member, "timers", "--dead", OPERATOR).at("/0/id").asString();
            assertThat(id).hasSize(36);

            for (String view : List.of("rafttimers", "rafttimers/dead")) {
                assertThat(get(member, view).body()).contains("******").doesNotContain("customer", "mailbox", id);
            }
            for (String key : List.of("customer-7", "absent", "")) {
                assertThat(get(member, "rafttimers/find?key=" + key).statusCode())
                        .isEqualTo(403);
                assertThat(post(member, "cancel", "{'task':'send','key':'" + key + "'}")
                                .statusCode())
                        .isEqualTo(403);
            }
            assertThat(member.run("timers", "cancel", "--task=send", "--all-dead")
                            .err())
                    .contains("authenticated caller");
            assertThat(member.succeeds("timers", "--key=customer-7", OPERATOR).out())
                    .contains("mailbox", id);

            member.succeeds("timers", "cancel", "--task=send", "--all-dead", OPERATOR);
            member.run("timers", "retry", "--task=send", "--key=customer-7", OPERATOR);
            assertThat(rows(member, "timers", OPERATOR).findValuesAsString("key"))
                    .containsExactly("customer-8");
            assertThat(member.context()
                            .getBean(InMemoryAuditEventRepository.class)
                            .find("operator", null, "RAFT_OPERATION"))
                    .map(AuditEvent::getData)
                    .containsExactly(
                            Map.of("action", "CANCEL_DEAD_LETTERS", "task", "send", "changed", 1L, "status", 200),
                            Map.of(
                                    "action",
                                    "RETRY_TIMER",
                                    "task",
                                    "send",
                                    "key",
                                    "customer-7",
                                    "changed",
                                    0L,
                                    "status",
                                    409));
        }
    }

    @Test
    @Tag("slow")
    void problemsReachStatusHealthConsoleAndMeters() throws Exception {
        try (WebMember member =
                start(List.of(), "--report.cron=0 0 0 29 2 *", "--management.endpoint.health.show-details=always")) {
            assertThat(gauge(member, "raftify.warnings")).isZero();
            schedule(member, "send", "a", Duration.ZERO);
            schedule(member, "hang", "b", Duration.ZERO);
            try {
                awaitWarnings(member, "deadLetters", "effectsStuck", "taskFull");
                assertThat(gauge(member, "raftify.timers.dead.letters", "task", "send"))
                        .isOne();
                assertThat(gauge(member, "raftify.timers.stuck", "task", "hang"))
                        .isOne();
                assertThat(gauge(member, "raftify.timers.recurring", "task", "report"))
                        .isOne();
                assertThat(gauge(member, "raftify.timers.recurring", "task", "send"))
                        .isZero();
                assertThat(get(member, "health/raftTimers").body())
                        .contains("\"UP\"", "\"deadLetters\":{\"send\":1}", "\"stuck\":{\"hang\":1}");
                EVENTUALLY.untilAsserted(
                        () -> assertThat(member.succeeds("timers").out())
                                .containsPattern("report .*-02-29T00:00:00Z +0 0 0 29 2 \\* in UTC"));
            } finally {
                member.context().getBean(Receiver.class).unblocked.release();
            }
            timers(member).cancelDeadLetters("send");
            awaitWarnings(member);
        }
    }

    @Test
    @Tag("slow")
    void followerListsAndChangesRowsWhileItHasAQuorum() {
        try (LocalCluster cluster = new LocalCluster(
                Application.class,
                directory,
                FreePorts.find(3),
                EXPOSED,
                WRITABLE,
                SHOWN,
                "--raftify.read.timeout=10s")) {
            List<WebMember> members = LocalCluster.IDS.stream()
                    .map(id -> new WebMember(cluster.member(id)))
                    .toList();
            WebMember follower = members.stream()
                    .min(Comparator.comparing(each ->
                            each.context().getBean(RaftNode.class).status().leading()))
                    .orElseThrow();
            List.of("a", "b", "c").forEach(key -> schedule(follower, "send", key, Duration.ZERO));
            schedule(follower, "send", "later", Duration.ofHours(1));
            awaitDeadLetters(follower, 3);
            assertThat(follower.succeeds("timers", "--key=b").out()).contains("mailbox unavailable");

            members.forEach(each -> each.context().getBean(Receiver.class).up = true);
            follower.succeeds("timers", "cancel", "--task=send", "--key=b");
            assertThat(follower.succeeds("timers", "retry", "--task=send", "--all-dead")
                            .out())
                    .contains("Retried 2 dead letters");
            EVENTUALLY.until(() -> timers(follower).size() == 1);
            assertThat(members)
                    .flatMap(each -> each.context().getBean(Receiver.class).received)
                    .containsOnly("a", "c");

            members.stream().filter(each -> !each.equals(follower)).forEach(WebMember::close);
            Run run = follower.run("timers", "cancel", "--task=send", "--key=later");
            assertThat(run.exitCode()).as(run.toString()).isEqualTo(Failure.NOT_YET);
            assertThat(run.err()).contains("not confirmed");
            assertThat(rows(follower, "timers")).hasSize(1);
        }
    }

    @Test
    @Tag("slow")
    void stoppedMemberAnswers503AndKeepsItsMeters() throws Exception {
        try (WebMember member = start(List.of(), WRITABLE)) {
            schedule(member, "send", "a", Duration.ZERO);
            awaitDeadLetters(member, 1);
            schedule(member, "send", "b", Duration.ofHours(1));

            member.context().getBean(RaftNode.class).close();

            for (String view : List.of("rafttimers", "rafttimers/dead", "rafttimers/find?key=a")) {
                assertThat(get(member, view).statusCode()).as(view).isEqualTo(503);
            }
            assertThat(post(member, "retry", "{'task':'send','key':'a'}").statusCode())
                    .isEqualTo(503);
            assertThat(gauge(member, "raftify.timers.dead.letters", "task", "send"))
                    .isOne();
        }
    }

    private WebMember start(List<Class<?>> more, String... arguments) {
        List<Class<?>> sources = new ArrayList<>(List.of(Outbox.class, Receiver.class));
        sources.addAll(more);
        return WebMember.start(
                directory.resolve("n1"),
                sources,
                Stream.concat(Stream.of(EXPOSED, SHOWN), Stream.of(arguments)).toArray(String[]::new));
    }

    private static void schedule(WebMember member, String task, String key, Duration delay) {
        member.context().getBean(Outbox.class).add(task, key.codePoints().toArray(), delay, null);
    }

    private static PendingTimers timers(WebMember member) {
        return member.context().getBean(PendingTimers.class);
    }

    private static void awaitDeadLetters(WebMember member, int count) {
        EVENTUALLY.until(() -> timers(member).details("send").deadLetters() == count);
    }

    private static void awaitWarnings(WebMember member, String... names) {
        RaftNode node = member.context().getBean(RaftNode.class);
        EVENTUALLY.untilAsserted(() -> {
            Map<String, String> warnings = node.warnings();
            assertThat(warnings.keySet()).containsExactlyInAnyOrder(names);
            assertThat(gauge(member, "raftify.warnings")).isEqualTo(names.length);
            String health = get(member, "health/raft").body();
            assertThat(health).contains("\"UP\"");
            for (String view : List.of(
                    health,
                    member.succeeds("status").out(),
                    get(member, "raftconsole?part=DATA").body())) {
                warnings.values().forEach(warning -> assertThat(view).contains(warning));
            }
        });
    }

    private static double gauge(WebMember member, String name, String... tags) {
        return member.context()
                .getBean(MeterRegistry.class)
                .get(name)
                .tags(tags)
                .gauge()
                .value();
    }

    private static JsonNode rows(WebMember member, String... arguments) {
        Run run = member.succeeds(
                Stream.concat(Stream.of(arguments), Stream.of("--json")).toArray());
        return JsonMapper.shared().readTree(run.out()).required("timers");
    }

    private static HttpResponse<String> get(WebMember member, String path) throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create(member.url() + "/actuator/" + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static HttpResponse<String> post(WebMember member, String action, String body)
            throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create(member.url() + "/actuator/rafttimers/" + action))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
