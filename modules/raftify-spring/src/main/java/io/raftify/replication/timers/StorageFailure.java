package io.raftify.replication.timers;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps a failure of this member's tables from becoming the outcome of a command, which would differ from that on other members. */
final class StorageFailure {

    private StorageFailure() {}

    /** Runs an access to the table within a command. An {@link InternalError} stops the member instead of failing the command. */
    static <T extends @Nullable Object> T stopsMember(Supplier<T> access) {
        try {
            return access.get();
        } catch (RuntimeException failure) {
            throw new InternalError("The timer table is unusable on this member: " + failure, failure);
        }
    }
}
