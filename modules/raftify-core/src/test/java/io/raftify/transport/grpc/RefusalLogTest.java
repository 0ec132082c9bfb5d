package io.raftify.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RefusalLogTest {

    private final LogLines log = new LogLines();
    private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 1000); // soon negative, as nanoTime may be
    private final RefusalLog refusals = new RefusalLog(clock::get);

    @AfterEach
    void closeLog() {
        log.close();
    }

    private void pass(Duration time) {
        clock.addAndGet(time.toNanos());
    }

    @Test
    void aRefusalIsSaidAtOnceAndAgainAfterAMinuteOnly() {
        refusals.report("10.0.0.2", "n2 was refused");
        pass(Duration.ofSeconds(59));
        refusals.report("10.0.0.2", "n2 was refused");
        refusals.report("10.0.0.3", "n3 was refused");
        assertThat(log.warnings()).containsExactly("n2 was refused", "n3 was refused");

        pass(Duration.ofSeconds(2));
        refusals.report("10.0.0.2", "n2 was refused");
        assertThat(log.warnings()).containsExactly("n2 was refused", "n3 was refused", "n2 was refused");
    }

    @Test
    void strangersWithEverNewReasonsCannotFloodIt() {
        for (int i = 0; i < 10_000; i++) {
            refusals.report("10.0.0." + i, "reason " + i);
        }
        assertThat(log.warnings()).hasSize(50);

        pass(Duration.ofMinutes(1));
        refusals.report("10.0.0.2", "another reason");
        assertThat(log.warnings()).hasSize(51).last().isEqualTo("another reason");
    }

    @Test
    void oneStrangerLeavesRoomForWhatIsSaidOfOthers() {
        for (int i = 0; i < 10_000; i++) {
            refusals.report("10.0.0.9", "reason " + i);
        }
        refusals.report("10.0.0.2", "the certificate of n2 has expired");

        assertThat(log.warnings()).hasSize(6).last().isEqualTo("the certificate of n2 has expired");
    }
}
