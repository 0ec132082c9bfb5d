package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.context;
import static io.raftify.replication.ReplicationTestSupport.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.config.CacheManagementConfigUtils;

/** Spring registers its caching aspect under a fixed name if the mode is {@code ASPECTJ}. */
@NullMarked
class WovenCacheTests {

    static class Counter {
        @ReplicatedState
        int count;

        @ReplicatedCommand("counter.add")
        public void add() {
            count++;
        }
    }

    static class CachedCounter extends Counter {
        @Cacheable("count")
        @ReplicatedQuery
        public int count() {
            return count;
        }
    }

    private static String startWithAspect(Class<?> bean) {
        return failure(context(bean).withBean(CacheManagementConfigUtils.CACHE_ASPECT_BEAN_NAME, Object.class));
    }

    @Test
    void onlyACacheableMethodIsRefused() {
        assertThat(startWithAspect(CachedCounter.class)).contains("AspectJ", "Remove @Cacheable");
        assertThat(startWithAspect(Counter.class)).isEmpty();
    }
}
