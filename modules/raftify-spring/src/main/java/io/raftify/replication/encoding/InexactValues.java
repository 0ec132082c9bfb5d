package io.raftify.replication.encoding;

import java.util.SortedSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each accepted loss of a value once, and keeps it for the warning {@code inexactValues}. Thread-safe.
 *
 * @since 0.1.0
 */
@NullMarked
public final class InexactValues {

    private static final Logger log = LoggerFactory.getLogger(InexactValues.class);

    private static final int MAX_SHOWN = 5;

    /** Bounded by the application's code, because a message names only commands, classes and fields. */
    private final SortedSet<String> messages = new ConcurrentSkipListSet<>();

    public void add(String message) {
        if (messages.add(message)) {
            log.warn("{}", message);
        }
    }

    /** Null if there are none. */
    public @Nullable String warning() {
        return messages.isEmpty() ? null : messages.stream().limit(MAX_SHOWN).collect(Collectors.joining(" "));
    }
}
