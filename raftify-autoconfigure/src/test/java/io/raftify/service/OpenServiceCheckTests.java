package io.raftify.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.raftify.client.RaftClient;
import io.raftify.client.wire.RaftServiceGrpc;
import io.raftify.client.wire.StatusRequest;
import io.raftify.member.FreePorts;
import io.raftify.transport.grpc.TestAuthority;
import jakarta.servlet.Servlet;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslBundleRegistrar;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.scheduling.support.TaskUtils;
import org.springframework.security.authentication.DefaultAuthenticationEventPublisher;

/** Each member has no replicated bean, so its open port offers nothing. */
@NullMarked
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class OpenServiceCheckTests {

    private static final String REFUSAL = "Anybody who can reach";

    private static SslBundle bundle;

    @EnableAutoConfiguration
    static class Member {
        @Bean
        SslBundleRegistrar serviceBundle() {
            return registry -> registry.registerBundle("service", bundle);
        }
    }

    static class OwnInterceptor implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return next.startCall(call, headers);
        }
    }

    @GlobalServerInterceptor
    static class GlobalInterceptor extends OwnInterceptor {}

    static class AsynchronousEvents {
        @Bean
        SimpleApplicationEventMulticaster applicationEventMulticaster() {
            SimpleApplicationEventMulticaster events = new SimpleApplicationEventMulticaster();
            events.setTaskExecutor(new SimpleAsyncTaskExecutor());
            return events;
        }
    }

    static class IgnoredListenerErrors {
        @Bean
        SimpleApplicationEventMulticaster applicationEventMulticaster() {
            SimpleApplicationEventMulticaster events = new SimpleApplicationEventMulticaster();
            events.setErrorHandler(TaskUtils.LOG_AND_SUPPRESS_ERROR_HANDLER);
            return events;
        }
    }

    static class BrokenServlet {
        @Bean
        @Lazy
        Servlet reports() {
            throw new IllegalStateException("The database is not reachable yet.");
        }
    }

    @BeforeAll
    static void createBundle(@TempDir Path directory) throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        KeyStore key = authority.keyOf("CN=server");
        bundle = SslBundle.of(
                SslStoreBundle.of(key, TestAuthority.PASSWORD, authority.trust()),
                SslBundleKey.of(TestAuthority.PASSWORD));
    }

    @ParameterizedTest
    @CsvSource({
        "port=0, true",
        "address=127.0.0.1, false",
        "ssl.client-auth=require, true",
        "ssl.bundle=service ssl.client-auth=optional, true",
        "ssl.bundle=service ssl.client-auth=require, false",
        "ssl.bundle=service ssl.client-auth=require ssl.enabled=false, true",
        "ssl.bundle=service ssl.client-auth=require ssl.secure=false, true"
    })
    void onlyLoopbackOrCheckedCertificatesCloseTheServer(String settings, boolean refused) {
        String[] arguments = Stream.of(settings.split(" ", -1))
                .map(setting -> "--spring.grpc.server." + setting)
                .toArray(String[]::new);

        assertThat(isRefused(List.of(), arguments)).isEqualTo(refused);
    }

    @Test
    void globalInterceptorMayDenyCalls() {
        assertThat(isRefused(List.of(GlobalInterceptor.class))).isFalse();
    }

    @Test
    void interceptorOfAnotherServiceDeniesNothing() {
        assertThat(isRefused(List.of(OwnInterceptor.class))).isTrue();
    }

    @Test
    void springSecurityRefusesEachCallInstead() {
        assertThat(isRefused(List.of(DefaultAuthenticationEventPublisher.class)))
                .isFalse();
    }

    @Test
    void asynchronousEventsDoNotHideTheRefusal() {
        assertThat(isRefused(List.of(AsynchronousEvents.class))).isTrue();
    }

    @Test
    void serviceRefusesCallsIfAnErrorHandlerHidesTheRefusal() {
        try (ConfigurableApplicationContext member = start(List.of(IgnoredListenerErrors.class));
                RaftClient client = new RaftClient(
                        List.of("127.0.0.1:"
                                + member.getBean(GrpcServerLifecycle.class).getPort()),
                        InsecureChannelCredentials.create(),
                        Duration.ofMinutes(1))) {
            assertThatException()
                    .isThrownBy(() -> client.call("any", "[]"))
                    .withMessageContaining("open to other hosts");
        }
    }

    @Test
    void refusedStartLeavesThePortClosed() {
        int port = FreePorts.one();

        assertThat(isRefused(List.of(), "--spring.grpc.server.port=" + port)).isTrue();

        assertThatExceptionOfType(ConnectException.class)
                .isThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
    }

    @ParameterizedTest
    @CsvSource({"0.0.0.0, false, UNAUTHENTICATED", "0.0.0.0, true, OK", "127.0.0.1, false, OK"})
    void anonymousClientsAreNoOperators(String address, boolean anonymousOperators, Status.Code expected) {
        try (ConfigurableApplicationContext member = start(
                List.of(),
                "--raftify.service.allow-anonymous=true",
                "--raftify.security.allow-anonymous=" + anonymousOperators,
                "--management.endpoints.web.exposure.include=raft",
                "--spring.grpc.server.address=" + address)) {
            ManagedChannel channel = Grpc.newChannelBuilder(
                            "127.0.0.1:"
                                    + member.getBean(GrpcServerLifecycle.class).getPort(),
                            InsecureChannelCredentials.create())
                    .build();
            try {
                Throwable failure = catchThrowable(
                        () -> RaftServiceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance()));

                assertThat(
                                failure == null
                                        ? Status.Code.OK
                                        : Status.fromThrowable(failure).getCode())
                        .isEqualTo(expected);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void beanThatCannotBeCreatedDoesNotStopTheStart(CapturedOutput output) {
        assertThat(isRefused(List.of(BrokenServlet.class), "--spring.grpc.server.address=127.0.0.1"))
                .isFalse();

        assertThat(output.getAll()).contains("could not check the servlets for the gRPC service", "not reachable yet");
    }

    private static boolean isRefused(List<Class<?>> sources, String... arguments) {
        try {
            start(sources, arguments).close();
            return false;
        } catch (RuntimeException failure) {
            assertThat(failure)
                    .hasStackTraceContaining(REFUSAL)
                    .hasStackTraceContaining("raftify.service.allow-anonymous=true");
            return true;
        }
    }

    private static ConfigurableApplicationContext start(List<Class<?>> sources, String... arguments) {
        return new SpringApplicationBuilder(Member.class)
                .sources(sources.toArray(Class<?>[]::new))
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "raftify.node-id=n1",
                        "raftify.storage.type=memory",
                        "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one(),
                        "raftify.service.enabled=true",
                        "spring.grpc.server.port=0")
                .run(arguments);
    }
}
