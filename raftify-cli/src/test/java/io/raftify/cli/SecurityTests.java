package io.raftify.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftify.actuate.RaftEndpoint;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.cli.DataDirectories.Run;
import io.raftify.client.RaftClient;
import io.raftify.client.wire.CallRequest;
import io.raftify.client.wire.ChangeRequest;
import io.raftify.client.wire.LogRequest;
import io.raftify.client.wire.RaftServiceGrpc;
import io.raftify.client.wire.RaftServiceGrpc.RaftServiceBlockingStub;
import io.raftify.client.wire.StatusRequest;
import io.raftify.client.wire.WatchRequest;
import io.raftify.client.wire.WatchServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.client.interceptor.security.BasicAuthenticationInterceptor;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PostAuthorize;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.security.web.server.util.matcher.ServerWebExchangeMatchers;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.module.SimpleModule;

/** The command line and the gRPC service in applications with Spring Security. */
@Tag("extended")
class SecurityTests {

    private static final String SECURED = "--spring.autoconfigure.exclude=";
    private static final String EXPOSED = "--management.endpoints.web.exposure.include=*";
    private static final String OPERATOR = "--user=operator:secret";
    private static final ChangeRequest SNAPSHOT =
            ChangeRequest.newBuilder().setAction("snapshot").build();

    private final SoftAssertions softly = new SoftAssertions();

    @TempDir
    Path directory;

    @AfterEach
    void reportFailures() {
        softly.assertAll();
    }

    private WebMember start(List<Class<?>> sources, String... arguments) {
        return WebMember.start(directory.resolve("n1"), sources, arguments);
    }

    /** An empty user is anonymous. */
    private void expect(Status expected, WebMember member, String user, Consumer<RaftServiceBlockingStub> request) {
        ManagedChannel channel = Grpc.newChannelBuilder(member.service(), InsecureChannelCredentials.create())
                .build();
        RaftServiceBlockingStub stub = RaftServiceGrpc.newBlockingStub(channel);
        Status status = Status.OK;
        try {
            request.accept(
                    user.isEmpty() ? stub : stub.withInterceptors(new BasicAuthenticationInterceptor(user, "secret")));
        } catch (StatusRuntimeException failed) {
            status = failed.getStatus();
        } finally {
            channel.shutdownNow();
        }
        softly.assertThat(status.getCode()).as("%s", status).isEqualTo(expected.getCode());
    }

    private void expect(int exitCode, String error, Run run) {
        softly.assertThat(run.exitCode()).as("%s", run).isEqualTo(exitCode);
        softly.assertThat(run.err()).contains(error);
    }

    private static CallRequest named(String name) {
        return CallRequest.newBuilder().setName(name).build();
    }

    @Test
    void defaultsRejectAnonymousOperationsAndTheCliNamesCsrf() {
        try (WebMember member = start(List.of(Guarded.class), SECURED)) {
            expect(Status.UNAUTHENTICATED, member, "", stub -> stub.change(SNAPSHOT));
            expect(Status.UNAUTHENTICATED, member, "", stub -> stub.status(StatusRequest.getDefaultInstance()));
            expect(Status.UNAUTHENTICATED, member, "", stub -> stub.log(LogRequest.getDefaultInstance()));
            expect(Status.UNAUTHENTICATED, member, "", stub -> stub.call(named("before")));

            member.succeeds("members", OPERATOR);
            expect(Failure.NO_ANSWER, "CSRF", member.run("snapshot", OPERATOR));
            expect(Failure.NO_ANSWER, "rejected the credentials", member.run("snapshot", "--user=operator:wrong"));
            expect(Failure.NO_ANSWER, "--user", member.run("backup", directory.resolve("backup.zip")));
        }
    }

    @Test
    void defaultsRejectAnonymousCommandsQueriesAndStreams() {
        try (WebMember member = start(List.of(Guarded.class), SECURED)) {
            expectOfBeanMethods(Status.UNAUTHENTICATED, member, "");
            expect(
                    Failure.NO_ANSWER,
                    "raftify.service.allow-anonymous",
                    member.run("call", "open", "--service=http://" + member.service()));
            assertThat(member.context().getBean(Vault.class).opened()).isZero();
        }
    }

    @Test
    void interceptorThatChecksNobodyIsNoRule() {
        try (WebMember member =
                start(List.of(Guarded.class, Logging.class), SECURED, "--raftify.service.streams=true")) {
            expectOfBeanMethods(Status.UNAUTHENTICATED, member, "");
        }
    }

