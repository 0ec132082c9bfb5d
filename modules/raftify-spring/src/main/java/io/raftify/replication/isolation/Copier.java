package io.raftify.replication.isolation;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.lang.Contract;

/** Separates the values of one declared type from the replicated state. Thread-safe. */
public final class Copier {

    /** Passes every value on as it is. */
    static final Copier NONE = new Copier(null);

    private final @Nullable Function<Object, @Nullable Object> copy;

    Copier(@Nullable Function<Object, @Nullable Object> copy) {
        this.copy = copy;
    }

    /** Whether no value needs a copy. */
    public boolean isImmutable() {
        return copy == null;
    }

    /**
     * Returns an equivalent value that shares no mutable object with the state, or the value itself if it cannot reach any. An
     * exception is changed in place. No command may run meanwhile.
     */
    @SuppressWarnings("unchecked")
    @Contract("!null -> !null")
    public <T> @Nullable T copy(@Nullable T value) {
        return value == null || copy == null ? value : (T) copy.apply(value);
    }
}
