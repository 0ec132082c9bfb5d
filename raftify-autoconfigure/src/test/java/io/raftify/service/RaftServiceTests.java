package io.raftify.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.InsecureChannelCredentials;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.autoconfigure.RaftifyAutoConfiguration;
import io.raftify.client.CallFailedException;
import io.raftify.client.CallFailedException.Fate;
import io.raftify.client.RaftClient;
import io.raftify.client.wire.ChangeRequest;
import io.raftify.client.wire.LogRequest;
import io.raftify.client.wire.LogResponse;
import io.raftify.client.wire.StatusRequest;
import io.raftify.client.wire.StatusResponse;
import io.raftify.member.FreePorts;
import io.raftify.node.InvalidSettingException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.audit.AuditEvent;
import org.springframework.boot.actuate.audit.listener.AuditApplicationEvent;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.scheduling.annotation.Async;

/** What another program can do with an application, and what it is told. */
class RaftServiceTests {

    private static final String ENABLED = "--raftify.service.enabled=true";
    private static final String EXPOSED = "--management.endpoints.web.exposure.include=raft";
    private static final String UNRESTRICTED = "--management.endpoint.raft.access=unrestricted";

    @TempDir
    static Path directory;

    private static ConfigurableApplicationContext application;
    private static RaftClient program;

    @BeforeAll
    static void start() {
        application = start("shared", ENABLED, EXPOSED, "--raftify.proposal.max-size=64KB");
        program = client(application);
    }

    @AfterAll
    static void stop() {
        program.close();
        application.close();
    }

    private static ConfigurableApplicationContext start(String name, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.grpc.server.port=0",
                "--spring.grpc.server.address=127.0.0.1",
                "--raftify.proposal.timeout=60s",
                "--raftify.node-id=n1",
                "--raftify.data-dir=" + directory.resolve(name),
                "--raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one()));
        arguments.addAll(List.of(more));
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .run(arguments.toArray(String[]::new));
    }

    private static RaftClient client(ConfigurableApplicationContext application) {
        return new RaftClient(
                List.of("127.0.0.1:"
                        + application.getBean(GrpcServerLifecycle.class).getPort()),
                InsecureChannelCredentials.create(),
                Duration.ofMinutes(10));
    }

    private static void assertEnds(Fate fate, String message, ThrowingCallable call) {
        assertThatExceptionOfType(CallFailedException.class)
                .isThrownBy(call)
                .withMessageContaining(message)
                .satisfies(failed -> assertThat(failed.fate()).isEqualTo(fate));
    }

    @Test
    void commandsAndQueriesTakeAndReturnJson() {
        assertThat(program.call("accounts.pay", "[\"ann\", 0.10]")).isEqualTo("0.10");
        assertThat(program.call("accounts.pay", "[\"ann\", 12345678901234567890.20]"))
                .isEqualTo("12345678901234567890.30");

        assertThat(program.query("accounts.balance", "[\"ann\"]")).isEqualTo("12345678901234567890.30");
        assertThat(program.query("accounts.balance", "[\"nobody\"]")).isEqualTo("null");
        assertThat(program.query("accounts.holders", "")).isEqualTo("[\"ann\"]");
    }

    @Test
    void theSameKeyIsTheSameCall() {
        assertThat(program.call("accounts.count", "[1]", "first")).isEqualTo("1");
        assertThat(program.call("accounts.count", "[1]", "first")).isEqualTo("1");
        assertThat(program.call("accounts.count", "[1]", "second")).isEqualTo("2");
        assertThat(program.call("accounts.count", "[1]")).isEqualTo("3");

        assertEnds(Fate.NOT_DONE, "idempotency key", () -> program.call("accounts.count", "[2]", "first"));
    }