    @Test
    void interceptorThatSetsTheCallerAdmitsIt() {
        try (WebMember member =
                start(List.of(Guarded.class, OwnLogin.class), SECURED, "--raftify.service.streams=true")) {
            expectOfBeanMethods(Status.OK, member, "guest");
            expectOfBeanMethods(Status.UNAUTHENTICATED, member, "");
        }
    }

    @Test
    void ruleOfTheApplicationDecidesEvenIfItPermitsAll() {
        try (WebMember member = start(List.of(Guarded.class, PermitAll.class), SECURED)) {
            expectOfBeanMethods(Status.OK, member, "");
            expect(Status.UNAUTHENTICATED, member, "", stub -> stub.change(SNAPSHOT));
        }
    }

    @Test
    void anonymousClientsCanBeAllowedWithoutOpeningTheOperations() {
        try (WebMember member = start(List.of(Guarded.class), SECURED, "--raftify.service.allow-anonymous=true")) {
            expectOfBeanMethods(Status.OK, member, "");
            expect(Status.UNAUTHENTICATED, member, "", stub -> stub.call(named("before")));
            expect(Status.UNAUTHENTICATED, member, "", stub -> stub.change(SNAPSHOT));
            expect(Status.UNAUTHENTICATED, member, "", stub -> stub.status(StatusRequest.getDefaultInstance()));
            expect(Status.UNAUTHENTICATED, member, "", stub -> stub.log(LogRequest.getDefaultInstance()));
        }
    }

    /** Tries {@code Call}, {@code Query}, {@code Watch} and {@code Invoke}. */
    private void expectOfBeanMethods(Status expected, WebMember member, String user) {
        expect(expected, member, user, stub -> stub.call(named("open")));
        expect(expected, member, user, stub -> stub.query(named("vault.opened")));
        expect(
                expected,
                member,
                user,
                stub -> WatchServiceGrpc.newBlockingStub(stub.getChannel())
                        .watch(WatchRequest.getDefaultInstance())
                        .next());
        if (user.isEmpty()) {
            try (RaftClient client = new RaftClient(
                    List.of(member.service()), InsecureChannelCredentials.create(), Duration.ofMinutes(1))) {
                Throwable failure = catchThrowable(() -> client.call("open", "[]"));
                softly.assertThat(String.valueOf(failure)).contains(expected.isOk() ? "null" : "anonymous calls");
            }
        }
    }

    @Test
    void documentedConfigurationAdmitsOnlyOperators() {
        try (WebMember member = start(List.of(Guarded.class, OperatorSecurity.class), SECURED, EXPOSED)) {
            member.addName();
            member.succeeds("snapshot", OPERATOR);
            member.succeeds("backup", directory.resolve("backup.zip"), OPERATOR);
            expect(Failure.NO_ANSWER, "lacks permission", member.run("snapshot", "--user=guest:secret"));
            expect(Status.OK, member, "operator", stub -> stub.change(SNAPSHOT));
            expect(Status.PERMISSION_DENIED, member, "guest", stub -> stub.change(SNAPSHOT));
            expect(Status.UNAUTHENTICATED, member, "", stub -> stub.change(SNAPSHOT));
            member.succeeds("timers", OPERATOR);
            expect(Failure.NO_ANSWER, "lacks permission", member.run("timers", "--user=guest:secret"));

            String service = "--service=http://" + member.service();
            expect(
                    Failure.NO_ANSWER,
                    "PERMISSION_DENIED",
                    member.run("call", "before", service, "--user=guest:secret"));
            expect(Status.PERMISSION_DENIED, member, "guest", stub -> stub.query(named("vault.count")));
            // These three are applied, so their status must not mean "not applied".
            expect(Status.FAILED_PRECONDITION, member, "guest", stub -> stub.call(named("after")));
            expect(Status.FAILED_PRECONDITION, member, "guest", stub -> stub.call(named("inside")));
            expect(Failure.NO_ANSWER, "The command was applied", member.run("call", "unprintable", service, OPERATOR));
            assertThat(member.succeeds("call", "--query", "vault.count", service, OPERATOR)
                            .out())
                    .isEqualToIgnoringNewLines("3");
        }
    }

    @Test
    void manualShowsTheTestedConfiguration() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/raftify/cli/OperatorSecurity.java"));

