package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.NestedAdviceTests.Caching;
import io.raftify.testnode.SingleMemberNode;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.context.ApplicationContext;
import org.springframework.stereotype.Component;

@NullMarked
@ExtendWith(OutputCaptureExtension.class)
class CachedCallsTests {

    @Test
    void queriesAndCommandsAlwaysRun() {
        context(Caching.class, Stock.class, Totals.class).run(context -> {
            assertNothingIsCached(context);
            assertThat(context.getBean(SingleMemberNode.class).warnings()).isEmpty();
        });
    }

    @Test
    void theyAlsoRunForAClient() {
        LoopbackMember.client(Caching.class, Stock.class, Totals.class).run(CachedCallsTests::assertNothingIsCached);
    }

    @Test
    void theyAlsoRunForAnImportedBean() {
        LoopbackMember.client(Stock.class)
                .withAllowBeanDefinitionOverriding(true)
                .withUserConfiguration(Importer.class, Caching.class)
                .run(context -> {
                    RemoteStock stock = context.getBean(RemoteStock.class);
                    assertThat(List.of(stock.add(), stock.plain(), stock.add(), stock.plain()))
                            .containsExactly(1, 1, 2, 2);
                });
    }

    private static void assertNothingIsCached(ApplicationContext context) {
        Stock stock = context.getBean(Stock.class);
        Totals totals = context.getBean(Totals.class);
        for (int expected = 1; expected <= 2; expected++) {
            assertThat(List.of(
                            stock.add(),
                            stock.plain(),
                            stock.composed(),
                            stock.declared(),
                            stock.synchronously(),
                            stock.later().join(),
                            stock.combined(),
                            totals.total()))
                    .containsOnly(expected);
        }
    }

    @Test
    void otherOperationsAndOtherMethodsKeepTheCache() {
        context(Caching.class, Stock.class).run(context -> {
            Stock stock = context.getBean(Stock.class);
            Cache labels =
                    Objects.requireNonNull(context.getBean(CacheManager.class).getCache("labels"));
            assertThat(stock.label("a")).isEqualTo("a");
            assertThat(labels.get("a", String.class)).isEqualTo("a");

            stock.add();
            stock.combined();

            assertThat(labels.get("a")).isNull();
            assertThat(labels.get("latest", Integer.class)).isOne();
        });
    }

    @Test
    void theStartSaysSoOnce(CapturedOutput output) {
        context(Caching.class, Stock.class, Totals.class).run(context -> {
            assertNothingIsCached(context);
            assertThat(output.getAll().lines().filter(line -> line.contains("@Cacheable")))
                    .singleElement()
                    .asString()
                    .contains("skipped", "Stock.add()", "Stock.plain()", "Totals.total()")
                    .doesNotContain("label");
        });
    }

    @Test
    void theStartSaysNothingIfCachingIsOff(CapturedOutput output) {
        context(Stock.class).run(context -> assertThat(output).doesNotContain("@Cacheable"));
    }

    @Cacheable("composed")
    @Retention(RetentionPolicy.RUNTIME)
    @interface Remembered {}

    interface Counted {
        @Cacheable("declared")
        int declared();
    }

    @Cacheable("remote")
    interface RemoteStock {
        @ReplicatedCommand("stock.add")
        int add();

        @Cacheable("plain")
        @ReplicatedQuery
        int plain();
    }

    @ImportReplicatedBean(name = "stock", type = RemoteStock.class)
    static class Importer {}

    @Component("stock")
    static class Stock implements Counted {
        @ReplicatedState
        private int count;

        @Cacheable("add")
        @ReplicatedCommand("stock.add")
        public int add() {
            return ++count;
        }

        @Cacheable("plain")
        @ReplicatedQuery
        public int plain() {
            return count;
        }

        @Remembered
        @ReplicatedQuery
        public int composed() {
            return count;
        }

        @Override
        @ReplicatedQuery
        public int declared() {
            return count;
        }

        @Cacheable(cacheNames = "sync", sync = true)
        @ReplicatedQuery
        public int synchronously() {
            return count;
        }

        @Cacheable("later")
        @ReplicatedQuery
        public CompletableFuture<Integer> later() {
            return CompletableFuture.completedFuture(count);
        }

        @org.springframework.cache.annotation.Caching(
                cacheable = @Cacheable("combined"),
                evict = @CacheEvict(cacheNames = "labels", key = "'a'"),
                put = @CachePut(cacheNames = "labels", key = "'latest'"))
        @ReplicatedQuery
        public int combined() {
            return count;
        }

        @Cacheable("labels")
        public String label(String name) {
            return name;
        }
    }

    @Cacheable("totals")
    static class Totals {
        private final Stock stock;

        Totals(Stock stock) {
            this.stock = stock;
        }

        @ReplicatedQuery
        public int total() {
            return stock.plain();
        }

        @ReplicatedCommand("totals.take")
        public int take() {
            return stock.plain();
        }
    }
}
