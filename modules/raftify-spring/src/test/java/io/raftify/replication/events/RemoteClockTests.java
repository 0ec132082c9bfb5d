package io.raftify.replication.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RemoteClockTests {

    @Test
    void continuesTheLastReportAndNeverGoesBackward() throws InterruptedException {
        AtomicLong nanos = new AtomicLong();
        RemoteClock clock = new RemoteClock(nanos::get);
        assertThat(clock.instant(0)).isNull();

        clock.report(10_000_000);
        nanos.addAndGet(2_000_000_000);
        assertThat(clock.instant(0)).isEqualTo(Instant.ofEpochSecond(12));

        clock.report(11_000_000);
        assertThat(clock.instant(0)).isEqualTo(Instant.ofEpochSecond(12));
        nanos.addAndGet(2_000_000_000);
        assertThat(clock.instant(0)).isEqualTo(Instant.ofEpochSecond(13));
    }
}
