package io.raftify.actuate;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;

/** Times the commands called on this member, by what became of them. */
public final class CommandMetrics {

    public static final String PROPOSALS = "raftify.proposals";

    private final OutcomeTimers timers;

    public CommandMetrics(MeterRegistry registry) {
        this.timers = new OutcomeTimers(
                registry, Timer.builder(PROPOSALS).description("Commands called on this member"), "command");
    }

    /** Registers a series at zero, so that a monitoring system sees its first call as an increase. */
    public void register(String command, String outcome) {
        timers.get(command, outcome);
    }

    /**
     * Counts one call.
     *
     * @param command the command's name
     * @param outcome {@code value}, {@code exception}, {@code rejected} or {@code unknown}
     * @param duration until the caller learned of it
     */
    public void record(String command, String outcome, Duration duration) {
        timers.get(command, outcome).record(duration);
    }
}
