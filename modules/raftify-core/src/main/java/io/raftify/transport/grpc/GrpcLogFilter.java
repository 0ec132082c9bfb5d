package io.raftify.transport.grpc;

import java.util.List;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.slf4j.LoggerFactory;

/**
 * gRPC logs a stack trace for what a client does wrong, so that a stranger could fill the log. At a member's port these are
 * debug messages; the application's own gRPC logs as it did.
 */
final class GrpcLogFilter implements Filter {

    private static final org.slf4j.Logger log = LoggerFactory.getLogger(GrpcMemberTransport.class);

    /** Referred to here, since Java's logging forgets loggers, and their filters, that nobody refers to. */
    private static final List<Logger> LOGGERS = List.of(
            Logger.getLogger("io.grpc.netty.NettyServerTransport.connections"),
            Logger.getLogger("io.grpc.netty.NettyServerHandler"),
            Logger.getLogger("io.grpc.netty.NettyServerStream"));

    private final Filter before;

    private GrpcLogFilter(Filter before) {
        this.before = before;
    }

    /** Once in a process. */
    static void install() {
        for (Logger logger : LOGGERS) {
            Filter before = logger.getFilter();
            logger.setFilter(new GrpcLogFilter(before == null ? record -> true : before));
        }
    }

    @Override
    public boolean isLoggable(LogRecord record) {
        if (TransportThreads.isLoop(Thread.currentThread())) {
            log.debug("gRPC says: {}", record.getMessage(), record.getThrown());
            return false;
        }
        return before.isLoggable(record);
    }
}
