package io.raftify.compatibility;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.compatibility.StoredTablesDataTests.Recording;
import io.raftify.coordination.CoordinationState;
import io.raftify.replication.PendingTimers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** The test kit replays the data directory of an application that uses all {@link Features}, without a member. */
@Tag("extended")
class ReplayedDataTests {

    @ParameterizedTest
    @MethodSource("io.raftify.compatibility.StoredTablesDataTests#defaults")
    void dataOfAReleaseReplays(Recording recording, @TempDir Path work) throws Exception {
        Archives.extract(recording.directory().resolve("members.zip"), work);

        assertReplays(
                work.resolve("n1"),
                DataRecorder.FEATURE_KEYS,
                switch (recording.level()) {
                    case 2 -> OtherBeans.class;
                    case 3 -> WithInvoices.class;
                    default -> WithCatalog.class;
                });
    }

    @Test
    void dataOfTheHighestLevelReplays(@TempDir Path work) {
        try (LocalCluster cluster = new LocalCluster(work)) {
            cluster.start("n1", List.of("n1"), Features.OPTION, Courier.UNAVAILABLE);
            Features features = cluster.context("n1").getBean(Features.class);
            PendingTimers timers = cluster.context("n1").getBean(PendingTimers.class);
            features.use("pending", Features.FOREVER);
            features.hold("pending");
            features.use("expired", Duration.ZERO);
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> timers.task("orders.expire").pending() == 1
                            && timers.earliest("orders.deliver", 2).stream().allMatch(row -> row.failures() > 0));
            assertThat(cluster.node("n1").formatLevel()).isEqualTo(5);
        }

        assertReplays(work.resolve("n1"), List.of("pending", "expired"), OtherBeans.class);
    }

    private static void assertReplays(Path data, List<String> keys, Class<?> otherBeans) {
        assertThatBean(Orders.class)
                .with(otherBeans, CoordinationState.class)
                .replays(data, orders -> assertThat(orders.all()).containsOnlyKeys(keys));
    }

    @Import(WithInvoices.class)
    static class WithCatalog {

        @Bean
        Catalog catalog() {
            return new Catalog();
        }
    }

    @Import({OtherBeans.class, Reminders.class})
    static class WithInvoices {

        @Bean
        Invoices invoices() {
            return new Invoices();
        }
    }

    @Import(Courier.class)
    static class OtherBeans {

        @Bean
        Ledger ledger() {
            return new Ledger();
        }

        @Bean
        Journal journal() {
            return new Journal();
        }
    }
}
