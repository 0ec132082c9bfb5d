package io.raftify.replication.lost;

import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a failure of the watch from the application. Failures are expected, because a thread can change a copy while it is read. */
final class Attempts {

    private static final Logger log = LoggerFactory.getLogger(Attempts.class);

    private Attempts() {}

    /** Returns an empty value if the step fails. */
    static <T> Optional<T> get(Supplier<@Nullable T> step) {
        try {
            return Optional.ofNullable(step.get());
        } catch (Exception | LinkageError | AssertionError | StackOverflowError | OutOfMemoryError failure) {
            log.debug("A copy could not be checked for lost changes.", failure);
            return Optional.empty();
        }
    }

    /** Returns whether the step succeeded. */
    static boolean run(Runnable step) {
        return get(() -> {
                    step.run();
                    return true;
                })
                .isPresent();
    }
}
