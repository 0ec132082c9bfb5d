package io.raftify.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.catchException;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.grpc.InsecureChannelCredentials;
import io.raftify.client.RaftClient;
import io.raftify.member.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.util.StringUtils;

/** Runs the starter beside libraries that companies use. Where a message gives advice, the test takes it from the log and follows it. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Runs a shell script")
class StacksTests {

    private static final String SERVICE = "--raftify.service.enabled=true";
    private static final String HTTP_2 = "--server.http2.enabled=true";
    private static final String UNSAFE_REFRESH = "reads a setting that Spring Cloud can refresh";
    private static final String WARN = "raftify.determinism.check=warn";
    private static final String REFRESHED = "A refresh has changed the settings";
    private static final String PART_OF_BUILD = "a change of one counts as another build";

    private static final AtomicInteger TESTS = new AtomicInteger();

    private final List<StackProcess> processes = new ArrayList<>();

    @TempDir
    Path directory;

    private String test = "";

    @BeforeAll
    static void build() throws Exception {
        Stacks.build();
    }

    @BeforeEach
    void nameLogs(TestInfo info) {
        // The rows of a parameterized test share its method.
        test = info.getTestMethod().orElseThrow().getName() + "-" + TESTS.incrementAndGet();
    }

    @AfterEach
    void stop() {
        processes.forEach(StackProcess::close);
    }

    @Test
    void serviceBesideSpringSecurityRefusesAnonymousCallsUntilItIsOpened() throws Exception {
        int port = FreePorts.find(1).get(0);
        StackProcess member = cluster(1).get(0);
        member.with(SERVICE, "--spring.grpc.server.servlet.enabled=false", "--spring.grpc.server.port=" + port);

        member.start(Stacks.jarOf("security"));
        member.awaitResult();
        assertThat(member.http().send("GET", "/").statusCode()).isEqualTo(401);
        String refusal = catchException(() -> addAnonymously(port)).getMessage();

        member.stopGracefully();
        member.start(Stacks.jarOf("security"), "--" + find("protects the port, set (\\S+) there", refusal));
        assertThat(member.awaitResult()).isEqualTo("2");
        assertThat(addAnonymously(port)).isEqualTo("3");
        assertThat(member.http().send("GET", "/").statusCode()).isEqualTo(401);
    }

    @Test
    void servletBesideSpringSecurityRefusesAnonymousCalls() throws Exception {
        StackProcess member = cluster(1).get(0);
        member.with(SERVICE, HTTP_2);

        member.start(Stacks.jarOf("security"));
        member.awaitResult();
        assertThatException()
                .isThrownBy(() -> addAnonymously(member.webPort()))
                .withMessageContaining("UNAUTHENTICATED");

        member.stopGracefully();
        member.start(Stacks.jarOf("security"));
        assertThat(member.awaitResult()).isEqualTo("2");
    }

    @Test
    void servletThatIsOpenToOtherHostsFailsTheStartUntilItIsClosed() throws Exception {
        StackProcess member = cluster(1).get(0);
        member.with(SERVICE, HTTP_2);

        member.start(Stacks.jarOf("servlet"), "--server.address=0.0.0.0");
        assertThat(member.awaitExit()).isNotZero();
        assertThat(member.output()).contains("Anybody who can reach the web server");

        member.start(Stacks.jarOf("servlet"), "--" + find("on this host, set (\\S+)\\. ", member.output()));
        assertThat(member.awaitResult()).isEqualTo("1");
        assertThat(addAnonymously(member.webPort())).isEqualTo("2");
    }

    private static String addAnonymously(int port) {
        try (RaftClient client = new RaftClient(
                List.of("127.0.0.1:" + port), InsecureChannelCredentials.create(), StackProcess.TIMEOUT)) {
            return client.call("counter.add", "[]");
        }
    }

    @Test
    void membersRunWithTheBomOfGoogleCloud() throws Exception {
        List<StackProcess> members = cluster(2);

        for (StackProcess member : members) {
            member.start(Stacks.jarOf("google-cloud"));
        }

        assertThat(members).extracting(StackProcess::awaitResult).containsOnly("hello");
    }

    @ParameterizedTest
    @CsvSource({
        "protobuf, com.google.protobuf:protobuf-bom, 3.25.5",
        "Netty, io.netty:netty-bom, 4.1.130.Final",
        "gRPC, io.grpc:grpc-bom, 1.42.2"
    })
    void oldLibraryIsNamedWithAFixThatWorks(String library, String bom, String version) throws Exception {
        List<StackProcess> members = cluster(2);
        StackProcess first = members.get(0);

        first.start(Stacks.buildWithCompanyBom(bom + ":" + version));
        assertThat(first.awaitExit()).isNotZero();
        assertThat(first.output()).contains("the application has " + library + " " + version + ", which is too old");
        assertThat(first.output()).contains("The cause may be", "another library, such as Guava");

        Path mended = Stacks.buildWithCompanyBom(bom + ":" + version, find("import (\\S+) or later", first.output()));
        for (StackProcess member : members) {
            member.start(mended);
        }
        assertThat(members).extracting(StackProcess::awaitResult).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void refreshOfASettingIsNamedAndItsRemedyLosesNothing() throws Exception {
        List<StackProcess> members = cluster(3);
        for (StackProcess member : members) {
            member.with("--" + WARN);
            configureTill(member, "bound", 1);
            member.start(Stacks.jarOf("spring-cloud"));
        }
        members.forEach(member -> member.get("/total"));
        StackProcess first = members.get(0);
        assertThat(first.output()).containsOnlyOnce(UNSAFE_REFRESH + " (com.example.till.Fees.fee)");
        assertThat(charge(first)).isEqualTo(1);

        configureTill(first, "bound", 1, "shop.banner=sale");
        refresh(first);
        assertThat(first.output()).doesNotContain(REFRESHED);

        for (StackProcess member : members) {
            configureTill(member, "bound", 10);
            refresh(member);
            assertThat(member.output()).containsOnlyOnce(REFRESHED + " [com.example.till.Fees.fee]");
        }
        int total = 1;
        for (StackProcess member : members) {
            member.stopGracefully();
            member.start(Stacks.jarOf("spring-cloud"));
            member.get("/total");
            total += 10;
            assertThat(charge(member)).isEqualTo(total);
        }
        assertThat(members).extracting(member -> member.get("/total").asInt()).containsOnly(total);
    }

    @Test
    void refreshThatReplacesAReplicatedBeanIsNamedByItsCalls() throws Exception {
        StackProcess member = startTill("own", 1);
        assertThat(charge(member)).isEqualTo(1);

        refresh(member);

        assertThat(member.http().send("POST", "/charge").statusCode()).isEqualTo(500);
        assertThat(member.output()).contains("a refresh by Spring Cloud has replaced the original object");
        member.stopGracefully();
        member.start(Stacks.jarOf("spring-cloud"));
        assertThat(member.get("/total").asInt()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"bound, Fees.fee", "map, MapTill.rates", "own, OwnFeeTill.fee"})
    void excludedSettingKeepsItsValueInARefresh(String profile, String setting) throws Exception {
        StackProcess member = cluster(1).get(0);
        configureTill(member, profile, 1);
        member.start(Stacks.jarOf("spring-cloud"));
        assertThat(member.awaitExit()).isNotZero();
        assertThat(member.output()).contains(UNSAFE_REFRESH + " (com.example.till." + setting + ")");
        String exclusion = find("Set (spring\\S+), and", member.output());
        assertThat(exclusion).contains("com.zaxxer.hikari.HikariDataSource");

        member.start(Stacks.jarOf("spring-cloud"), "--" + exclusion);
        member.get("/total");
        configureTill(member, profile, 10);
        refresh(member);

        assertThat(charge(member)).isEqualTo(1);
        assertThat(member.output()).doesNotContain(UNSAFE_REFRESH, REFRESHED);
    }

    @ParameterizedTest
    @CsvSource({
        "bound, never-refreshable, true",
        "map, never-refreshable, true",
        "lookup, Inject the value into a field, true",
        "scoped, Remove @RefreshScope, false",
        "list, Remove @RefreshScope, false"
    })
    void singleMemberKeepsItsChargesThroughARefreshAndAKill(String profile, String advice, boolean partOfBuild)
            throws Exception {
        StackProcess member = startTill(profile, 1);
        assertThat(member.output()).contains(UNSAFE_REFRESH, advice);
        assertThat(member.output().contains(PART_OF_BUILD)).isEqualTo(partOfBuild);
        assertThat(charge(member)).isEqualTo(1);
        configureTill(member, profile, 10);
        refresh(member);
        assertThat(charge(member)).isEqualTo(11);

        member.close();
        member.start(Stacks.jarOf("spring-cloud"));

        assertThat(member.get("/total").asInt()).isEqualTo(11);
        assertThat(charge(member)).isEqualTo(21);
    }

    @Test
    void clientWithoutAWebServerExitsUnderTheBootstrapContext() throws Exception {
        StackProcess client = process();
        configureTill(
                client,
                "bound",
                1,
                "spring.main.web-application-type=none",
                "raftify.client.members=127.0.0.1:" + FreePorts.find(1).get(0));

        client.start(Stacks.jarOf("spring-cloud"), "--spring.cloud.bootstrap.enabled=true");

        assertThat(client.awaitExit()).isZero();
        assertThat(client.output()).contains("This application is a client");
    }

    @Test
    void listenerThatNeedsATransactionFailsTheStart() throws Exception {
        StackProcess member = cluster(1).get(0);

        member.start(Stacks.jarOf("modulith"));
        assertThat(member.awaitExit()).isNotZero();
        assertThat(member.output())
                .contains("Listeners.java:", "ofModule(Placed) of Listeners waits for a transaction");

        member.start(Stacks.jarOf("modulith"), "--" + WARN);

        assertThat(member.awaitResult()).isEqualTo("true");
        assertThat(member.output())
                .containsOnlyOnce("because it waits for a transaction")
                .contains("com.example.orders.Listeners.ofModule is not called", "@EventListener")
                .contains("(fallbackExecution = true)", "@Async", "@Transactional(propagation = REQUIRES_NEW)")
                .doesNotContain("The module's listener was called.");
    }

    @Test
    void codeOfTheApplicationGetsNoUnrelatedTraceFromTheAgent() throws Exception {
        Set<String> exports = ConcurrentHashMap.newKeySet();
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exports.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        collector.start();
        try {
            List<StackProcess> members = cluster(2);
            for (StackProcess member : members) {
                member.withJvmOptions(
                        "-javaagent:" + Stacks.fileOf("opentelemetry", "agent.jar"),
                        "-Dotel.exporter.otlp.endpoint=http://localhost:"
                                + collector.getAddress().getPort());
                member.start(Stacks.jarOf("opentelemetry"));
            }

            assertThat(members)
                    .extracting(StackProcess::awaitResult)
                    .containsOnly("200 calls had a trace, and 0 stages had another.");
            await().atMost(StackProcess.TIMEOUT).until(() -> count("An effect ran", members) >= 800);
            await().atMost(StackProcess.TIMEOUT).until(() -> count("A callback ran", members) == 2);
            assertThat(count("A listener ran", members)).isPositive();
            assertThat(count("in an unrelated trace", members)).isZero();
            await().atMost(StackProcess.TIMEOUT).until(() -> exports.contains("/v1/traces"));
        } finally {
            collector.stop(0);
        }
    }

    @Test
    void httpClientsUseJackson2OnlyIfTheyAreGivenIt() throws Exception {
        StackProcess member = cluster(1).get(0);

        member.start(Stacks.jarOf("jackson2"));
        member.awaitResult();

        assertThat(member.output())
                .contains(
                        "Plain RestTemplate: {\"orderId\":7}",
                        "Plain WebClient: {\"orderId\":7}",
                        "Configured RestTemplate: {\"order_id\":7}",
                        "Configured WebClient: {\"order_id\":7}");
    }

    @Test
    void valuesOfImmutablesWorkWithTheCollectionsOfTheJdk() throws Exception {
        StackProcess member = cluster(1).get(0);

        member.start(Stacks.jarOf("immutables"));

        assertThat(member.awaitResult()).isEqualTo("Basket{items=[pen, ink], discount=5}");
    }

    @Test
    void valueOfImmutablesWithTwoDefaultsIsRefusedInAStoredMap() throws Exception {
        StackProcess member = cluster(1).get(0);

        member.start(Stacks.jarOf("immutables"), "--spring.profiles.active=stored-defaults");

        assertThat(member.awaitExit()).isNotZero();
        assertThat(member.output()).contains("storedDeliveries", "initShim");
    }

    private StackProcess process() throws IOException {
        String name = test + "-" + processes.size();
        StackProcess process = new StackProcess(directory.resolve(name), name);
        processes.add(process);
        return process;
    }

    private List<StackProcess> cluster(int size) throws IOException {
        List<StackProcess> members = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            members.add(process());
        }
        StackProcess.formCluster(members);
        return members;
    }

    /** The startup check would refuse these settings. */
    private StackProcess startTill(String profile, int fee) throws IOException {
        StackProcess member = cluster(1).get(0);
        member.with("--" + WARN);
        configureTill(member, profile, fee);
        member.start(Stacks.jarOf("spring-cloud"));
        member.get("/total");
        return member;
    }

    private static void configureTill(StackProcess till, String profile, int fee, String... further)
            throws IOException {
        till.configure(
                "spring.profiles.active=" + profile,
                "shop.fee=" + fee,
                "shop.rates.pen=" + fee,
                "management.endpoints.web.exposure.include=refresh",
                String.join("\n", further));
    }

    private static int charge(StackProcess till) throws IOException, InterruptedException {
        return till.http().json("POST", "/charge").asInt();
    }

    private static void refresh(StackProcess till) throws IOException, InterruptedException {
        assertThat(till.http().send("POST", "/actuator/refresh").statusCode()).isEqualTo(200);
    }

    private static int count(String text, List<StackProcess> members) throws IOException {
        int count = 0;
        for (StackProcess member : members) {
            count += StringUtils.countOccurrencesOf(member.output(), text);
        }
        return count;
    }

    private static String find(String regex, String output) {
        Matcher matcher = Pattern.compile(regex).matcher(output);
        assertThat(matcher.find()).as("%s in:%n%s", regex, output).isTrue();
        return matcher.group(1);
    }
}
