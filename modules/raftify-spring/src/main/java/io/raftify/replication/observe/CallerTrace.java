package io.raftify.replication.observe;

import io.raftify.replication.wire.CommandEnvelope;
import java.util.function.Supplier;
import org.slf4j.MDC;

/** Carries the caller's trace and span ids from its logging context to that of the command, on every member. */
public final class CallerTrace {

    private static final String TRACE_ID = "traceId";
    private static final String SPAN_ID = "spanId";
    private static final int MAX_LENGTH = 64;

    private CallerTrace() {}

    /** Called on the caller's thread. */
    public static void attach(CommandEnvelope.Builder command) {
        String trace = id(TRACE_ID);
        if (!trace.isEmpty()) {
            command.setTraceId(trace).setSpanId(id(SPAN_ID));
        }
    }

    /** The trace of this thread; empty if it has none. */
    public static String traceId() {
        return id(TRACE_ID);
    }

    public static String spanId() {
        return id(SPAN_ID);
    }

    /** An id may come from a request header, and ends up in every member's logs. */
    private static String id(String key) {
        String id = MDC.get(key);
        if (id == null || id.length() > MAX_LENGTH) {
            return "";
        }
        for (int i = 0; i < id.length(); i++) {
            if (id.charAt(i) <= ' ' || id.charAt(i) > '~') {
                return "";
            }
        }
        return id;
    }

    /** Called on the apply thread, which has no trace of its own. */
    public static <T> T within(CommandEnvelope command, Supplier<T> work) {
        if (command.getTraceId().isEmpty()) {
            return work.get();
        }
        MDC.put(TRACE_ID, command.getTraceId());
        if (!command.getSpanId().isEmpty()) {
            MDC.put(SPAN_ID, command.getSpanId());
        }
        try {
            return work.get();
        } finally {
            MDC.remove(TRACE_ID);
            MDC.remove(SPAN_ID);
        }
    }
}
