package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.raftify.testing.Processes;
import io.raftify.testing.QuickStart;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.json.JsonMapper;

/** Arguments as people type them, against an HTTP server whose answers the test chooses. */
class TypedArgumentsTests {

    private static final String STATUS = "{\"nodeId\":\"n1\",\"role\":\"LEADER\"}";

    private HttpServer server;
    private String address;
    private volatile int status = 200;
    private volatile String body = STATUS;
    private volatile String authorization;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress("localhost", 0), 0);
        address = "localhost:" + server.getAddress().getPort();
        server.createContext("/", exchange -> {
            try (exchange) {
                authorization = exchange.getRequestHeaders().getFirst("Authorization");
                exchange.sendResponseHeaders(
                        exchange.getRequestURI().getPath().equals("/actuator/raft") ? status : 404, 0);
                exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost:#",
                "#",
                ":#",
                " HTTP://localhost:#/\r",
                "\"localhost:#\"",
                "localhost:#/actuator/raft",
                "localhost:#//actuator/"
            })
    void addressIsAcceptedInCommonForms(String form) {
        String at = form.replace("#", String.valueOf(server.getAddress().getPort()));

        assertThat(DataDirectories.succeeds("status", "--at", at).out()).contains("leader");
        assertThat(Raftify.commandLine()
                        .parseArgs("--at", at, "Status")
                        .commandSpec()
                        .commandLine()
                        .<Raftify>getCommand()
                        .at())
                .hasPort(server.getAddress().getPort());
    }

    @ParameterizedTest
    @CsvSource({"remove n9, check the name", "add n9 localhost:7409, check its address"})
    void retryThatChangesNothingDoesNotClaimAChange(String line, String advice) {
        AtomicInteger requests = new AtomicInteger();
        server.createContext("/actuator/raft", exchange -> {
            try (exchange) {
                boolean first = requests.getAndIncrement() == 0;
                exchange.sendResponseHeaders(first ? 503 : 200, 0);
                String answer = first ? "{\"detail\":\"no leader\"}" : "{\"nodeId\":\"n1\",\"changed\":false}";
                exchange.getResponseBody().write(answer.getBytes(StandardCharsets.UTF_8));
            }
        });

        DataDirectories.Run run = DataDirectories.succeeds((Object[]) (line + " --at " + address).split(" ", -1));

        assertThat(run.out()).contains(advice).doesNotContain("n9 was");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        status --at=                             | --at
        status --at=ftp://#                      | http or https
        status --at=#,#                          | one member
        status --at=#00                          | one member
        status --at=http:/#                      | one member
        call a --service=                        | --service
        call a --service=#x                      | --service
        status --at=# --timeout=soon             | not a duration
        status --at=# --token=sécret             | printable ASCII
        status --at=# --ca=                      | path is empty
        log --at=# -n 1.5                        | whole number
        log --at=# -n 9999999999                 | out of range
        verify ${DATA}/n1                        | did not expand
        status --at=# @.                         | argument file
        statsu                                   | status
        """)
    void badInputIsAUsageError(String line, String message) {
        DataDirectories.Run run =
                DataDirectories.run((Object[]) line.replace("#", address).split(" ", -1));

        assertThat(run.err()).contains(message).doesNotContain("Exception", "\tat ", "sécret");
        assertThat(run.exitCode()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 409, 500})
    void controlCharactersOfAServerAreEscaped(int code) {
        String text = "a\\u001b[2J\\u009b\\rb\\u202e";
        status = code;
        body = "{\"nodeId\":\"" + text + "\",\"detail\":\"" + text + "\"}";

        DataDirectories.Run run = DataDirectories.run("status", "--at", address);

        assertThat(run.out() + run.err()).contains("a\\u001b[2J\\u009b\\u000db\\u202e");
    }

    @Test
    void escapedJsonKeepsItsValue() {
        body = "{\"nodeId\":\"é😀\\u009b\\n\"}";
        StringWriter ascii = new StringWriter();

        Terminal.of(ascii, StandardCharsets.US_ASCII)
                .print(DataDirectories.succeeds("status", "--json", "--at", address)
                        .out());

        assertThat(ascii.toString()).isASCII();
        assertThat(JsonMapper.shared().readTree(ascii.toString()))
                .isEqualTo(JsonMapper.shared().readTree(body));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "<html>", "{\"nodeId\":{}}"})
    void answerOfAnotherProgramIsAnError(String answer) {
        body = answer;

        DataDirectories.Run run = DataDirectories.run("status", "--at", address);

        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(run.err()).contains("Check").doesNotContain("\tat ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        add n4 127.0.0.1     | Use HOST:PORT
        backup absent/x.zip  | Create it first
        locks                | raftify-coordination
        """)
    void errorNamesTheAction(String line, String action) {
        DataDirectories.Run run = DataDirectories.run((Object[]) (line + " --at " + address).split(" ", -1));

        assertThat(run.err()).contains(action).doesNotContain("Exception");
        assertThat(run.exitCode()).isNotZero();
    }

    @Test
    void statusNamesUnreachablePeersAndALostQuorum() {
        String peers = """
                {"nodeId":"n1","role":"FOLLOWER","peers":[
                  {"nodeId":"n2","voter":true,"connected":%s},
                  {"nodeId":"n3","voter":true,"connected":false,"address":"c:3","lastError":"refused"}]}""";
        body = peers.replace("%s", "true");
        assertThat(DataDirectories.succeeds("status", "--at", address).out())
                .contains("n3 at c:3: refused")
                .doesNotContain("n2", "no quorum");

        body = peers.replace("%s", "false");
        assertThat(DataDirectories.succeeds("status", "--at", address).out()).contains("no quorum", "1 of 3 voters");
    }

    @Test
    void statusNamesLowDiskSpace() {
        body = """
                {"nodeId":"n1","role":"FOLLOWER","storage":{"type":"file","full":"only 3 MiB are free"}}""";

        assertThat(DataDirectories.succeeds("status", "--at", address).out())
                .containsPattern("diskFull +only 3 MiB are free");
    }

    @Test
    void credentialsAreAcceptedAsPasted() {
        DataDirectories.succeeds("status", "--at", address, "--token", "Bearer abc\r\n");
        assertThat(authorization).isEqualTo("Bearer abc");

        assertThat(DataDirectories.succeeds("members", "--at", "ann:pw@" + address, "--token", "")
                        .out())
                .doesNotContain("pw");
        assertThat(authorization).isEqualTo("Basic YW5uOnB3");
    }

    @Test
    @Tag("slow")
    @Timeout(120)
    void answerThatNeverEndsIsGivenUp() {
        server.createContext("/actuator/raft", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
        });

        DataDirectories.Run run = DataDirectories.run("status", "--at", address);

        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(run.err()).contains("No answer", "30 s");
    }

    @Test
    @Tag("slow")
    void usageDoesNotShowCredentialsFromTheEnvironment() throws Exception {
        ProcessBuilder builder = Processes.java(QuickStart.options(), Raftify.class, List.of("call"));
        builder.environment().put("RAFTIFY_AT", "ann:hunter%32@" + address);
        builder.environment().put("RAFTIFY_SERVICE", "ann:hunter2@" + address);

        assertThat(Processes.run(builder, Duration.ofMinutes(2)).output())
                .contains("Usage: raftify call")
                .doesNotContain("hunter");
    }

    @Test
    void durationsTakeUnitsAndPathsTakeATilde() {
        assertThat(List.of("90", "90s", "1m30s", "1 min 30 seconds", "PT1M30S", "89500ms"))
                .map(new ArgumentTypes.Seconds()::convert)
                .containsOnly(90L);
        assertThat(ArgumentTypes.path("~/ca.pem")).isEqualTo(Path.of(System.getProperty("user.home"), "ca.pem"));
    }

    @Test
    void everySubcommandHasHelp() {
        CommandLine root = Raftify.commandLine();

        assertThat(root.getSubcommands().keySet())
                .allSatisfy(name -> assertThat(
                                root.parseArgs(name, "--help").subcommand().isUsageHelpRequested())
                        .isTrue());
    }

    @Test
    void randomTextIsConvertedOrRejectedWithAMessage() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<String> pieces = List.of(
                "http",
                "://",
                ":",
                "/",
                "[",
                "]",
                "@",
                "%",
                " ",
                "'",
                "-",
                "9",
                "999999999",
                "d",
                "ms",
                "pt",
                "\0",
                "a");
        List<Consumer<String>> converters = List.of(
                ArgumentTypes::duration,
                ArgumentTypes::path,
                text -> ArgumentTypes.requireAddress("--at", ArgumentTypes.url(text)));
        for (int round = 0; round < 2_000; round++) {
            String text = random.ints(random.nextInt(7), 0, pieces.size())
                    .mapToObj(pieces::get)
                    .collect(Collectors.joining());
            for (Consumer<String> converter : converters) {
                try {
                    converter.accept(text);
                } catch (RuntimeException rejected) {
                    assertThat(rejected).as(text).isInstanceOfAny(TypeConversionException.class, Failure.class);
                }
            }
        }
    }
}
