package io.raftify.coordination;

import java.util.function.Supplier;

/** Lets an interrupted thread clean up: a command does not wait for its outcome while the interrupt flag is set. */
final class Interrupts {

    private Interrupts() {}

    static <T> T deferring(Supplier<T> command) {
        boolean interrupted = Thread.interrupted();
        try {
            return command.get();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