    @Test
    void aKeyAmongTheArgumentsGoesFirst() {
        assertThat(program.call("accounts.order", "[\"a\"]", "one")).isEqualTo("1");
        assertThat(program.call("accounts.order", "[\"a\"]", "another")).isEqualTo("1");
        assertThat(program.call("accounts.order", "[null]", "one")).isEqualTo("2");
        assertThat(program.call("accounts.order", "[null]", "one")).isEqualTo("2");
        assertThat(program.call("accounts.order", "[null]", "another")).isEqualTo("3");
    }

    @Test
    void anExceptionComesBackWithItsType() {
        assertEnds(
                Fate.THROWN,
                "java.lang.IllegalStateException: nobody has no account",
                () -> program.call("accounts.close", "[\"nobody\"]"));
        assertEnds(
                Fate.THROWN, "x".repeat(400), () -> program.call("accounts.close", "[\"" + "x".repeat(9_000) + "\"]"));
    }

    @Test
    void resultThatCannotBeSerializedKeepsItsReleasedExceptionName() {
        assertEnds(
                Fate.THROWN,
                "io.raftify.replication.CommandApplication$UnencodableResultException",
                () -> program.call("accounts.statement", "[]"));
    }

    @Test
    void whatCannotBeCalledIsRefusedInWords() {
        assertEnds(Fate.NOT_DONE, "no command 'accounts.steal'", () -> program.call("accounts.steal", "[]"));
        assertEnds(Fate.NOT_DONE, "no command 'accounts.local'", () -> program.call("accounts.local", "[]"));
        assertEnds(Fate.NOT_DONE, "no query 'accounts.local'", () -> program.query("accounts.local", "[]"));
        assertEnds(Fate.NOT_DONE, "is @Async", () -> program.call("accounts.later", "[]"));
    }

    @Test
    void whatTheArgumentsLackIsNamed() {
        assertEnds(Fate.NOT_DONE, "'amount' of pay", () -> program.call("accounts.pay", "[\"ann\", \"much\"]"));
        assertEnds(Fate.NOT_DONE, "'amount' of pay", () -> program.call("accounts.pay", "[\"ann\"]"));
        assertEnds(Fate.NOT_DONE, "more arguments", () -> program.call("accounts.pay", "[\"ann\", 1, 2]"));
        assertEnds(Fate.NOT_DONE, "no JSON array", () -> program.call("accounts.pay", "{}"));
        assertEnds(Fate.NOT_DONE, "'times'", () -> program.call("accounts.count", "[null]"));
        assertEnds(
                Fate.NOT_DONE,
                "65536 are allowed",
                () -> program.call("accounts.close", "[\"" + "x".repeat(70_000) + "\"]"));
    }

    @Test
    void theMemberAndItsLogAreShown() {
        program.call("accounts.pay", "[\"secret\", 1]");

        StatusResponse status = program.ask(member -> member.status(StatusRequest.getDefaultInstance()));
        LogResponse log = program.ask(member -> member.log(LogRequest.getDefaultInstance()));

        assertThat(status.getNodeId()).isEqualTo("n1");
        assertThat(status.getRole()).isEqualTo("LEADER");
        assertThat(status.getAppliedIndex()).isPositive();
        assertThat(log.getEntriesList()).anyMatch(entry -> entry.getCall().startsWith("accounts.pay("));
        assertThat(log.toString()).doesNotContain("secret");
    }

