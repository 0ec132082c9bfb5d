package io.raftify.actuate;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The meters of scheduled backups. Internal to raftify. */
public final class BackupMetrics implements MeterBinder {

    /** The figures of a member's backups. */
    public interface Source {

        /** Null without a verified backup. */
        @Nullable Duration age();

        Duration interval();

        long failures();
    }

    private final @Nullable Source backups;

    /** Registers no meter if the source is null. */
    public BackupMetrics(@Nullable Source backups) {
        this.backups = backups;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        if (backups == null) {
            return;
        }
        TimeGauge.builder("raftify.backup.age", backups, TimeUnit.MILLISECONDS, each -> millis(each.age()))
                .description("Age of the newest verified backup of this cluster")
                .register(registry);
        TimeGauge.builder("raftify.backup.interval", backups, TimeUnit.MILLISECONDS, each -> millis(each.interval()))
                .description("Age at which the leader writes the next backup")
                .register(registry);
        FunctionCounter.builder("raftify.backup.failures", backups, Source::failures)
                .description("Failed attempts to list, write, verify or prune backups")
                .register(registry);
    }

    private static double millis(@Nullable Duration duration) {
        return duration == null ? Double.NaN : (double) duration.toMillis();
    }
}
