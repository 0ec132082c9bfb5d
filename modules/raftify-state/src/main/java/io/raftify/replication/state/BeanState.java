package io.raftify.replication.state;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of one replicated bean: the fields that are marked, and what it writes itself.
 *
 * @param name the bean's name
 * @param type the bean's class
 * @param streamed null if it writes nothing itself
 */
public record BeanState(
        String name,
        Class<?> type,
        List<StateField> fields,
        @Nullable StreamedPart streamed) {

    /** The name in snapshots: the original one, if the bean was renamed. */
    public String storedName() {
        return FormerNames.storedName(name, type);
    }

    /** The same without the stored maps and the timer table, which need no copy for a rollback. */
    public BeanState inHeap() {
        return new BeanState(
                name,
                type,
                fields.stream().filter(field -> field.stored() == null).toList(),
                streamed != null && streamed.isBounded() ? null : streamed);
    }

    /** The types of the fields in words, as they stand in snapshots, by the fields' names. */
    public Map<String, String> schemas() {
        Map<String, String> schemas = new LinkedHashMap<>();
        fields.forEach(field -> schemas.put(field.name(), field.schema()));
        return schemas;
    }

    /** What is in the fields now, by their names: the live objects. */
    public Map<String, @Nullable Object> values() {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        fields.forEach(field -> values.put(field.name(), field.get()));
        return values;
    }
}
