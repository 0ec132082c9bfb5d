package io.raftify.actuate;

import io.micrometer.core.instrument.Meter.MeterProvider;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;

/** Times the commands called on this member, by what became of them. */
public final class CommandMetrics {

    public static final String PROPOSALS = "raftify.proposals";

    private final MeterProvider<Timer> timers;

    public CommandMetrics(MeterRegistry registry) {
        this.timers = Timer.builder(PROPOSALS)
                .description("Commands called on this member")
                .withRegistry(registry);
    }

    /** Registers a series at zero, so that a monitoring system sees its first call as an increase. */
    public void register(String command, String outcome) {
        timers.withTags("command", command, "outcome", outcome);
    }

    /**
     * Counts one call.
     *
     * @param command the command's name
     * @param outcome {@code value}, {@code exception}, {@code rejected} or {@code unknown}
     * @param duration until the caller learned of it
     */
    public void record(String command, String outcome, Duration duration) {
        timers.withTags("command", command, "outcome", outcome).record(duration);
    }
}
