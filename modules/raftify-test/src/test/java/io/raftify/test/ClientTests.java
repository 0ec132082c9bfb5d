package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.node.ClusterClock;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.RaftNode;
import io.raftify.node.StorageType;
import io.raftify.replication.ImportReplicatedBean;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.Advised;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** What {@code cluster.client()} starts, and how long it lasts. */
@Tag("extended")
@NullMarked
@RaftClusterTest(
        nodes = 1,
        storage = StorageType.MEMORY,
        classes = ClientTests.App.class,
        properties = {"raftify.client.timeout=60s", "raftify.proposal.timeout=60s", "shop.name=of the test"})
class ClientTests {

    private static RaftClusterClient shared;
    private static RaftClusterClient ofAMethod;

    @EnableAutoConfiguration
    static class App {
        @Bean
        Stock stock() {
            return new Stock();
        }

        @Bean
        Reports reports() {
            return new Reports();
        }
    }

    static class Reports {
        @ReplicatedQuery
        public int count(List<String> names, boolean fill) {
            if (fill) {
                names.add("pen");
            }
            return names.size();
        }

        @ReplicatedQuery
        public byte[] large() {
            return new byte[5 << 20];
        }
    }

    interface StockApi {
        @ReplicatedCommand("stock.add")
        int add(String thing, int count);

        @ReplicatedQuery
        int available(String thing);
    }

    @EnableAutoConfiguration
    @ImportReplicatedBean(name = "stock", type = StockApi.class)
    static class OtherService {}

    @BeforeAll
    static void startAClient(RaftCluster cluster) {
        shared = cluster.client("shop.name=of the client");
    }

    @AfterAll
    static void onlyTheClientOfAMethodHasEnded() {
        assertThat(shared.running()).isTrue();
        if (ofAMethod != null) {
            assertThatIllegalStateException()
                    .isThrownBy(ofAMethod::context)
                    .withMessageContaining("the test method that started it");
        }
    }

    @Test
    void aQueryFailsIfItsCallerWouldMissPartOfItsResult() {
        Reports reports = shared.bean(Reports.class);

        assertThat(reports.count(new ArrayList<>(List.of("ink")), false)).isOne();
        assertThatIllegalStateException()
                .isThrownBy(() -> reports.count(new ArrayList<>(), true))
                .withMessageContainingAll("query 'reports.count'", "changed an argument");
        assertThatIllegalStateException().isThrownBy(reports::large).withMessageContaining("4 MiB");
    }

    @Test
    void theSameApplicationRunsWithoutAMember(RaftCluster cluster) {
        Stock stock = shared.bean(Stock.class);

        assertThat(stock.add("pen", 5)).isEqualTo(5);
        assertThat(cluster.leader().bean(Stock.class).take("pen")).isEqualTo(4);
        assertThat(stock.available("pen")).isEqualTo(4);
        assertThatThrownBy(() -> stock.take("ink"))
                .isExactlyInstanceOf(Stock.SoldOutException.class)
                .hasMessage("no ink left");
        assertThat(shared.context().getBeanNamesForType(RaftNode.class)).isEmpty();
        assertThat(shared.context().getEnvironment().getProperty("shop.name")).isEqualTo("of the client");
    }

    @Test
    void anotherServiceSharesOnlyAnInterface(RaftCluster cluster) {
        ofAMethod = cluster.client(OtherService.class, "raftify.client.timeout=60s");
        StockApi stock = ofAMethod.bean(StockApi.class);

        assertThat(stock.add("book", 2)).isEqualTo(2);
        assertThat(shared.bean(Stock.class).add("book", 1)).isEqualTo(3);
        assertThat(stock.available("book")).isEqualTo(3);
        assertThat(ofAMethod.context().getBeanNamesForType(Stock.class)).isEmpty();
        assertThat(ofAMethod.context().getEnvironment().getProperty("shop.name"))
                .isNull();
    }

    @Test
    void adviceThatRejectsARetryDoesNotHideThatTheCommandWasApplied(RaftCluster cluster) throws Exception {
        // The cluster then offers sessions, which this advice does not allow.
        cluster.leader()
                .bean(RaftNode.class)
                .upgradeFormat(Duration.ofMinutes(1))
                .join();
        RaftClusterClient client = cluster.client(OtherService.class, "raftify.client.timeout=60s");
        StockApi stock = client.bean(StockApi.class);
        AtomicInteger permits = new AtomicInteger(1);
        MethodInterceptor rateLimit = call -> {
            if (permits.getAndDecrement() > 0) {
                return call.proceed();
            }
            client.loseResponses(0, 0);
            throw new IllegalStateException("too many calls");
        };
        Advised onMember = (Advised) cluster.leader().bean(Stock.class);
        onMember.addAdvice(0, rateLimit);
        OutcomeUnknownException unknown;
        try {
            client.loseResponses(1, 0);
            unknown = assertThatExceptionOfType(OutcomeUnknownException.class)
                    .isThrownBy(() -> stock.add("clip", 5))
                    .actual();
            assertThatThrownBy(unknown::resolve).isInstanceOf(OutcomeUnknownException.class);
            assertThatIllegalStateException()
                    .isThrownBy(() -> stock.add("clip", 1))
                    .withMessage("too many calls");
        } finally {
            onMember.removeAdvice(rateLimit);
        }

        assertThat(unknown.resolve()).isEqualTo(5);
        assertThat(stock.available("clip")).isEqualTo(5);
    }

    @Test
    void advancedTimeHasReachedTheClientsOnReturn(RaftCluster cluster) {
        ClusterClock clock = shared.bean(ClusterClock.class);
        Instant before = clock.instant();

        cluster.advance(Duration.ofHours(2));

        assertThat(clock.instant()).isAfter(before.plus(Duration.ofHours(1)));
    }

    @Test
    void invalidArgumentsAreRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> shared.loseResponses(10, 1));
        assertThatIllegalArgumentException().isThrownBy(() -> shared.loseResponses(Double.NaN, 1));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> shared.cut(new RaftClusterNode("n1", Duration.ZERO)))
                .withMessageContaining("another cluster");
    }
}
