package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.autoconfigure.RaftifyAutoConfiguration;
import io.raftify.node.ProposalRejectedException;
import io.raftify.replication.RetiredBean;
import io.raftify.replication.UnsupportedCommandException;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DeferredImportSelector;
import org.springframework.context.annotation.Import;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.integration.metadata.MetadataStore;

/** Adds and removes the module one member at a time, while the application's own commands keep working. */
@Tag("slow")
@RaftClusterTest(
        classes = DeploymentTests.Application.class,
        properties = {TestApplication.ALL_ADAPTERS, "raftify.proposal.timeout=20s", "raftify.election.timeout=500ms"},
        timeout = "60s")
class DeploymentTests {

    /** The configuration that the next member starts with. */
    private static volatile List<Class<?>> release = List.of();

    @Configuration(proxyBeanMethods = false)
    @Import({Counter.class, Release.class})
    static class Application {}

    static class Release implements DeferredImportSelector {

        @Override
        public String[] selectImports(AnnotationMetadata metadata) {
            return Stream.concat(
                            Stream.of(AopAutoConfiguration.class, RaftifyAutoConfiguration.class), release.stream())
                    .map(Class::getName)
                    .toArray(String[]::new);
        }
    }

    static class Retirement {

        @Bean
        RetiredBean retiredLocks() {
            return new RetiredBean("raftifyLocks", "raftify.locks.");
        }

        @Bean
        RetiredBean retiredValues() {
            return new RetiredBean("raftifyValues", "raftify.values.");
        }
    }

    static class Counter {

        @ReplicatedState
        private int count;

        @ReplicatedCommand("counter.increment")
        public int increment() {
            return ++count;
        }
    }

    private final RaftCluster cluster;
    private int count;

    DeploymentTests(RaftCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void moduleIsAddedRemovedAndAddedAgain() throws Exception {
        RaftClusterNode n1 = cluster.node("n1");
        RaftClusterNode n2 = cluster.node("n2");
        RaftClusterNode n3 = cluster.node("n3");
        List<Class<?>> module = List.of(RaftifyCoordinationAutoConfiguration.class);

        deploy(module, n1);
        assertThatThrownBy(() -> acquire(n1, "kept")).isInstanceOf(UnsupportedCommandException.class);
        deploy(List.of(), n1);
        deploy(module, n1, n2, n3);
        await().atMost(MINUTE)
                .ignoreExceptionsInstanceOf(UnsupportedCommandException.class)
                .until(() -> acquire(n1, "kept").isPresent());
        n1.bean(MetadataStore.class).put("key", "value");

        // The first release ever, from a member that has not heard of n3.
        cluster.kill(n3);
        deploy(module, n1);
        acquire(n1, "other").orElseThrow().close();
        Lease last = acquire(n2, "other").orElseThrow();
        assertThat(acquire(n1, "kept")).isEmpty();
        assertThat(n1.bean(MetadataStore.class).get("key")).isEqualTo("value");

        // n3 has the module's entries in its log, and gets another one. The others have them in snapshots.
        deploy(List.of(Retirement.class), n3);
        last.close();
        deploy(List.of(Retirement.class), n1, n2);
        cluster.awaitAgreement();

        // The others would skip the entry, and later grant the same lock again.
        deploy(module, n1);
        assertThatThrownBy(() -> acquire(n1, "other")).isInstanceOf(UnsupportedCommandException.class);
        deploy(module, n2, n3);
        TestApplication.awaitAdmission(cluster);
        assertThat(acquire(n3, "other").orElseThrow().token()).isGreaterThan(last.token());
        assertThat(n1.bean(MetadataStore.class).get("key")).isNull();
        cluster.awaitAgreement();
    }

    private void deploy(List<Class<?>> configuration, RaftClusterNode... nodes) {
        release = configuration;
        for (RaftClusterNode node : nodes) {
            cluster.restart(node);
            node.awaitReady();
            int next = await().atMost(MINUTE)
                    .ignoreExceptionsInstanceOf(ProposalRejectedException.class)
                    .until(node.bean(Counter.class)::increment, value -> value > 0);
            assertThat(next).isEqualTo(++count);
        }
    }

    private static Optional<Lease> acquire(RaftClusterNode node, String name) throws InterruptedException {
        return node.bean(RaftLocks.class).acquire(name, Duration.ofHours(1), Duration.ZERO);
    }
}
