package io.raftify.actuate;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.raftify.seam.TimingListener;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** Timers for the steps of replication. Internal to raftify. */
public final class TimingMetrics implements TimingListener {

    private final Timer fsync;
    private final Timer commit;
    private final Timer apply;
    private final Timer capture;
    private final Timer write;
    private final Timer install;

    public TimingMetrics(MeterRegistry registry) {
        fsync = histogram("raftify.log.fsync")
                .description("Writing and syncing a batch of entries")
                .register(registry);
        commit = histogram("raftify.commit")
                .description("Committing a batch of entries, on the leader")
                .register(registry);
        apply = Timer.builder("raftify.apply").description("Applying one entry").register(registry);
        capture = Timer.builder("raftify.snapshot.capture")
                .description("Capturing a snapshot, while commands wait")
                .register(registry);
        write = Timer.builder("raftify.snapshot.write")
                .description("Writing a snapshot")
                .register(registry);
        install = Timer.builder("raftify.snapshot.install")
                .description("Loading a snapshot from the leader")
                .register(registry);
    }

    /** Micrometer's own percentile histogram has five times as many series. */
    static Timer.Builder histogram(String name) {
        return Timer.builder(name)
                .serviceLevelObjectives(LongStream.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 10_000)
                        .mapToObj(Duration::ofMillis)
                        .toArray(Duration[]::new));
    }

    @Override
    public void timed(TimingListener.Step step, long nanos) {
        Timer timer = switch (step) {
            case FSYNC -> fsync;
            case COMMIT -> commit;
            case APPLY -> apply;
            case SNAPSHOT_CAPTURE -> capture;
            case SNAPSHOT_WRITE -> write;
            case SNAPSHOT_INSTALL -> install;
        };
        timer.record(nanos, TimeUnit.NANOSECONDS);
    }
}
