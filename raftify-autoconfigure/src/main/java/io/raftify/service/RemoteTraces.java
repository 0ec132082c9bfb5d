package io.raftify.service;

import io.micrometer.tracing.CurrentTraceContext;
import io.micrometer.tracing.TraceContext;
import io.micrometer.tracing.Tracer;
import io.raftify.client.wire.Invocation;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.MDC;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Makes the span of a client the current one, for the logging context and for Micrometer Tracing if that is present. */
final class RemoteTraces {

    /** The ids come from the network and end up in logs. */
    private static final Pattern PRINTABLE = Pattern.compile("[!-~]{1,64}");

    private final Supplier<BiConsumer<Invocation, Runnable>> tracing;

    RemoteTraces(ApplicationContext context) {
        boolean present = ClassUtils.isPresent("io.micrometer.tracing.Tracer", context.getClassLoader());
        this.tracing = SingletonSupplier.of(() -> present ? Micrometer.of(context) : (call, step) -> step.run());
    }

    void continueTrace(Invocation call, Runnable step) {
        if (call.getTraceId().isEmpty() || !PRINTABLE.matcher(call.getTraceId()).matches()) {
            step.run();
            return;
        }
        MDC.put("traceId", call.getTraceId());
        if (PRINTABLE.matcher(call.getSpanId()).matches()) {
            MDC.put("spanId", call.getSpanId());
        }
        try {
            tracing.get().accept(call, step);
        } finally {
            MDC.remove("traceId");
            MDC.remove("spanId");
        }
    }

    private static final class Micrometer {

        /** Tracers throw for other ids. */
        private static final Pattern ID = Pattern.compile("(?!0+$)([0-9a-f]{16}){1,2}");

        static BiConsumer<Invocation, Runnable> of(ApplicationContext context) {
            Tracer tracer = context.getBeanProvider(Tracer.class).getIfUnique(() -> Tracer.NOOP);
            return (call, step) -> {
                if (!ID.matcher(call.getTraceId()).matches()
                        || !ID.matcher(call.getSpanId()).matches()
                        || call.getSpanId().length() != 16) {
                    step.run();
                    return;
                }
                TraceContext parent = tracer.traceContextBuilder()
                        .traceId(call.getTraceId())
                        .spanId(call.getSpanId())
                        .sampled(!call.getTraceUnsampled())
                        .build();
                try (CurrentTraceContext.Scope unused =
                        tracer.currentTraceContext().newScope(parent)) {
                    step.run();
                }
            };
        }
    }
}
