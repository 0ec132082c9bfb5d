package io.raftify.replication.encoding.exact;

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

    private static final ClassValue<InexactValues> BY_CLASS = new ClassValue<>() {
        @Override
        protected InexactValues computeValue(Class<?> type) {
            return new InexactValues();
        }
    };

    /** Bounded by the application's code, because a message names only commands, classes and fields. */
    private final SortedSet<String> messages = new ConcurrentSkipListSet<>();

    /** The losses of a converter, or of the exceptions of a bean. They belong to the class, and not to one member. */
    public static InexactValues of(Class<?> owner) {
        return BY_CLASS.get(owner);
    }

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
