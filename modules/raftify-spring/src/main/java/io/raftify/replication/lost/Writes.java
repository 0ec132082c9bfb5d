package io.raftify.replication.lost;

import io.raftify.replication.isolation.Parts;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The difference between two object graphs. Fields match by name, because a command can map an object to another class. Not thread-safe. */
final class Writes {

    /** Stands for any value that is not a scalar. */
    private static final Object COMPOSITE = new Object();

    private final Map<String, Set<@Nullable Object>> valuesByField = new HashMap<>();
    private boolean empty = true;

    Writes(Map<Identity, Baseline> before, Map<Identity, Baseline> after) {
        after.forEach((identity, now) -> {
            Baseline earlier = before.get(identity);
            if (earlier == null || !earlier.hasSameValues(now.parts())) {
                addObject(earlier, now);
            }
        });
    }

    private void addObject(@Nullable Baseline earlier, Baseline now) {
        empty = false;
        Field owner = now.owner();
        if (owner != null) {
            add(owner, now.object());
        }
        Parts parts = now.parts();
        for (int i = 0; i < parts.fields().size(); i++) {
            Object value = parts.values().get(i);
            if (earlier == null || !Values.areIdentical(earlier.parts().values().get(i), value)) {
                add(parts.fields().get(i), value);
            }
        }
    }

    private void add(Field field, @Nullable Object value) {
        valuesByField.computeIfAbsent(field.getName(), name -> new HashSet<>()).add(keyOf(value));
    }

    private static @Nullable Object keyOf(@Nullable Object value) {
        return Values.isScalar(value) ? value : COMPOSITE;
    }

    boolean isEmpty() {
        return empty;
    }

    Set<String> fields() {
        return Set.copyOf(valuesByField.keySet());
    }

    /** Whether a field of the same name has received the new value. */
    boolean include(Baseline changed, Change change) {
        Field field = changed.fieldOf(change);
        Set<@Nullable Object> values = field == null ? null : valuesByField.get(field.getName());
        return values != null
                && values.contains(
                        change.field() == Change.CONTENT
                                ? COMPOSITE
                                : keyOf(change.added().get(0)));
    }
}
