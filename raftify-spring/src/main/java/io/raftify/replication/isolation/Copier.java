package io.raftify.replication.isolation;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.lang.Contract;

/** Separates the values of one declared type from the replicated state. Thread-safe. */
public final class Copier {

    private final Declared type;
    private final Nodes nodes;
    private final Consumer<String> notCopied;

    Copier(Declared type, Nodes nodes, Consumer<String> notCopied) {
        this.type = type;
        this.nodes = nodes;
        this.notCopied = notCopied;
    }

    /** Whether the declared type guarantees that no value needs a copy. */
    public boolean isImmutable() {
        return type.immutable();
    }

    /**
     * Returns an equivalent value that shares no mutable object with the state, or the value itself if it cannot reach any. An
     * exception is changed in place. No command may run meanwhile.
     */
    @SuppressWarnings("unchecked")
    @Contract("!null -> !null")
    public <T> @Nullable T copy(@Nullable T value) {
        return type.immutable() ? value : (T) DeepCopy.of(value, type, nodes, notCopied);
    }
}