        assertThat(Files.readString(Path.of("../docs/security.md")))
                .containsIgnoringWhitespaces(source.substring(source.indexOf("@Bean"), source.lastIndexOf('}')));
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"servlet", "reactive"})
    void filterChainThatOmitsTheActuatorDoesNotOpenIt(String stack) {
        Class<?> chain = stack.equals("servlet") ? ApiOnly.class : ReactiveApiOnly.class;
        try (WebMember member = start(
                List.of(chain),
                SECURED,
                EXPOSED,
                "--management.endpoint.raftkeys.access=unrestricted",
                "--spring.main.web-application-type=" + stack)) {
            member.addName();
            for (String command : List.of(
                    "snapshot",
                    "upgrade",
                    "compact",
                    "enable",
                    "repair",
                    "recover --keep=n1",
                    "trust --keep=n1",
                    "remove n1",
                    "keys --budget=1GB")) {
                expect(Failure.NO_ANSWER, "allow-anonymous", member.run((Object[]) command.split(" ", -1)));
            }
            for (RaftEndpoint.Action action : RaftEndpoint.Action.values()) {
                ChangeRequest request =
                        ChangeRequest.newBuilder().setAction(action.name()).build();
                expect(Status.UNAUTHENTICATED, member, "", stub -> stub.change(request));
            }
            expect(Failure.NO_ANSWER, "allow-anonymous", member.run("backup", directory.resolve("backup.zip")));
        }
    }

    @Tag("slow")
    @Test
    void anonymousOperationsCanBeAllowed() {
        try (WebMember member = start(List.of(ApiOnly.class), SECURED, "--raftify.security.allow-anonymous=true")) {
            member.succeeds("snapshot");
            expect(Status.OK, member, "", stub -> stub.change(SNAPSHOT));
        }
    }

    record Unprintable(int value) {}

    static class Vault {

        @ReplicatedState
        private int count;

        @ReplicatedState
        private int opened;

        @ReplicatedCommand("open")
        public void open() {
            opened++;
        }

        @ReplicatedQuery
        public int opened() {
            return opened;
        }

        @PreAuthorize("hasRole('OPERATOR')")
        @ReplicatedCommand("before")
        public void before() {
            count++;
        }

        @PostAuthorize("hasRole('OPERATOR')")
        @ReplicatedCommand("after")
        public void after() {
            count++;
        }

        @ReplicatedCommand(value = "inside", atomic = false)
        public void inside() {
            count++;
            throw new AccessDeniedException("denied");
        }

        @ReplicatedCommand("unprintable")
        public Unprintable unprintable() {
            return new Unprintable(++count);
        }

        @PreAuthorize("hasRole('OPERATOR')")
        @ReplicatedQuery
        public int count() {
            return count;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableMethodSecurity
    static class Guarded {

        @Bean
        Vault vault() {
            return new Vault();
        }

        @Bean
        SimpleModule failingSerializer() {
            return new SimpleModule().addSerializer(Unprintable.class, new ValueSerializer<Unprintable>() {
                @Override
                public void serialize(Unprintable value, JsonGenerator json, SerializationContext context) {
                    throw new IllegalStateException("not printable");
                }
            });
        }

        @Bean
        InMemoryUserDetailsManager users() {
            return new InMemoryUserDetailsManager(
                    User.withUsername("operator")
                            .password("{noop}secret")
                            .roles("OPERATOR")
                            .build(),
                    User.withUsername("guest")
                            .password("{noop}secret")
                            .roles("GUEST")
                            .build());
        }
    }

    @GlobalServerInterceptor
    static class Logging implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return next.startCall(call, headers);
        }
    }

    /** Sets the caller only while the method runs. */
    @GlobalServerInterceptor
    static class OwnLogin implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            boolean known = headers.containsKey(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER));
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                public void onHalfClose() {
                    SecurityContextHolder.getContext()
                            .setAuthentication(known ? new TestingAuthenticationToken("guest", "", "GUEST") : null);
                    try {
                        super.onHalfClose();
                    } finally {
                        SecurityContextHolder.clearContext();
                    }
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class PermitAll {
        @Bean
        @GlobalServerInterceptor
        AuthenticationProcessInterceptor calls(GrpcSecurity grpc) throws Exception {
            return grpc.authorizeRequests(calls -> calls.allRequests().permitAll())
                    .httpBasic(Customizer.withDefaults())
                    .build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class ApiOnly {

        @Bean
        SecurityFilterChain api(HttpSecurity http) {
            return http.securityMatcher("/api/**").build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class ReactiveApiOnly {

        @Bean
        SecurityWebFilterChain api(ServerHttpSecurity http) {
            return http.securityMatcher(ServerWebExchangeMatchers.pathMatchers("/api/**"))
                    .build();
        }
    }
}
