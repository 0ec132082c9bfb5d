package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.replication.CommandUpcaster;
import io.raftify.replication.UnsupportedCommandException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Clients of both versions, while the members change from one version of a command to the next. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        classes = ClientDeploymentTests.App.class,
        freshFor = RaftClusterTest.FreshFor.EACH_METHOD,
        timeout = "120s",
        properties = {"raftify.client.timeout=50s", "raftify.proposal.timeout=60s", "raftify.read.timeout=60s"})
class ClientDeploymentTests {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Set<String> upgraded = ConcurrentHashMap.newKeySet();

    static class Sales {

        @ReplicatedState
        final List<String> sales = new ArrayList<>();

        @ReplicatedQuery
        public List<String> sales() {
            return List.copyOf(sales);
        }
    }

    static class SalesV1 extends Sales {

        @ReplicatedCommand("sales.sell")
        public int sell(String buyer) {
            sales.add(buyer);
            return sales.size();
        }
    }

    static class SalesV2 extends Sales {

        @ReplicatedCommand(value = "sales.sell", version = 2)
        public int sell(String buyer, @Nullable String channel) {
            sales.add(channel == null ? buyer : buyer + " by " + channel);
            return sales.size();
        }
    }

    static class Upgraded implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return upgraded.contains(context.getEnvironment().getProperty("raftify.node-id", ""));
        }
    }

    static class NotUpgraded extends Upgraded {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return !super.matches(context, metadata);
        }
    }

    @EnableAutoConfiguration
    static class App {

        @Bean("sales")
        @Conditional(NotUpgraded.class)
        SalesV1 first() {
            return new SalesV1();
        }

        @Bean("sales")
        @Conditional(Upgraded.class)
        SalesV2 second() {
            return new SalesV2();
        }

        @Bean
        @Conditional(Upgraded.class)
        CommandUpcaster addChannel() {
            return new CommandUpcaster("sales.sell", 1, arguments -> arguments.addNull());
        }
    }

    @EnableAutoConfiguration
    static class NewerApp {

        @Bean
        SalesV2 sales() {
            return new SalesV2();
        }

        @Bean
        CommandUpcaster addChannel() {
            return new CommandUpcaster("sales.sell", 1, arguments -> arguments.addNull());
        }
    }

    @AfterEach
    void rollBack() {
        upgraded.clear();
    }

    private static void upgrade(RaftCluster cluster, RaftClusterNode node) {
        upgraded.add(node.id());
        cluster.restart(node);
        node.awaitReady();
    }

    @Test
    void anOlderClientSellsEachSeatOnceThroughoutTheDeployment(RaftCluster cluster) {
        RaftClusterClient client = cluster.client();
        client.loseResponses(0.05, 1);
        SalesV1 older = client.bean(SalesV1.class);
        SalesV2 newer =
                cluster.client(NewerApp.class, "raftify.client.timeout=3s").bean(SalesV2.class);
        assertThatThrownBy(() -> newer.sell("ann", "web")).isInstanceOf(UnsupportedCommandException.class);
        AtomicInteger sold = new AtomicInteger();
        AtomicBoolean enough = new AtomicBoolean();
        CompletableFuture<Void> seller = CompletableFuture.runAsync(
                () -> {
                    while (!enough.get()) {
                        assertThat(older.sell("buyer " + sold.get())).isEqualTo(sold.incrementAndGet());
                    }
                },
                task -> new Thread(task).start());

        try {
            for (RaftClusterNode node : cluster.nodes()) {
                upgrade(cluster, node);
                int goal = sold.get() + 20;
                await().atMost(PATIENCE).until(() -> sold.get() >= goal || seller.isDone());
            }
        } finally {
            enough.set(true);
        }

        seller.join();
        assertThat(cluster.client(NewerApp.class, "raftify.client.timeout=50s")
                        .bean(SalesV2.class)
                        .sell("ann", "web"))
                .isEqualTo(sold.get() + 1);
        assertThat(older.sales())
                .doesNotHaveDuplicates()
                .hasSize(sold.get() + 1)
                .endsWith("ann by web");
    }

    @Test
    void aRetryThatReachesTheNextVersionGetsTheFirstOutcome(RaftCluster cluster) {
        RaftClusterClient client = cluster.client("raftify.client.timeout=5s");
        SalesV1 older = client.bean(SalesV1.class);
        await().atMost(PATIENCE).ignoreExceptions().until(() -> older.sales().isEmpty());
        client.loseResponses(1, 0);
        OutcomeUnknownException unknown =
                Objects.requireNonNull(catchThrowableOfType(OutcomeUnknownException.class, () -> older.sell("ann")));
        assertThat(cluster.leader().bean(SalesV1.class).sell("bob")).isEqualTo(2);

        cluster.nodes().forEach(node -> upgrade(cluster, node));
        cluster.heal();

        assertThat(await().atMost(PATIENCE)
                        .ignoreException(OutcomeUnknownException.class)
                        .until(unknown::resolve, any -> true))
                .isEqualTo(1);
        assertThat(cluster.leader().bean(SalesV2.class).sales()).containsExactly("ann", "bob");
    }
}
