package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The CLI and the console work whatever the application's Jackson settings are, and scripts still get what those settings produce. */
@NullMarked
@Tag("slow")
class JacksonSettingsTests {

    private static final String EXPOSE_ALL = "--management.endpoints.web.exposure.include=*";

    @TempDir
    Path directory;

    @Test
    void scriptsKeepTheirRenamedFields() throws IOException {
        try (WebMember member = start("--spring.jackson.property-naming-strategy=SNAKE_CASE")) {
            assertCommandsWork(member);
            assertConsoleWorks(member);

            assertThat(get(member, "raft").propertyNames()).contains("node_id").doesNotContain("nodeId");
            assertThat(member.succeeds("snapshot", "--json").out())
                    .contains("snapshot_index")
                    .doesNotContain("snapshotIndex");
        }
    }

    @Test
    void scriptsKeepTheirTimestampsAndOmittedNulls() throws IOException {
        try (WebMember member = start(
                "--spring.jackson.default-property-inclusion=non_null",
                "--spring.jackson.datatype.datetime.write-dates-as-timestamps=true")) {
            member.addName();

            JsonNode log = printed(member, "log");
            assertThat(log.path(0).path("time").isNumber()).as("%s", log).isTrue();
            assertThat(log).isEqualTo(get(member, "raft/log"));
            assertThat(printed(member, "status").path("deployment").propertyNames())
                    .containsExactlyElementsOf(
                            get(member, "raft").path("deployment").propertyNames());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"servlet", "reactive"})
    void commandsWorkWithAnySettings(String stack) throws IOException {
        try (WebMember member = start(
                "--spring.main.web-application-type=" + stack,
                "--management.endpoints.jackson.isolated-json-mapper=false",
                "--management.endpoint.raft.cache.time-to-live=1h",
                "--spring.jackson.property-naming-strategy=UPPER_CAMEL_CASE",
                "--spring.jackson.default-property-inclusion=non_default",
                "--spring.jackson.serialization.wrap-root-value=true",
                "--spring.jackson.serialization.write-single-elem-arrays-unwrapped=true",
                "--spring.jackson.deserialization.unwrap-root-value=true",
                "--spring.jackson.datatype.enum.write-enums-using-index=true",
                "--spring.jackson.datatype.datetime.write-dates-as-timestamps=true")) {
            assertThat(get(member, "raft").propertyNames()).containsExactly("Response");

            assertCommandsWork(member);
            assertConsoleWorks(member);
        }
    }

    @Test
    void standardJsonIsWhatDefaultSettingsProduce() throws IOException {
        try (WebMember member = start()) {
            member.addName();

            for (String view : List.of("raft/log", "raftbackups")) {
                assertThat(get(member, view + "?json=standard")).isEqualTo(get(member, view));
            }
            assertThat(get(member, "raft?json=standard").propertyNames())
                    .containsExactlyElementsOf(get(member, "raft").propertyNames());
        }
    }

    private static void assertCommandsWork(WebMember member) {
        member.context().getBean(TimersCommandTests.Reminders.class).add("a & b", Duration.ofHours(1), null);

        assertThat(member.succeeds("status").out()).contains("n1", "leader");
        assertThat(member.succeeds("members").out()).containsPattern("n1 +leader");
        assertThat(member.succeeds("log").out()).contains("add(").containsPattern("\\d{4}-\\d\\d-\\d\\d");
        assertThat(printed(member, "status").propertyNames()).contains("nodeId");
        assertThat(printed(member, "log").path(0).propertyNames()).contains("index");
        assertThat(member.run("log", "--json", "-n", 1_000_000).err()).contains("must be between");
        assertThat(member.succeeds("snapshot").out()).containsPattern("up to \\d+");
        assertThat(member.succeeds("transfer", "n1").toString()).contains("already the leader");
        assertThat(member.run("log", "-n", 1_000_000).err()).contains("must be between");
        assertThat(member.succeeds("timers").out()).contains("a & b", "Listed 1 of 1");
        member.succeeds("timers", "cancel", "--task=remind & go", "--key=a & b");
        assertThat(member.succeeds("timers").out()).doesNotContain("a & b");
    }

    /** Sends the requests of the console's script, and checks fields that it reads. */
    private static void assertConsoleWorks(WebMember member) throws IOException {
        member.context().getBean(TimersCommandTests.Reminders.class).add("console", Duration.ofHours(1), null);
        assertThat(fetch(member, "raftconsole?part=script", "*/*"))
                .contains(
                        "'?part=data'",
                        "${links.rafttimers}?limit=1&json=standard",
                        "${links.raftlocks}?json=standard");

        JsonNode data = fetchJson(member, "raftconsole?part=data");
        assertThat(data.propertyNames()).contains("snapshotIndex", "failuresTolerated");
        assertThat(data.at("/members/0/role").asString()).isEqualTo("LEADER");
        JsonNode timers = fetchJson(member, data.at("/links/rafttimers").asString() + "?limit=1&json=standard");
        assertThat(timers.at("/tasks/0").propertyNames()).contains("pending", "overdueMillis");
        JsonNode locks = fetchJson(member, data.at("/links/raftlocks").asString() + "?json=standard");
        assertThat(locks.propertyNames()).contains("total", "locks");
    }

    private static JsonNode fetchJson(WebMember member, String view) throws IOException {
        return JsonMapper.shared().readTree(fetch(member, view, "application/json"));
    }

    private static String fetch(WebMember member, String view, String accepted) throws IOException {
        URLConnection connection =
                URI.create(member.url() + "/actuator/" + view).toURL().openConnection();
        connection.setRequestProperty("Accept", accepted);
        try (InputStream in = connection.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static JsonNode printed(WebMember member, String command) {
        return JsonMapper.shared().readTree(member.succeeds(command, "--json").out());
    }

    private WebMember start(String... settings) {
        List<String> arguments = new ArrayList<>(List.of(settings));
        arguments.add(EXPOSE_ALL);
        arguments.add("--management.endpoint.rafttimers.show-values=always");
        arguments.add("--raftify.coordination.enabled=true");
        arguments.add("--management.endpoint.rafttimers.access=unrestricted");
        return WebMember.start(
                directory, List.of(TimersCommandTests.Reminders.class), arguments.toArray(String[]::new));
    }

    private static JsonNode get(WebMember member, String view) throws IOException {
        try (InputStream in =
                URI.create(member.url() + "/actuator/" + view).toURL().openStream()) {
            return JsonMapper.shared().readTree(in);
        }
    }
}
