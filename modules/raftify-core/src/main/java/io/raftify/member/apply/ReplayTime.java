package io.raftify.member.apply;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the operator once that a crash would be followed by a long replay. Thread-safe. */
public final class ReplayTime {

    private static final Logger log = LoggerFactory.getLogger(ReplayTime.class);

    private static final Duration LONG_REPLAY = Duration.ofMinutes(1);

    private final String self;
    private final LongSupplier workNanos;
    private final AtomicBoolean announced = new AtomicBoolean();
    private volatile long workAtSnapshot;

    /** @param workNanos the time that all commands have taken since the member started */
    ReplayTime(String self, LongSupplier workNanos) {
        this.self = self;
        this.workNanos = workNanos;
    }

    /** The newest snapshot was captured or restored when the commands had taken that much time. */
    void covered(long nanos) {
        workAtSnapshot = nanos;
    }

    /** To be called about once a second. */
    public void check() {
        Duration replay = Duration.ofNanos(workNanos.getAsLong() - workAtSnapshot);
        if (replay.compareTo(LONG_REPLAY) >= 0 && announced.compareAndSet(false, true)) {
            log.warn(
                    "Member {} has worked for {} s on the commands since its last snapshot. After a crash, it runs them all"
                            + " again before it is ready. To shorten that replay, set or lower raftify.snapshot.interval"
                            + " (docs/production.md#capacity). This member does not repeat this line",
                    self,
                    replay.toSeconds());
        }
    }
}
