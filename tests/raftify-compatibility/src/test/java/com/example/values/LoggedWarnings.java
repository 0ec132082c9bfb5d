package com.example.values;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.example.values.Observation.Aspect;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Adds the warnings and errors that raftify logs on the observer's thread to a journal. What other threads log depends on timing. */
final class LoggedWarnings extends AppenderBase<ILoggingEvent> {

    private final Thread observer = Thread.currentThread();

    /** Null while nothing is collected. Only the observer's thread uses it. */
    private @Nullable Journal journal;

    private LoggedWarnings() {}

    /** Replaces the configuration of the log. */
    static LoggedWarnings install() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        LoggedWarnings appender = new LoggedWarnings();
        appender.setContext(context);
        appender.start();
        context.getLogger("io.raftify").addAppender(appender);
        return appender;
    }

    void writeTo(Journal next) {
        journal = next;
    }

    void stopWriting() {
        journal = null;
    }

    <T> T ignoreDuring(Supplier<T> action) {
        Journal paused = journal;
        stopWriting();
        try {
            return action.get();
        } finally {
            journal = paused;
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (Thread.currentThread().equals(observer) && journal != null) {
            journal.addText(Aspect.LOGGED, event.getLevel() + " " + event.getFormattedMessage());
        }
    }
}
