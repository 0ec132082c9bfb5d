package io.raftify.replication.events;

import io.raftify.replication.encoding.exact.ValueChecksum;
import io.raftify.replication.encoding.format.CborFormat;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;

/** Lets two builds compare the events of a command. Used by the apply thread. */
final class EventHashes {
    private final Supplier<CborFormat> format = SingletonSupplier.of(CborFormat::new);
    private final Map<Class<?>, Boolean> values = new HashMap<>();

    /** Returns 0 if the events cannot be compared. */
    int of(List<Object> events) {
        long hash = 0;
        try {
            for (Object event : events) {
                if (!values.computeIfAbsent(event.getClass(), this::isValue)) {
                    return 0;
                }
                hash = ValueChecksum.appendExactly(
                        hash, List.of(event.getClass().getName(), event));
            }
        } catch (RuntimeException unreadable) {
            return 0;
        }
        return Long.hashCode(hash) | 1;
    }

    /** Anything else could lead to the whole application. */
    private boolean isValue(Class<?> type) {
        return format.get().problemWith(ResolvableType.forClass(type)).isEmpty();
    }
}
