package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterClient;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.integration.metadata.MetadataStore;

@Tag("extended")
@RaftClusterTest(
        nodes = 1,
        classes = TestApplication.class,
        properties = TestApplication.ALL_ADAPTERS,
        storage = "memory")
class ClosedTablesTests {

    @Test
    void everyCallOfAClientNamesTheMissingProperty(RaftCluster cluster) {
        RaftClusterClient client = cluster.client("raftify.client.timeout=1m");
        LockConfiguration task = new LockConfiguration(Instant.EPOCH, "task", MINUTE, Duration.ZERO);

        assertNamesTheProperty(() -> client.bean(RaftLocks.class).acquire("lock", MINUTE, MINUTE));
        assertNamesTheProperty(() -> client.bean(LockProvider.class).lock(task));
        assertNamesTheProperty(() -> client.bean(MetadataStore.class).get("key"));
        assertNamesTheProperty(() -> Examples.allow(client.bean(RaftProxyManager.class), "key"));
    }

    private static void assertNamesTheProperty(ThrowingCallable call) {
        assertThatThrownBy(call).hasMessageContaining("raftify.service.coordination=true");
    }
}
