package io.raftify.actuate;

import io.micrometer.observation.Observation;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.TracingAwareMeterObservationHandler;
import org.springframework.core.Ordered;

/**
 * {@link CallObservationMetrics} for applications with Micrometer Tracing. Spring Boot wraps any other meter handler in one that opens
 * a trace scope for each call, which this handler does not need. Internal to raftify.
 */
public final class TracedCallObservationMetrics extends TracingAwareMeterObservationHandler<Observation.Context>
        implements Ordered {

    public TracedCallObservationMetrics() {
        super(new CallObservationMetrics(), Tracer.NOOP);
    }

    /** The inherited method fails unless a tracing handler is registered. */
    @Override
    public void onStop(Observation.Context context) {}

    @Override
    public int getOrder() {
        return CallObservationMetrics.ORDER;
    }
}
