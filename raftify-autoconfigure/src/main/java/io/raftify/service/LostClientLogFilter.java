package io.raftify.service;

import java.util.List;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Lowers two warnings of gRPC to debug messages. Both have a stack trace, but mean only that a client went away or stopped reading.
 * gRPC logs through {@code java.util.logging}, and uses the same loggers for real faults, so a log level cannot separate them.
 */
record LostClientLogFilter(@Nullable Filter previous) implements Filter {

    /** Netty's message for an answer that was still queued when its stream ended. */
    private static final String UNSENT = "Stream closed before write could take place";

    /** Java's logging forgets a logger and its filter unless something refers to it. */
    private static final List<Logger> LOGGERS = List.of(
            Logger.getLogger("io.grpc.internal.ServerCallImpl"),
            Logger.getLogger("io.grpc.netty.NettyServerHandler"),
            Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler"));

    private static boolean installed;

    static synchronized void install() {
        if (!installed) {
            installed = true;
            LOGGERS.forEach(logger -> logger.setFilter(new LostClientLogFilter(logger.getFilter())));
        }
    }

    @Override
    public boolean isLoggable(LogRecord record) {
        Throwable thrown = record.getThrown();
        String message = thrown == null ? "" : String.valueOf(thrown.getMessage());
        if (message.equals(UNSENT) || message.endsWith(StreamReset.REASON)) {
            LoggerFactory.getLogger(LostClientLogFilter.class).debug("A client went away: {}", message);
            return false;
        }
        return previous == null || previous.isLoggable(record);
    }
}
