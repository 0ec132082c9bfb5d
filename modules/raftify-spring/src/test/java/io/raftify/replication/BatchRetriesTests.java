package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.NoLeaderException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.OverloadedException;
import io.raftify.node.RaftException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NullMarked
class BatchRetriesTests {

    private final RaftException overloaded = new OverloadedException("busy");
    private final RaftException unknown = new OutcomeUnknownException("lost");

    @Test
    void quickRefusalsAreRetriedForAMinute() {
        BatchRetries retries = new BatchRetries();
        assertRetries(retries, 50, overloaded, Duration.ofSeconds(59));
        assertRetries(retries, 1, new NoLeaderException("election"), Duration.ofSeconds(59));

        assertThat(retries.pauseMillis()).isEqualTo(1_000);
        assertThat(retries.retriesAfter(overloaded, Duration.ofMinutes(1))).isFalse();
    }

    @Test
    void slowRefusalsAreRetriedTenTimes() {
        BatchRetries retries = new BatchRetries();
        assertRetries(retries, 10, overloaded, Duration.ofMinutes(5));

        assertThat(retries.retriesAfter(overloaded, Duration.ofMinutes(5))).isFalse();
    }

    @Test
    void unknownOutcomesAreRetriedTenTimesEvenAfterQuickRefusals() {
        BatchRetries retries = new BatchRetries();
        assertRetries(retries, 20, overloaded, Duration.ZERO);
        assertRetries(retries, 10, unknown, Duration.ZERO);

        assertThat(retries.retriesAfter(unknown, Duration.ZERO)).isFalse();
    }

    @Test
    @Tag("extended")
    void importOutlastsElevenRefusals() {
        BulkImport load = new BulkImport();
        List<String> imported = new ArrayList<>();
        AtomicInteger calls = new AtomicInteger();

        BulkProgress progress =
                BulkImport.<String>send("load", List.of("a", "b").iterator(), batch -> {
                    if (calls.incrementAndGet() <= 11) {
                        throw overloaded;
                    }
                    return load.accept(batch, imported::add);
                });

        assertThat(progress.state()).isEqualTo(BulkProgress.State.DONE);
        assertThat(imported).containsExactly("a", "b");
    }

    private static void assertRetries(BatchRetries retries, int times, RaftException failure, Duration elapsed) {
        for (int attempt = 1; attempt <= times; attempt++) {
            assertThat(retries.retriesAfter(failure, elapsed))
                    .as("attempt %d", attempt)
                    .isTrue();
        }
    }
}
