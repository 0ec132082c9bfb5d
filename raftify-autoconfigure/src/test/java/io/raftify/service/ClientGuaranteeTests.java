package io.raftify.service;

import static io.raftify.service.RawStream.eventually;
import static io.raftify.service.RawStream.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.grpc.InsecureChannelCredentials;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.client.CallFailedException;
import io.raftify.client.CallFailedException.Fate;
import io.raftify.client.ClientOptions;
import io.raftify.client.ClusterConnection;
import io.raftify.client.RaftClient;
import io.raftify.client.wire.Answer;
import io.raftify.client.wire.Failure;
import io.raftify.client.wire.Invocation;
import io.raftify.client.wire.Retry;
import io.raftify.seam.InternalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;

/** A client's command is applied once, and only in its own cluster. */
@NullMarked
@Tag("extended")
class ClientGuaranteeTests {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofSeconds(1);

    private static StreamMember shop;
    private static StreamMember staging;

    private final String name = "[\"" + UUID.randomUUID() + "\"]";

    static class Counters {

        @ReplicatedState
        private final Map<String, Integer> counts = new TreeMap<>();

        @ReplicatedCommand("add")
        public int add(String name) {
            return counts.merge(name, 1, Integer::sum);
        }

        @ReplicatedCommand("bulkhead")
        public int bulkhead(String name) {
            return counts.merge(name, 1, Integer::sum);
        }

        @ReplicatedQuery
        public int count(String name) {
            return counts.getOrDefault(name, 0);
        }
    }

    @Import(Counters.class)
    static class Beans {

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor onAnotherThread() {
            NameMatchMethodPointcutAdvisor advisor =
                    new NameMatchMethodPointcutAdvisor((MethodInterceptor) call -> CompletableFuture.supplyAsync(
                                    () -> {
                                        try {
                                            return call.proceed();
                                        } catch (Throwable thrown) {
                                            throw new CompletionException(thrown);
                                        }
                                    },
                                    task -> new Thread(task).start())
                            .join());
            advisor.setMappedName("bulkhead");
            advisor.setOrder(0);
            return advisor;
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) {
        shop = StreamMember.start(
                directory.resolve("shop"),
                Beans.class,
                "raftify.cluster.name=shop",
                "spring.grpc.server.inbound.message.max-size=2MB");
        staging = StreamMember.start(directory.resolve("staging"), Beans.class, "raftify.cluster.name=staging");
        shop.context().getBean(Counters.class).add("raises the format level");
        eventually(() -> Objects.requireNonNull(
                        shop.context().getBean(CallStreams.class).reports.current())
                .getSessions());
    }

    @AfterAll
    static void stop() {
        shop.close();
        staging.close();
    }

    private static List<String> addresses(StreamMember... members) {
        return Stream.of(members).map(member -> "127.0.0.1:" + member.port()).toList();
    }

    private static RaftClient client(boolean unary, Duration timeout, ClientOptions options, StreamMember... members) {
        return unary
                ? new RaftClient(
                        addresses(members), InsecureChannelCredentials.create(), timeout, channel -> {}, options)
                : new RaftClient(addresses(members), InsecureChannelCredentials.create(), timeout, options);
    }

    private static ClusterConnection connect(StreamMember... members) {
        return new ClusterConnection(addresses(members), InsecureChannelCredentials.create(), channel -> {});
    }

    private Answer add(ClusterConnection connection, Duration timeout) {
        return get(connection.invoke(RawStream.command("add", name).build(), Map.of(), timeout));
    }

