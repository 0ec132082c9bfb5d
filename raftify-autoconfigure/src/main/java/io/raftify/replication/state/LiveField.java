package io.raftify.replication.state;

import io.raftify.replication.encoding.ContainerKind;
import io.raftify.replication.graph.AtomicHolder;
import io.raftify.replication.stored.RangeMap;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds out that a query hands out the container of a marked field itself: its caller would read it beside commands, and see
 * half of one, or change this member alone. Only the object itself is known again; a view of it, or what is inside it, is not.
 */
final class LiveField {

    private LiveField() {}

    /** What is wrong with it, as a clause, if a field holds it and others may change it; null if there is none. */
    static @Nullable String problemWith(List<BeanState> beans, @Nullable Object held) {
        if (RangeMap.isView(held)) {
            return "a StoredMap or a view of one, which can be read only within the query. Return a copy of the entries that"
                    + " the caller needs, such as List.copyOf(map.subMap(from, to).values()).";
        }
        if (!(held instanceof Map<?, ?>
                || held instanceof Collection<?>
                || held != null && AtomicHolder.of(held.getClass()) != null)) {
            return null;
        }
        for (BeanState bean : beans) {
            for (StateField field : bean.fields()) {
                if (field.get() == held && isChangeable(field, held)) {
                    return "what the field '" + field.name() + "' of bean '" + bean.name() + "' ("
                            + bean.type().getName() + ") holds, itself: its caller would read it beside commands that"
                            + " change it, and could change this member alone. Return "
                            + (field.holder() != null
                                    ? "the value in it, such as " + field.name() + ".get()."
                                    : "a copy, such as " + interfaceOf(held) + ".copyOf(" + field.name() + ").");
                }
            }
        }
        return null;
    }

    /** Whoever is asked whether it takes elements notes that down as a change, so well-known ones are not. */
    private static boolean isChangeable(StateField field, Object held) {
        Class<?> type = held.getClass();
        boolean known = type.getPackageName().startsWith("java.util") && Modifier.isPublic(type.getModifiers());
        return field.holder() != null || held == field.first() || known || ContainerKind.isChangeable(held);
    }

    private static String interfaceOf(Object container) {
        return container instanceof Map<?, ?> ? "Map" : container instanceof Set<?> ? "Set" : "List";
    }
}
