package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.raftify.member.FreePorts;
import io.raftify.node.NodeStoppedException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.metadata.MetadataStore;
import org.springframework.integration.metadata.SimpleMetadataStore;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class AutoConfigurationTests {

    private static final String[] ALL = TestApplication.ALL_ADAPTERS.lines().toArray(String[]::new);

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withUserConfiguration(TestApplication.class)
            .withPropertyValues(
                    "raftify.node-id=n1",
                    "raftify.storage.type=memory",
                    "raftify.proposal.timeout=30s",
                    "raftify.cluster.peers.n1=127.0.0.1:" + FreePorts.one());

    @Test
    void adaptersAreOptInAndShutdownEndsLeases() {
        runner.run(context -> {
            assertThat(context)
                    .doesNotHaveBean(LockRegistry.class)
                    .doesNotHaveBean(MetadataStore.class)
                    .doesNotHaveBean(LockProvider.class)
                    .doesNotHaveBean(ProxyManager.class);
            RaftLocks locks = context.getBean(RaftLocks.class);
            Lease lease = locks.acquire("lock", MINUTE, MINUTE).orElseThrow();
            context.close();
            assertThat(lease.valid()).isFalse();
            assertThatThrownBy(() -> locks.acquire("lock", MINUTE, MINUTE)).isInstanceOf(NodeStoppedException.class);
        });
    }

    /** Like an executor that awaits its tasks when it is destroyed: it does not depend on the locks that they use. */
    static class Draining implements DisposableBean {

        private Runnable task = () -> {};

        @Override
        public void destroy() {
            task.run();
        }
    }

    @Test
    void leasesAreRenewedUntilAllOtherBeansAreDestroyed() {
        runner.withBean(Draining.class).run(context -> {
            PeriodicTask renewal = context.getBean("raftifyLeaseRenewal", PeriodicTask.class);
            RaftLocks locks = context.getBean(RaftLocks.class);
            FutureTask<Boolean> task = new FutureTask<>(() -> {
                try (Lease lease = locks.acquire("lock", MINUTE, MINUTE).orElseThrow()) {
                    return lease.valid() && renewal.isRunning();
                }
            });
            context.getBean(Draining.class).task = task;
            context.close();
            assertThat(task.get(0, TimeUnit.SECONDS)).isTrue();
        });
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnBuckets {

        @Bean
        ProxyManager<Long> own(BeanFactory beans) {
            return RaftProxyManager.create(beans, ClientSideConfig.getDefault()).withMapper(String::valueOf);
        }
    }

    @Test
    void adaptersBackOff() {
        runner.withPropertyValues(ALL)
                .withBean(DefaultLockRegistry.class)
                .withBean(SimpleMetadataStore.class)
                .withBean(LockProvider.class, () -> configuration -> Optional.empty())
                .withUserConfiguration(OwnBuckets.class)
                .run(context -> assertThat(context)
                        .hasSingleBean(LockRegistry.class)
                        .hasSingleBean(MetadataStore.class)
                        .hasSingleBean(LockProvider.class)
                        .hasSingleBean(ProxyManager.class));
    }

    @Test
    void missingLibraryAndInvalidDurationFailTheStart() {
        runner.withPropertyValues(ALL)
                .withClassLoader(new FilteredClassLoader("net.javacrumbs"))
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("Add the dependency shedlock-spring"));
        runner.withPropertyValues("raftify.coordination.lock-registry.ttl=30")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("must be from 1s to 1d"));
    }

    @Test
    void endpointListsAndReleasesAShedLock() {
        runner.withPropertyValues(ALL)
                .withPropertyValues("management.endpoints.web.exposure.include=raftlocks")
                .run(context -> {
                    LockProvider provider = context.getBean(LockProvider.class);
                    RaftLocksEndpoint endpoint = context.getBean(RaftLocksEndpoint.class);
                    LockConfiguration task =
                            new LockConfiguration(Instant.EPOCH, "task", Duration.ofDays(1), Duration.ZERO);
                    assertThat(provider.lock(task)).isPresent();
                    String token = JsonMapper.shared()
                            .<JsonNode>valueToTree(endpoint.locks("ta").getBody())
                            .at("/locks/0/token")
                            .asString();

                    assertThat(endpoint.act(SecurityContext.NONE, "release", "task", null)
                                    .getStatus())
                            .isEqualTo(400);
                    assertThat(endpoint.act(SecurityContext.NONE, "release", "task", "1")
                                    .getStatus())
                            .isEqualTo(409);
                    assertThat(endpoint.act(SecurityContext.NONE, "release", "task", token)
                                    .getStatus())
                            .isEqualTo(200);
                    assertThat(provider.lock(task)).isPresent();
                });
    }
}
