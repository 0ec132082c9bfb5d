package io.raftify.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import io.raftify.transport.grpc.TestAuthority;
import jakarta.servlet.Servlet;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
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
import org.springframework.grpc.server.GlobalServerInterceptor;

/** Each member has no replicated bean, so its open port offers nothing. */
@NullMarked
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class OpenServiceWarningTests {

    private static final String WARNING = "Anybody who can reach";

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
    void onlyLoopbackOrCheckedCertificatesCloseTheServer(String settings, boolean warns, CapturedOutput output) {
        start(List.of(settings.split(" ", -1)), Member.class);

        assertThat(output.getAll().contains(WARNING)).isEqualTo(warns);
    }

    @Test
    void globalInterceptorMayDenyCalls(CapturedOutput output) {
        start(List.of(), Member.class, GlobalInterceptor.class);

        assertThat(output.getAll()).doesNotContain(WARNING);
    }

    @Test
    void interceptorOfAnotherServiceDeniesNothing(CapturedOutput output) {
        start(List.of(), Member.class, OwnInterceptor.class);

        assertThat(output.getAll()).containsOnlyOnce(WARNING);
    }

    @Test
    void beanThatCannotBeCreatedDoesNotStopTheStart(CapturedOutput output) {
        start(List.of("address=127.0.0.1"), Member.class, BrokenServlet.class);

        assertThat(output.getAll()).contains("could not check the access to the gRPC service", "not reachable yet");
    }

    private static void start(List<String> serverSettings, Class<?>... sources) {
        try (ConfigurableApplicationContext member = new SpringApplicationBuilder(sources)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "raftify.node-id=n1",
                        "raftify.storage.type=memory",
                        "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one(),
                        "raftify.service.enabled=true",
                        "spring.grpc.server.port=0")
                .run(serverSettings.stream()
                        .map(setting -> "--spring.grpc.server." + setting)
                        .toArray(String[]::new))) {
            assertThat(member.getBean(RaftNode.class).warnings().values())
                    .as("advice fires no alert")
                    .noneMatch(warning -> warning.contains(WARNING));
        }
    }
}
