package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedQuery;
import io.raftify.member.FreePorts;
import io.raftify.node.RaftNode;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;

@Tag("extended")
@NullMarked
class CachedCallTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RaftifyAutoConfiguration.class))
            .withPropertyValues(
                    "raftify.node-id=n1",
                    "raftify.storage.type=memory",
                    "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one());

    static class Cached {
        @Cacheable("prices")
        @ReplicatedQuery
        public int price(String sku) {
            return sku.length();
        }
    }

    static class Evicting {
        @CacheEvict("prices")
        @ReplicatedQuery
        public int price(String sku) {
            return sku.length();
        }
    }

    @Test
    void onlyReadingFromACacheIsReported() {
        runner.withBean(Cached.class)
                .run(context -> assertThat(
                                context.getBean(RaftNode.class).warnings().get("cachedCall"))
                        .contains("price(String)", "@Cacheable"));
        runner.withBean(Evicting.class)
                .run(context ->
                        assertThat(context.getBean(RaftNode.class).warnings()).doesNotContainKey("cachedCall"));
    }
}
