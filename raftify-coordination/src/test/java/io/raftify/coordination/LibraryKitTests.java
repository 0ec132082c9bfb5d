package io.raftify.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.bucket4j.distributed.proxy.AbstractProxyManagerBuilder;
import io.github.bucket4j.tck.AbstractDistributedBucketTest;
import io.github.bucket4j.tck.ProxyManagerSpec;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterTest;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.springframework.context.ApplicationContext;

/** Runs ShedLock's and Bucket4j's own test kits, using the three members in turn. */
@Tag("slow")
@RaftClusterTest(
        classes = TestApplication.class,
        properties = {"raftify.proposal.timeout=20s", "raftify.election.timeout=2s"},
        timeout = "60s")
class LibraryKitTests {

    private static final AtomicInteger TURN = new AtomicInteger();

    @BeforeAll
    static void awaitAdmission(RaftCluster cluster) {
        TestApplication.awaitAdmission(cluster);
    }

    private static ApplicationContext nextMember(RaftCluster cluster) {
        return cluster.nodes().get(TURN.getAndIncrement() % 3).context();
    }

    @Nested
    class ShedLockKit extends AbstractExtensibleLockProviderIntegrationTest {

        private final RaftCluster cluster;

        ShedLockKit(RaftCluster cluster) {
            this.cluster = cluster;
        }

        @Override
        protected ExtensibleLockProvider getLockProvider() {
            return configuration -> RaftLockProvider.create(nextMember(cluster)).lock(configuration);
        }

        @Override
        protected void assertUnlocked(String name) {
            getLockProvider().lock(lockConfig(name)).orElseThrow().unlock();
        }

        @Override
        protected void assertLocked(String name) {
            assertThat(getLockProvider().lock(lockConfig(name))).isEmpty();
        }
    }

    @Nested
    class Bucket4jKit extends AbstractDistributedBucketTest {

        @BeforeAll
        static void describe(RaftCluster cluster) {
            specs = List.of(new ProxyManagerSpec<>(
                            "raftify", () -> UUID.randomUUID().toString(), () -> new ManagerBuilder(cluster))
                    .checkExpiration());
        }
    }

    private static final class ManagerBuilder
            extends AbstractProxyManagerBuilder<String, RaftProxyManager, ManagerBuilder> {

        private final RaftCluster cluster;

        ManagerBuilder(RaftCluster cluster) {
            this.cluster = cluster;
        }

        @Override
        public RaftProxyManager build() {
            return RaftProxyManager.create(nextMember(cluster), getClientSideConfig());
        }

        @Override
        public boolean isExpireAfterWriteSupported() {
            return true;
        }
    }
}
