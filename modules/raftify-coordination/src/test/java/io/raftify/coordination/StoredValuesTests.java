package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.integration.metadata.ConcurrentMetadataStore;
import org.springframework.test.util.AopTestUtils;
import org.springframework.test.util.ReflectionTestUtils;

@Tag("extended")
@RaftClusterTest(
        nodes = 1,
        classes = TestApplication.class,
        properties = {
            TestApplication.ALL_ADAPTERS,
            "raftify.proposal.timeout=20s",
            "raftify.coordination.metadata-store.retention=7d"
        },
        timeout = "60s")
class StoredValuesTests {

    @Test
    void keysOfEveryLengthAndScriptSurviveARestartAndAreSweptWhenIdle(RaftCluster cluster) {
        List<String> keys = new ArrayList<>(List.of(""));
        for (String character : List.of("a", "\0", "\uffff", "\ud800")) {
            for (int length : List.of(1, 149, 150, 151, 164, 512)) {
                for (String last : List.of("?", "\ud800", "\ud801")) {
                    keys.add(character.repeat(length - 1) + last);
                }
            }
        }
        ConcurrentMetadataStore store = cluster.leader().bean(ConcurrentMetadataStore.class);
        for (String key : keys.stream().distinct().toList()) {
            assertThat(store.putIfAbsent(key, key.repeat(32))).isNull();
            assertThat(Examples.allow(cluster.leader().bean(RaftProxyManager.class), key))
                    .isTrue();
        }
        assertThat(cluster.leader().bean(ValueTable.class).rows(ValueTable.Space.METADATA))
                .isEmpty();

        cluster.restart(cluster.leader());
        ConcurrentMetadataStore restarted = cluster.awaitLeader().bean(ConcurrentMetadataStore.class);
        assertThat(keys).allMatch(key -> key.repeat(32).equals(restarted.get(key)));

        ValueTable table = AopTestUtils.getUltimateTargetObject(cluster.leader().bean(ValueTable.class));
        Object cursor = Objects.requireNonNull(ReflectionTestUtils.getField(table, "expiryCursor"));
        assertThat(cursor).extracting("next").isNotNull();
        cluster.advance(Duration.ofDays(8));
        await().atMost(MINUTE)
                .untilAsserted(() -> assertThat(ReflectionTestUtils.getField(table, "expiryCursor"))
                        .extracting("next")
                        .isNull());
    }
}
