package io.raftify.coordination;

import static org.awaitility.Awaitility.await;

import io.raftify.autoconfigure.RaftifyAutoConfiguration;
import io.raftify.clientmode.RaftifyClientAutoConfiguration;
import io.raftify.node.RaftException;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import java.time.Duration;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;

/** The module with only the auto-configuration it needs. */
@SpringBootConfiguration(proxyBeanMethods = false)
@ImportAutoConfiguration({
    AopAutoConfiguration.class,
    RaftifyAutoConfiguration.class,
    RaftifyClientAutoConfiguration.class,
    RaftifyCoordinationAutoConfiguration.class
})
class TestApplication {

    static final Duration MINUTE = Duration.ofMinutes(1);

    static final String SERVE_CLIENTS = "raftify.service.coordination=true";

    static final String ALL_ADAPTERS = """
            raftify.coordination.lock-registry.enabled=true
            raftify.coordination.metadata-store.enabled=true
            raftify.coordination.shedlock.enabled=true
            raftify.coordination.bucket4j.enabled=true
            """;

    /** Waits until the members have heard of each other and accept the module's commands. */
    static void awaitAdmission(RaftCluster cluster) {
        for (RaftClusterNode node : cluster.nodes()) {
            await().pollDelay(Duration.ZERO)
                    .atMost(MINUTE)
                    .ignoreExceptionsInstanceOf(RaftException.class)
                    .untilAsserted(() -> {
                        node.bean(LockClient.class).releaseTicket("nobody");
                        new RaftMetadataStore(node.bean(ValueTable.class), null).remove("nothing");
                    });
        }
    }
}
