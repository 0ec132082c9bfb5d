package io.raftify.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.client.wire.Changes;
import io.raftify.client.wire.WatchRequest;
import io.raftify.client.wire.WatchServiceGrpc;
import io.raftify.member.FreePorts;
import io.raftify.node.ClusterClock;
import io.raftify.node.RaftNode;
import io.raftify.node.ReadUnavailableException;
import io.raftify.replication.ClientCustomizer;
import io.raftify.replication.EventDelivery;
import io.raftify.replication.Resync;
import io.raftify.replication.StateWatch;
import io.raftify.replication.events.EventFeed;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.security.authorization.method.AuthorizationManagerBeforeMethodInterceptor;

/** One member and its clients, over gRPC on loopback. */
@NullMarked
class WatchTests {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final String RESYNC = "resync";
    private static final String SERVICE = "--raftify.service.enabled=true";

    @TempDir
    Path directory;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    record Counted(int count, String text) {}

    static class Counter {
        @ReplicatedState
        private int count;

        @ReplicatedCommand("counter.add")
        public int add(int characters, @Nullable CommandContext context) {
            if (context != null) {
                context.publish(new Counted(++count, "x".repeat(characters)));
                context.publish(List.of("neither requested nor serializable"));
            }
            return count;
        }

        @ReplicatedQuery
        public int count() {
            return count;
        }
    }

    static class Listeners {
        final List<Object> seen = new CopyOnWriteArrayList<>();

        @EventListener
        void counted(Counted event) {
            seen.add(event.count());
        }

        @EventListener(Resync.class)
        void resync() {
            seen.add(RESYNC);
        }
    }

    @EnableAutoConfiguration
    static class Application {
        @Bean
        Counter counter() {
            return new Counter();
        }
    }

    static class MethodSecurity {
        @Bean
        static AuthorizationManagerBeforeMethodInterceptor preAuthorize() {
            return AuthorizationManagerBeforeMethodInterceptor.preAuthorize();
        }
    }

