package io.raftify.autoconfigure;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** A startup failure that is reported as a description and an action instead of a stack trace. */
final class ConfigurationException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String action;

    ConfigurationException(String description, String action) {
        this(description, action, null);
    }

    ConfigurationException(String description, String action, @Nullable Throwable cause) {
        super(description, cause);
        this.action = action;
    }

    static ConfigurationException unsetVariable(String description) {
        return new ConfigurationException(
                description, "Set and export the variable, or give it a default, as in ${NAME:default}.");
    }

    static final class Analyzer extends AbstractFailureAnalyzer<ConfigurationException> {

        @Override
        protected FailureAnalysis analyze(Throwable rootFailure, ConfigurationException cause) {
            return new FailureAnalysis(cause.getMessage(), cause.action, cause);
        }
    }
}
