package io.raftify.replication;

import org.slf4j.Logger;

/** Logs exceptions of the application, whose {@code getMessage()} may itself throw. */
final class FailureLog {

    private FailureLog() {}

    static void warn(Logger log, String message, Throwable failure) {
        try {
            log.warn(message, failure);
        } catch (RuntimeException | StackOverflowError unprintable) {
            log.warn("{} Cause: {}", message, failure.getClass().getName());
        }
    }
}