    @GlobalServerInterceptor
    static class RuleForQuery implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (call.getMethodDescriptor().getFullMethodName().endsWith("/Query")
                    && !headers.keys().contains("token")) {
                call.close(Status.UNAUTHENTICATED, new Metadata());
                return new ServerCall.Listener<>() {};
            }
            return next.startCall(call, headers);
        }
    }

    static class Token implements ClientCustomizer {
        @Override
        public Map<String, String> headers() {
            return Map.of("token", "valid");
        }
    }

    @AfterEach
    void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private ConfigurableApplicationContext start(List<Class<?>> beans, List<String> arguments) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .sources(beans.toArray(Class<?>[]::new))
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .run(arguments.toArray(String[]::new));
        open.push(context);
        return context;
    }

    private ConfigurableApplicationContext member(List<Class<?>> beans, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.grpc.server.address=127.0.0.1",
                "--spring.grpc.server.port=0",
                "--spring.grpc.server.shutdown.grace-period=10m",
                "--raftify.proposal.timeout=60s",
                "--raftify.node-id=n1",
                "--raftify.data-dir=" + directory,
                "--raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one()));
        arguments.addAll(List.of(more));
        ConfigurableApplicationContext member = start(beans, arguments);
        member.getBean(RaftNode.class).readIndex(MINUTE).join();
        return member;
    }

    private ConfigurableApplicationContext client(int port, String timeout, Class<?>... beans) {
        return start(
                List.of(beans),
                List.of(
                        "--spring.grpc.server.enabled=false",
                        "--raftify.client.members=127.0.0.1:" + port,
                        "--raftify.client.timeout=" + timeout,
                        "--raftify.client.allow-insecure=true"));
    }

    private static int port(ConfigurableApplicationContext member) {
        return member.getBean(GrpcServerLifecycle.class).getPort();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(MINUTE).pollInterval(Duration.ofMillis(20)).untilAsserted(assertion);
    }

    private static List<Object> connected(ConfigurableApplicationContext client) {
        List<Object> seen = client.getBean(Listeners.class).seen;
        eventually(() -> assertThat(seen).contains(RESYNC));
        return seen;
    }

    /** Repeats the command, because a pause of this JVM may replace its event with a Resync. */
    private static void assertReceives(ConfigurableApplicationContext member, List<Object> seen) {
        List<Object> sent = new ArrayList<>();
        eventually(() -> {
            sent.add(member.getBean(Counter.class).add(0, null));
            assertThat(seen).containsAnyElementsOf(sent);
        });
    }

    private record Reader(ClientCall<?, ?> call, CompletableFuture<Status> closed) {
        /** A client learns the status only after it has read the frames that arrived. */
        Status.Code end() throws Exception {
            call.request(Integer.MAX_VALUE);
            return closed.get(1, TimeUnit.MINUTES).getCode();
        }
    }

    /** Reads one frame, and then no more. */
    private Reader stalledReader(int port) throws InterruptedException {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .flowControlWindow(1024)
                .build();
        open.push(channel::shutdownNow);
        CompletableFuture<Status> closed = new CompletableFuture<>();
        CountDownLatch answered = new CountDownLatch(1);
        ClientCall<WatchRequest, Changes> call =
                channel.newCall(WatchServiceGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Changes frame) {
                        answered.countDown();
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        closed.complete(status);
                        answered.countDown();
                    }
                },
                new Metadata());
        call.sendMessage(
                WatchRequest.newBuilder().addEventTypes(Counted.class.getName()).build());
        call.halfClose();
        call.request(1);
        assertThat(answered.await(1, TimeUnit.MINUTES)).isTrue();
        return new Reader(call, closed);
    }

    /** Serves only Watch, with other limits, and counts its calls. */
    private int serve(ConfigurableApplicationContext member, WatchService.Limits limits, AtomicInteger calls)
            throws IOException {
        WatchService service = new WatchService(
                member,
                new UnaryRules(member),
                new MemberReports(
                        member.getBean(InternalNode.class),
                        new ServiceAddresses(null, member),
                        List::of,
                        member.getEnvironment()),
                member.getBean(EventFeed.class),
                () -> "",
                limits);
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerInterceptors.intercept(service, new ServerInterceptor() {
                    @Override
                    public <Q, A> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                        calls.incrementAndGet();
                        return next.startCall(call, headers);
                    }
                }))
                .build()
                .start();
        open.push(server::shutdownNow);
        open.push(service);
        return server.getPort();
    }

    @Test
    void clientOpensItsStreamWhenItNeedsOneAndWaitersDoNotBlockEachOther() throws Exception {
        var member = member(List.of(), SERVICE);
        var client = client(port(member), "60s");
        Counter counter = client.getBean(Counter.class);
        counter.add(0, null);
        assertThat(member.getBean(EventDelivery.class).streams()).isZero();

        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        StateWatch watch = client.getBean(StateWatch.class);
        Future<Integer> slow = watch.until(counter::count, count -> count > 1 && unblocked.join(), MINUTE);
        Future<Integer> fast = watch.until(counter::count, count -> count == 3, MINUTE);
        counter.add(0, null);
        counter.add(0, null);
        assertThat(fast.get()).isEqualTo(3);
        unblocked.complete(true);
        assertThat(slow.get()).isGreaterThan(1);

        ClusterClock onMember = member.getBean(ClusterClock.class);
        assertThat(client.getBean(ClusterClock.class).instant())
                .isBetween(onMember.instant().minus(MINUTE), onMember.instant().plusSeconds(10));

        List<Object> late = new CopyOnWriteArrayList<>();
        client.addApplicationListener(ApplicationListener.forPayload(event -> {
            if (event instanceof Counted counted) {
                late.add(counted.count());
            }
        }));
        assertReceives(member, late);
    }

    @Test
    @Tag("extended")
    void clientWithoutAMemberStartsAndReportsWhy() {
        var client = client(FreePorts.one(), "100ms", Listeners.class);

        eventually(() ->
                assertThat(client.getBean(EventDelivery.class).streamProblem()).contains("UNAVAILABLE"));
        assertThatThrownBy(() -> {
                    Instant unused = client.getBean(ClusterClock.class).instant();
                })
                .isInstanceOf(ReadUnavailableException.class)
                .hasMessageContaining("no member has reported it");
        assertThat(client.getBean(Listeners.class).seen).isEmpty();
    }

    @Test
    @Tag("extended")
    void applicationWhoseMemberIsDisabledStartsAndRefusesTheStream() throws Exception {
        var disabled = start(
                List.of(),
                List.of(
                        SERVICE,
                        "--raftify.enabled=false",
                        "--spring.grpc.server.address=127.0.0.1",
                        "--spring.grpc.server.port=0"));

        assertThat(stalledReader(port(disabled)).end()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    @Tag("extended")
    void methodSecurityWithholdsEventsByDefault() {
        var member = member(List.of(MethodSecurity.class), SERVICE);
        var client = client(port(member), "60s", Listeners.class);
        List<Object> seen = connected(client);
        member.getBean(Counter.class).add(0, null);

        eventually(() -> assertThat(seen).hasSizeGreaterThan(1).containsOnly(RESYNC));
        eventually(() -> assertThat(client.getBean(EventDelivery.class).streamProblem())
                .contains("'preAuthorize'", "raftify.service.events=true"));
    }

    @Test
    @Tag("extended")
    void ruleForQueriesAlsoGuardsTheStream() {
        var member = member(
                List.of(RuleForQuery.class),
                SERVICE,
                "--raftify.service.events=true",
                "--raftify.service.streams=true");
        var anonymous = client(port(member), "60s", Listeners.class);

        assertReceives(member, connected(client(port(member), "60s", Listeners.class, Token.class)));
        eventually(() -> assertThat(anonymous.getBean(EventDelivery.class).streamProblem())
                .contains("UNAUTHENTICATED", "RaftService/Query"));
        assertThat(anonymous.getBean(Listeners.class).seen).isEmpty();
    }

    @Test
    @Tag("slow")
    void stalledReaderDelaysNeitherOtherClientsNorTheShutdown() throws Exception {
        var member = member(List.of(), SERVICE);
        List<Object> seen = connected(client(port(member), "60s", Listeners.class));
        Reader stalled = stalledReader(port(member));
        for (int i = 0; i < 20; i++) {
            member.getBean(Counter.class).add(500_000, null);
        }
        assertReceives(member, seen);
        assertThat(member.getBean(EventDelivery.class).streams()).isGreaterThanOrEqualTo(2);

        CompletableFuture.runAsync(member::close).get(20, TimeUnit.SECONDS);
        assertThat(stalled.end()).isEqualTo(Status.Code.CANCELLED);
    }

    @Test
    @Tag("slow")
    void streamsAreLimitedAndAStalledOneLosesItsPlace() throws Exception {
        var member = member(List.of(), "--spring.grpc.server.enabled=false");
        int port = serve(member, new WatchService.Limits(1, MINUTE, Duration.ofSeconds(2)), new AtomicInteger());
        Reader stalled = stalledReader(port);
        assertThat(stalledReader(port).end()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);

        member.getBean(Counter.class).add(500_000, null);
        eventually(
                () -> assertThat(member.getBean(EventDelivery.class).streams()).isZero());
        assertThat(stalled.end()).isEqualTo(Status.Code.CANCELLED);
        assertReceives(member, connected(client(port, "60s", Listeners.class)));
    }

    @Test
    @Tag("slow")
    void streamThatReachesItsAgeContinuesWithoutAGap() throws Exception {
        var member = member(List.of(), "--spring.grpc.server.enabled=false");
        AtomicInteger calls = new AtomicInteger();
        int port = serve(member, new WatchService.Limits(10, Duration.ofMillis(100), MINUTE), calls);
        List<Object> seen = connected(client(port, "60s", Listeners.class));
        List<Object> expected = new ArrayList<>(List.of(RESYNC));
        for (int first = calls.get(); calls.get() < first + 10; ) {
            expected.add(member.getBean(Counter.class).add(0, null));
        }

        eventually(() -> assertThat(seen).isEqualTo(expected));
    }
}
