package io.raftify.autoconfigure;

import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.context.ApplicationContextException;
import org.springframework.core.env.Environment;

/** Explains why the application's gRPC server cannot bind the Raft port. */
final class PortClashFailureAnalyzer extends AbstractFailureAnalyzer<ApplicationContextException> {

    private final @Nullable Environment environment;

    PortClashFailureAnalyzer(@Nullable Environment environment) {
        this.environment = environment;
    }

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, ApplicationContextException cause) {
        if (environment == null
                || !String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT).contains("grpcserverlifecycle")
                || findCause(cause, IOException.class) == null) {
            return null;
        }
        String property = "raftify.cluster.peers." + environment.getProperty("raftify.node-id");
        String port = environment.getProperty("spring.grpc.server.port", "9090");
        if (!environment.getProperty(property, "").endsWith(":" + port)) {
            return null;
        }
        return new FailureAnalysis(
                "The application's gRPC server cannot use port " + port + ", because '" + property
                        + "' makes it the Raft port.",
                "Set 'spring.grpc.server.port' to another port. Its default is 9090.",
                cause);
    }
}
