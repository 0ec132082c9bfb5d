package io.raftify.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.bucket4j.distributed.proxy.AbstractProxyManagerBuilder;
import io.github.bucket4j.tck.AbstractDistributedBucketTest;
import io.github.bucket4j.tck.ProxyManagerSpec;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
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
        properties = {
            TestApplication.SERVE_CLIENTS,
            "raftify.client.timeout=20s",
            "raftify.proposal.timeout=20s",
            "raftify.election.timeout=2s"
        },
        timeout = "60s")
class LibraryKitTests {

    private static final AtomicInteger TURN = new AtomicInteger();

    private static volatile List<? extends ApplicationContext> callers = List.of();

    @BeforeAll
    static void awaitAdmission(RaftCluster cluster) {
        TestApplication.awaitAdmission(cluster);
        use(cluster.nodes().stream().map(RaftClusterNode::context).toList());
    }

    static void use(List<? extends ApplicationContext> applications) {
        callers = applications;
    }

    private static ApplicationContext nextCaller() {
        return callers.get(TURN.getAndIncrement() % callers.size());
    }

    @Nested
    class ShedLockKit extends AbstractExtensibleLockProviderIntegrationTest {

        @Override
        protected ExtensibleLockProvider getLockProvider() {
            return configuration -> RaftLockProvider.create(nextCaller()).lock(configuration);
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
        static void describe() {
            specs = List.of(
                    new ProxyManagerSpec<>("raftify", () -> UUID.randomUUID().toString(), ManagerBuilder::new)
                            .checkExpiration());
        }
    }

    private static final class ManagerBuilder
            extends AbstractProxyManagerBuilder<String, RaftProxyManager, ManagerBuilder> {

        @Override
        public RaftProxyManager build() {
            return RaftProxyManager.create(nextCaller(), getClientSideConfig());
        }

        @Override
        public boolean isExpireAfterWriteSupported() {
            return true;
        }
    }
}