    private int countOn(StreamMember member) {
        return member.context().getBean(Counters.class).count(name.substring(2, name.length() - 2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void namedClientSkipsAnotherCluster(boolean unary) {
        try (RaftClient client =
                client(unary, MINUTE, ClientOptions.defaults().withClusterName("shop"), staging, shop)) {
            assertThat(client.call("add", name)).isEqualTo("1");
        }
        assertThat(countOn(staging)).isZero();
    }

    @Tag("slow")
    @Test
    void clientStaysWithTheClusterOfItsFirstAnswerEvenBesideOneOfTheSameName(@TempDir Path directory) {
        try (StreamMember own = StreamMember.start(directory, Beans.class, "raftify.cluster.name=shop");
                ClusterConnection connection = connect(own, staging, shop)) {
            assertThat(add(connection, MINUTE).getJson()).isEqualTo("1");
            eventually(() -> connection.health().serving());
            own.context().close();

            eventually(() ->
                    add(connection, SHORT).hasJson() || connection.health().failing());
            assertThat(countOn(staging) + countOn(shop)).isZero();
            eventually(() -> connection
                    .health()
                    .problems()
                    .toString()
                    .matches(".*cluster 'staging'.*another cluster named 'shop'.*"));
        }
    }

    @Tag("slow")
    @Test
    void clientRefusesAnOlderClusterOfTheSameNameAtItsOnlyAddress(@TempDir Path directory) {
        StreamMember.start(directory.resolve("other"), Beans.class).close();
        try (StreamMember own = StreamMember.start(directory.resolve("own"), Beans.class);
                ClusterConnection connection = connect(own)) {
            int port = own.port();
            assertThat(add(connection, MINUTE).getJson()).isEqualTo("1");
            own.context().close();
            try (StreamMember other =
                    StreamMember.start(directory.resolve("other"), Beans.class, "test.port=" + port)) {
                // Twice as long as a replacement needs to be followed.
                Answer answer = add(connection, Duration.ofSeconds(6));

                assertThat(countOn(other)).isZero();
                assertThat(answer.hasFailure()).isTrue();
                eventually(() -> connection.health().problems().toString().contains("another cluster named"));
            }
        }
    }

    @Tag("slow")
    @Test
    void clientFollowsItsClusterToNewDisks(@TempDir Path directory) {
        try (StreamMember own = StreamMember.start(directory.resolve("before"), Beans.class);
                ClusterConnection connection = connect(own)) {
            int port = own.port();
            var earlier = connection.prepare(
                    RawStream.command("bulkhead", name).setKey(name).build(), Map.of(), false);
            get(earlier.apply(MINUTE));
            for (int i = 0; i < 20; i++) {
                add(connection, MINUTE);
            }
            own.context().close();
            try (StreamMember replaced =
                    StreamMember.start(directory.resolve("after"), Beans.class, "test.port=" + port)) {
                assertThat(add(connection, MINUTE).getJson()).isEqualTo("1");
                assertThat(get(earlier.apply(SHORT)).hasFailure()).isTrue();
                assertThat(countOn(replaced)).isOne();
            }
        }
    }

    @Test
    void keyFollowsAdviceToAnotherThread() {
        try (RawStream stream = shop.open();
                RaftClient unary = client(true, MINUTE, ClientOptions.defaults(), shop);
                RaftClient streaming = client(false, MINUTE, ClientOptions.defaults(), shop)) {
            Invocation.Builder call = RawStream.command("bulkhead", name).setKey(name);
            assertThat(List.of(
                            stream.ask(call).getJson(), stream.ask(call).getJson(), unary.call("bulkhead", name, name)))
                    .containsOnly("1");
            assertThat(streaming.call("bulkhead", name)).isEqualTo("2");
        }
    }

    @Test
    void commandsInASessionStoreNoKeyAndBelongToTheirSecret() {
        InternalNode node = shop.context().getBean(InternalNode.class);
        long keys = node.keyRetention().keys();
        try (RawStream stream = shop.open()) {
            assertThat(Stream.of("a", "a", "b"))
                    .map(secret -> stream.ask(RawStream.command("add", name)
                                    .setKey("unused")
                                    .setRetry(Retry.newBuilder()
                                            .setSessionSecret(ByteString.copyFromUtf8(secret.repeat(16)))
                                            .setSequence(1)))
                            .getJson())
                    .containsExactly("1", "1", "2");
        }
        assertThat(node.keyRetention().keys()).isEqualTo(keys);
    }

    @Test
    void onlyTheFirstCallOfACommandStoresAKey() {
        InternalNode node = shop.context().getBean(InternalNode.class);
        long keys = node.keyRetention().keys();
        try (ClusterConnection connection = connect(shop)) {
            assertThat(Stream.generate(() -> add(connection, MINUTE).getJson()).limit(3))
                    .containsExactly("1", "2", "3");
        }
        assertThat(node.keyRetention().keys()).isEqualTo(keys + 1);
    }

    /** The sizes exceed the limits of a proposal, of this server and of a client. */
    @ParameterizedTest
    @ValueSource(ints = {1_500_000, 3_000_000, 5_000_000})
    void oversizedArgumentIsNeverWorthARetry(int size) {
        String large = "[\"" + "x".repeat(size) + "\"]";
        try (ClusterConnection connection = connect(shop);
                RaftClient client = client(false, MINUTE, ClientOptions.defaults(), shop)) {
            Failure failure = get(connection.invoke(
                            RawStream.command("add", large).build(), Map.of(), MINUTE))
                    .getFailure();
            assertThat(failure.getType()).as(failure.getMessage()).isEqualTo("ProposalTooLargeException");
            assertThat(catchThrowableOfType(CallFailedException.class, () -> client.call("add", large)))
                    .hasMessageContaining("INVALID_ARGUMENT")
                    .returns(Fate.NOT_DONE, CallFailedException::fate);
        }
    }

    @Test
    void closingAClientLetsItsFuturesFinish() {
        List<CompletableFuture<String>> calls;
        try (RaftClient client = client(false, MINUTE, ClientOptions.defaults(), shop)) {
            client.call("add", name);
            calls = Stream.generate(() -> client.callAsync("add", name))
                    .limit(20)
                    .toList();
        }
        assertThat(calls).map(RawStream::get).doesNotHaveDuplicates();
    }

    @Test
    void cancelledCommandIsAppliedOnceHoweverOftenItIsResolved() {
        try (ClusterConnection connection = connect(shop)) {
            var send = connection.prepare(
                    RawStream.command("add", name).setKey(name).build(), Map.of(), false);
            send.apply(MINUTE).cancel(true);

            assertThat(get(send.apply(MINUTE)).getJson()).isEqualTo("1");
            assertThat(get(send.apply(MINUTE)).getJson()).isEqualTo("1");
        }
    }
}
