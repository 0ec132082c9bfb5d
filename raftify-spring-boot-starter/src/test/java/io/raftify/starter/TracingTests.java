package io.raftify.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.CurrentTraceContext;
import brave.propagation.TraceContext;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import io.raftify.service.RaftServiceConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MDC;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** The starter with Spring Boot's auto-configuration for Brave. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class TracingTests {

    private static final List<MutableSpan> spans = new CopyOnWriteArrayList<>();
    private static final List<String> tracesInCommands = new CopyOnWriteArrayList<>();
    private static final AtomicInteger scopes = new AtomicInteger();

    @TempDir
    Path directory;

    @BeforeEach
    void reset() {
        spans.clear();
        tracesInCommands.clear();
        scopes.set(0);
    }

    @Test
    void sampledCallsAreChildSpansOfTheCaller() {
        try (ConfigurableApplicationContext context = start(1, App.class)) {
            inRequest(context, () -> call(context));

            assertThat(spans)
                    .map(MutableSpan::name)
                    .containsExactly("counter.add", "counter.add", "counter.get", "request");
            MutableSpan request = spans.get(3);
            assertThat(spans.subList(0, 3)).map(MutableSpan::parentId).containsOnly(request.id());
            assertThat(spans.get(0).tags())
                    .containsExactlyInAnyOrderEntriesOf(Map.of("command", "counter.add", "outcome", "value"));
            assertThat(spans.get(1).error()).hasMessage("negative");
            assertThat(tracesInCommands).containsExactly(request.traceId(), request.traceId());
        }
    }

    @Test
    void unsampledCallsOpenNoScopeButKeepTheirMetersAndTraceId(CapturedOutput output) {
        try (ConfigurableApplicationContext context = start(0, App.class)) {
            call(context);

            assertThat(scopes).hasValue(0);
            MeterRegistry meters = context.getBean(MeterRegistry.class);
            assertThat(meters.get("raftify.latency")
                            .tag("kind", "command")
                            .timer()
                            .count())
                    .isEqualTo(2);
            assertThat(meters.find("raftify.command").meters()).isEmpty();

            tracesInCommands.clear();
            inRequest(context, () -> {
                call(context);
                assertThat(tracesInCommands).containsOnly(MDC.get("traceId")).doesNotContain("null");
            });
            assertThat(spans).isEmpty();
            assertThat(output.getAll()).doesNotContain("observation handler failed");
        }
    }

    @Test
    void applicationsOwnHandlerGetsUnsampledCalls() {
        try (ConfigurableApplicationContext context = start(0, App.class, OwnHandler.class)) {
            call(context);

            assertThat(context.getBean(OwnHandler.class).stopped)
                    .containsExactly("counter.add", "counter.add", "counter.get");
        }
    }

    @Test
    void aMemberContinuesTheTraceOfAClientAndFollowsItsSampling() throws IOException {
        try (ConfigurableApplicationContext member = start(0, App.class, RaftServiceConfiguration.class)) {
            NettyServerBuilder builder =
                    NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            member.getBeansOfType(BindableService.class).values().forEach(builder::addService);
            Server server = builder.build().start();
            try {
                callAsClient(server, 0);
                assertThat(spans).isEmpty();

                tracesInCommands.clear();
                callAsClient(server, 1);
            } finally {
                server.shutdownNow();
            }
            MutableSpan request = spans.get(spans.size() - 1);
            assertThat(spans.subList(0, spans.size() - 1))
                    .as("three calls, each on the client and on the member")
                    .hasSize(6)
                    .allMatch(span -> request.id().equals(span.parentId()));
            assertThat(tracesInCommands).containsExactly(request.traceId(), request.traceId());
            assertThat(member.getBean(MeterRegistry.class)
                            .get("raftify.latency")
                            .tag("kind", "command")
                            .timer()
                            .count())
                    .isEqualTo(4);
        }
    }

    private static void callAsClient(Server server, int probability) {
        try (ConfigurableApplicationContext client = SpringApplication.run(
                App.class,
                "--raftify.client.members=127.0.0.1:" + server.getPort(),
                "--raftify.client.timeout=60s",
                "--raftify.determinism.check=off",
                "--management.tracing.sampling.probability=" + probability)) {
            inRequest(client, () -> call(client));
        }
    }

    private ConfigurableApplicationContext start(int probability, Class<?>... sources) {
        ConfigurableApplicationContext context = new SpringApplication(sources)
                .run(
                        "--raftify.standalone=true",
                        "--raftify.data-dir=" + directory,
                        "--raftify.determinism.check=off",
                        "--management.tracing.sampling.probability=" + probability);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> context.getBean(RaftNode.class).status().leading());
        return context;
    }

    private static void inRequest(ConfigurableApplicationContext context, Runnable work) {
        Observation.createNotStarted("request", context.getBean(ObservationRegistry.class))
                .observe(work);
    }

    private static void call(ConfigurableApplicationContext context) {
        Counter counter = context.getBean(Counter.class);
        long value = counter.add(1);
        assertThatIllegalStateException().isThrownBy(() -> counter.add(-1));
        assertThat(counter.get()).isEqualTo(value);
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class App {

        @Bean
        Counter counter() {
            return new Counter();
        }

        @Bean
        SpanHandler spanRecorder() {
            return new SpanHandler() {
                @Override
                public boolean end(TraceContext context, MutableSpan span, Cause cause) {
                    return spans.add(span);
                }
            };
        }

        @Bean
        CurrentTraceContext.ScopeDecorator scopeCounter() {
            return (context, scope) -> {
                scopes.incrementAndGet();
                return scope;
            };
        }
    }

    static class OwnHandler extends DefaultTracingObservationHandler {

        final List<String> stopped = new CopyOnWriteArrayList<>();

        OwnHandler(Tracer tracer) {
            super(tracer);
        }

        @Override
        public void onStop(Observation.Context context) {
            super.onStop(context);
            stopped.add(getSpanName(context));
        }
    }

    static class Counter {

        @ReplicatedState
        private long value;

        @ReplicatedCommand("counter.add")
        public long add(int amount) {
            tracesInCommands.add(String.valueOf(MDC.get("traceId")));
            if (amount < 0) {
                throw new IllegalStateException("negative");
            }
            value += amount;
            return value;
        }

        @ReplicatedQuery
        public long get() {
            return value;
        }
    }
}
