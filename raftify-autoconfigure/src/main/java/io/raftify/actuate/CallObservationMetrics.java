package io.raftify.actuate;

import io.micrometer.core.instrument.observation.MeterObservationHandler;
import io.micrometer.observation.Observation;
import org.springframework.core.Ordered;

/**
 * Keeps Micrometer's default handler from deriving meters from a {@link CallObservation}: Spring Boot calls only the first meter
 * handler that matches. {@link CommandMetrics} and {@link BeanMetrics} already time the calls, at lower cost and also when
 * observations are disabled. Internal to raftify.
 */
public final class CallObservationMetrics implements MeterObservationHandler<Observation.Context>, Ordered {

    static final String COMMAND = "raftify.command";
    static final String QUERY = "raftify.query";

    @Override
    public boolean supportsContext(Observation.Context context) {
        return context instanceof CallObservation.CallContext;
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE - 1;
    }
}
