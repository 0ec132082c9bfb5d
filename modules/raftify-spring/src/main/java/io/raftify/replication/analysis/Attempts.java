package io.raftify.replication.analysis;

import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the rules so that a failure, such as a missing class, skips only one rule at one instruction.
 *
 * @param unread receives the reason for each failure
 */
@NullMarked
record Attempts(Consumer<String> unread) {

    void run(Runnable check) {
        try {
            check.run();
        } catch (RuntimeException | LinkageError failure) {
            unread.accept(Collaborators.describe(failure));
        }
    }

    /** Creates the rule, and applies it to each place. */
    <T> void forEach(Stream<T> places, Supplier<Consumer<T>> rule) {
        run(() -> {
            Consumer<T> check = rule.get();
            places.forEach(place -> run(() -> check.accept(place)));
        });
    }
}
