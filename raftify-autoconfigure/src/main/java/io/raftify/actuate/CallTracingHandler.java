package io.raftify.actuate;

import io.micrometer.observation.Observation;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.TracingObservationHandler;
import org.springframework.core.Ordered;

/**
 * Traces commands and queries with the default handler, but drops a span that records nothing as soon as it has started. Otherwise the
 * span would be tagged, and Spring Boot would put it in scope, and in the MDC, only to call a meter handler.
 */
final class CallTracingHandler implements TracingObservationHandler<Observation.Context>, Ordered {

    /** Just before Spring Boot's default handler, so that an application's handlers keep their precedence. */
    private static final int ORDER = LOWEST_PRECEDENCE - 1001;

    private final DefaultTracingObservationHandler delegate;

    CallTracingHandler(DefaultTracingObservationHandler delegate) {
        this.delegate = delegate;
    }

    /** An application's subclass may need every span. */
    @Override
    public boolean supportsContext(Observation.Context context) {
        return context instanceof CallObservation.CallContext
                && delegate.getClass() == DefaultTracingObservationHandler.class;
    }

    @Override
    public void onStart(Observation.Context context) {
        delegate.onStart(context);
        TracingContext tracing = getTracingContext(context);
        Span span = tracing.getSpan();
        if (span != null && span.isNoop()) {
            tracing.setSpan(null);
            ((CallObservation.CallContext) context).unsampled = true;
        }
    }

    @Override
    public void onError(Observation.Context context) {
        if (hasSpan(context)) {
            delegate.onError(context);
        }
    }

    @Override
    public void onStop(Observation.Context context) {
        if (hasSpan(context)) {
            delegate.onStop(context);
        }
    }

    private boolean hasSpan(Observation.Context context) {
        return getTracingContext(context).getSpan() != null;
    }

    @Override
    public Tracer getTracer() {
        return delegate.getTracer();
    }

    @Override
    public int getOrder() {
        return ORDER;
    }
}
