package io.raftify.replication.support;

import org.slf4j.Logger;

/** Logs exceptions of the application, whose {@code getMessage()} may itself throw. */
public final class FailureLog {

    private FailureLog() {}

    public static void warn(Logger log, String message, Throwable failure) {
        try {
            log.warn(message, failure);
        } catch (RuntimeException | StackOverflowError unprintable) {
            log.warn("{} Cause: {}", message, failure.getClass().getName());
        }
    }
}
