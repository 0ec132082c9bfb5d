package io.raftify.member.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.LoggedWarnings;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ReplayTimeTests {

    private final AtomicLong workNanos = new AtomicLong();
    private final ReplayTime replay = new ReplayTime("n1", workNanos::get);

    @Test
    void minuteOfWorkSinceTheLastSnapshotIsLoggedOnce() {
        try (LoggedWarnings warnings = new LoggedWarnings(ReplayTime.class)) {
            work(59);
            replay.covered(workNanos.get());
            work(59);
            assertThat(warnings.lines()).isEmpty();

            work(1);
            assertThat(warnings.lines()).singleElement().asString().contains("60 s", "raftify.snapshot.interval");

            replay.covered(workNanos.get());
            work(120);
            assertThat(warnings.lines()).hasSize(1);
        }
    }

    private void work(int seconds) {
        workNanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
        replay.check();
    }
}