    @Tag("extended")
    @Test
    void theClusterIsChangedOnlyWhereTheActuatorMayChangeIt() {
        ChangeRequest snapshot =
                ChangeRequest.newBuilder().setAction("snapshot").build();
        ChangeRequest leave =
                ChangeRequest.newBuilder().setAction("remove").setNodeId("n1").build();
        assertEnds(
                Fate.NOT_DONE, "management.endpoint.raft.access", () -> program.ask(member -> member.change(snapshot)));

        try (ConfigurableApplicationContext open = start("open", ENABLED, EXPOSED, UNRESTRICTED);
                RaftClient operator = client(open)) {
            operator.call("accounts.count", "[1]");

            assertThat(operator.ask(member -> member.change(snapshot)).getSnapshotIndex())
                    .isPositive();
            assertEnds(Fate.THROWN, "n1 is the only voter", () -> operator.ask(member -> member.change(leave)));
            assertEnds(
                    Fate.NOT_DONE,
                    "'nodeId' is missing",
                    () -> operator.ask(member ->
                            member.change(leave.toBuilder().clearNodeId().build())));
            assertEnds(
                    Fate.NOT_DONE,
                    "no action 'explode'",
                    () -> operator.ask(member ->
                            member.change(leave.toBuilder().setAction("explode").build())));
            assertThat(open.getBean(Audited.class).events)
                    .extracting(event -> event.getType() + " " + event.getData().get("action"))
                    .containsExactly("RAFT_OPERATION SNAPSHOT", "RAFT_OPERATION REMOVE");
        }
    }

    @Tag("extended")
    @Test
    void anApplicationThatDoesNotAskForTheServiceHasNoServer() {
        assertThat(application.getBeanNamesForType(GrpcServerLifecycle.class)).isNotEmpty();
        try (ConfigurableApplicationContext without = start("without")) {
            assertThat(without.getBeanNamesForType(GrpcServerLifecycle.class)).isEmpty();
        }
    }

    @Test
    void withoutAServerTheServiceCannotBeHad() {
        ApplicationContextRunner asked = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        AopAutoConfiguration.class,
                        RaftifyAutoConfiguration.class,
                        RaftifyServiceAutoConfiguration.class))
                .withPropertyValues("raftify.enabled=false", "raftify.service.enabled=true");

        asked.run(context -> assertThat(context).hasSingleBean(BeanService.class));
        asked.withClassLoader(new FilteredClassLoader("org.springframework.boot.grpc"))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOfSatisfying(
                                InvalidSettingException.class,
                                failed -> assertThat(failed.getMessage()).contains("spring-boot-starter-grpc-server")));
    }

    static class Accounts {

        @ReplicatedState
        private final Map<String, BigDecimal> balances = new TreeMap<>();

        @ReplicatedState
        private int count;

        @ReplicatedState
        private int orders;

        @ReplicatedCommand("accounts.pay")
        public BigDecimal pay(CommandContext context, String holder, BigDecimal amount) {
            return balances.merge(holder, amount, BigDecimal::add);
        }

        @ReplicatedCommand("accounts.count")
        public CompletableFuture<Integer> count(int times) {
            count += times;
            return CompletableFuture.completedFuture(count);
        }

        @ReplicatedCommand("accounts.order")
        public int order(@IdempotencyKey String number) {
            return ++orders;
        }

        @ReplicatedCommand("accounts.close")
        public void close(String holder) {
            if (balances.remove(holder) == null) {
                throw new IllegalStateException(holder + " has no account");
            }
        }

        @ReplicatedCommand("accounts.statement")
        public CompletableFuture<List<String>> statement() {
            return CompletableFuture.completedFuture(new AbstractList<>() {
                @Override
                public String get(int index) {
                    throw new IllegalStateException("unreadable");
                }

                @Override
                public int size() {
                    return 1;
                }
            });
        }

        @Async
        @ReplicatedCommand("accounts.later")
        public void later() {
            count++;
        }

        @ReplicatedQuery
        public BigDecimal balance(String holder) {
            return balances.get(holder);
        }

        @ReplicatedQuery
        public List<String> holders() {
            return List.copyOf(balances.keySet()).stream()
                    .filter(each -> each.equals("ann"))
                    .toList();
        }

        public int local() {
            return 1;
        }
    }

    static class Audited implements ApplicationListener<AuditApplicationEvent> {

        final List<AuditEvent> events = new CopyOnWriteArrayList<>();

        @Override
        public void onApplicationEvent(AuditApplicationEvent event) {
            events.add(event.getAuditEvent());
        }
    }

    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        Accounts accounts() {
            return new Accounts();
        }

        @Bean
        Audited audited() {
            return new Audited();
        }
    }
}
