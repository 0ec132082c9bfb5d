package io.raftify.service;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.servlet.http.HttpServlet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.grpc.server.NettyGrpcServerFactory;

@NullMarked
class UnaryRulesTests {

    /** Stands for the servlet of grpc-java, which Spring gRPC 1.0 registers with a plain registration bean. */
    private static final class GrpcServlet extends HttpServlet {}

    private final ApplicationContextRunner open =
            new ApplicationContextRunner().withPropertyValues("raftify.service.enabled=true");
    private final ApplicationContextRunner secured = open.withBean("springSecurityFilterChain", Object.class);

    @Test
    void aFilterChainTurnsStreamsOffUnlessTheServerIsKnownToBeNative() {
        assertStreams(secured, false);
        assertStreams(withServlet(withNativeServer(secured), new HttpServlet() {}), true);
        assertStreams(secured.withPropertyValues("raftify.service.streams=true"), true);
    }

    @Test
    void aGrpcServletIsRecognizedBesideAnotherServer() {
        assertStreams(withServlet(withNativeServer(secured), new GrpcServlet()), false);
        assertStreams(withNativeServer(secured).withBean(GrpcServlet.class, GrpcServlet::new), false);
        assertStreams(withServlet(open, new GrpcServlet()), true);
    }

    @Test
    void aFilterChainDoesNotConcernAServiceThatOnlyTheTestKitServes() {
        assertStreams(secured.withPropertyValues("raftify.service.enabled=false"), true);
        assertStreams(secured.withPropertyValues("spring.grpc.server.enabled=false"), true);
    }

    private static ApplicationContextRunner withServlet(ApplicationContextRunner runner, HttpServlet servlet) {
        return runner.withBean(ServletRegistrationBean.class, () -> new ServletRegistrationBean<>(servlet, "/*"));
    }

    private static ApplicationContextRunner withNativeServer(ApplicationContextRunner runner) {
        return runner.withBean(
                NettyGrpcServerFactory.class,
                () -> new NettyGrpcServerFactory("127.0.0.1:0", List.of(), null, null, null));
    }

    private static void assertStreams(ApplicationContextRunner runner, boolean expected) {
        runner.run(
                context -> assertThat(new UnaryRules(context).allowsStreams()).isEqualTo(expected));
    }
}
