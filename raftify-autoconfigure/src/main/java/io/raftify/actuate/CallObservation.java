package io.raftify.actuate;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;

/** The {@link Observation} of one command or query. Internal to raftify. */
public final class CallObservation {

    /** Marks the observations for {@link CallObservationMetrics} and {@link CallTracingHandler}. */
    static final class CallContext extends Observation.Context {
        boolean unsampled;
    }

    private final Observation observation;

    /** Starts a child of the current observation. It opens no scope, since a call may continue on other threads. */
    public CallObservation(ObservationRegistry registry, boolean command, String name) {
        this.observation = Observation.createNotStarted(
                        command ? CallObservationMetrics.COMMAND : CallObservationMetrics.QUERY,
                        CallContext::new,
                        registry)
                .contextualName(name)
                .lowCardinalityKeyValue(command ? "command" : "query", name)
                .start();
    }

    /** Whether the tracer has decided not to record the call. */
    public boolean isUnsampled() {
        return observation.getContext() instanceof CallContext call && call.unsampled;
    }

    public void stop(String outcome, @Nullable Throwable failure) {
        observation.lowCardinalityKeyValue("outcome", outcome);
        if (failure != null) {
            observation.error(failure);
        }
        observation.stop();
    }
}
