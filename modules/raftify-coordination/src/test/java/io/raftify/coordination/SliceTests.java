package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.test.ReplicatedBeanTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

@ReplicatedBeanTest(properties = TestApplication.ALL_ADAPTERS)
class SliceTests {

    @Configuration(proxyBeanMethods = false)
    @Import(Misuse.class)
    static class Application {}

    @Deterministic(value = "the test needs this mistake", ignore = Deterministic.Kind.THREADS)
    static class Misuse {

        private final RaftLocks locks;
        private final RaftProxyManager buckets;

        @ReplicatedState
        private boolean succeeded;

        Misuse(RaftLocks locks, RaftProxyManager buckets) {
            this.locks = locks;
            this.buckets = buckets;
        }

        @ReplicatedCommand("misuse.lock")
        public void lock() throws InterruptedException {
            succeeded = locks.acquire("lock", MINUTE, MINUTE).isPresent();
        }

        @ReplicatedCommand("misuse.bucket")
        public void readBucket() {
            succeeded = buckets.asAsync().getProxyConfiguration("key").join().isEmpty();
        }

        @ReplicatedQuery
        public boolean consume() {
            return succeeded || Examples.allow(buckets, "key");
        }
    }

    @Test
    void callsFromCommandsAndQueriesAreRejected(@Autowired Misuse misuse, @Autowired RaftLocks locks) throws Exception {
        assertThatThrownBy(misuse::lock).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(misuse::readBucket).hasMessageContaining("@LibraryBean");
        assertThatThrownBy(misuse::consume).isInstanceOf(IllegalStateException.class);
        locks.acquire("lock", MINUTE, Duration.ZERO).orElseThrow().close();
    }
}
