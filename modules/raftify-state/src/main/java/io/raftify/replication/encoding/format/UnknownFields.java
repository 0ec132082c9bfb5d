package io.raftify.replication.encoding.format;

import io.raftify.replication.encoding.exact.ConvertedValues;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;

/**
 * Collects the stored values that this thread skips during deserialization because their class no longer has the field.
 * Bound to the thread because codecs have no parameter to carry it.
 */
public final class UnknownFields implements AutoCloseable {

    /** Follows the name of a field that held null. */
    public static final String NULL = "=null";

    /** Follows the name of a field that held an empty container. */
    public static final String EMPTY = "=empty";

    private static final ThreadLocal<@Nullable UnknownFields> CURRENT = new ThreadLocal<>();

    private final @Nullable UnknownFields outer = CURRENT.get();

    /** Whether each skipped field, as {@code Class.field}, held more than zero, false, {@link #NULL} or {@link #EMPTY}. */
    private Map<String, Boolean> skipped = Map.of();

    private UnknownFields() {}

    /** Collects until it is closed. */
    public static UnknownFields collect() {
        UnknownFields fields = new UnknownFields();
        CURRENT.set(fields);
        return fields;
    }

    /** Reports a skipped field that held data. */
    public static void skipped(Class<?> owner, String field) {
        UnknownFields current = CURRENT.get();
        if (current != null) {
            current.writable().put(owner.getSimpleName() + "." + field, true);
        }
    }

    /** Reports a skipped field that held null or an empty container. */
    public static void skippedEmpty(Class<?> owner, String field, boolean isNull) {
        UnknownFields current = CURRENT.get();
        if (current != null) {
            current.writable().put(owner.getSimpleName() + "." + field + (isNull ? NULL : EMPTY), false);
        }
    }

    /** Skips and reports the value at the parser's current token. */
    public static void skip(Class<?> owner, String field, JsonParser value) {
        UnknownFields current = CURRENT.get();
        JsonToken token = value.currentToken();
        if (token == JsonToken.VALUE_NULL) {
            skippedEmpty(owner, field, true);
        } else if (current != null) {
            boolean zero = token == JsonToken.VALUE_FALSE || (token.isNumeric() && value.getDoubleValue() == 0);
            current.writable().merge(owner.getSimpleName() + "." + field, !zero, Boolean::logicalOr);
        }
        value.skipChildren();
    }

    /** Nearly every deserialization skips nothing, so the map is created for the first field. */
    private Map<String, Boolean> writable() {
        if (skipped.isEmpty()) {
            skipped = new HashMap<>();
        }
        return skipped;
    }

    /** What was collected, for {@link #report}. */
    public Map<String, Boolean> skipped() {
        return Map.copyOf(skipped);
    }

    /** Reports what an earlier deserialization has skipped. */
    public static void report(Map<String, Boolean> skipped) {
        UnknownFields current = CURRENT.get();
        if (current != null) {
            skipped.forEach((name, held) -> current.writable().merge(name, held, Boolean::logicalOr));
        }
    }

    public boolean isEmpty() {
        return skipped.isEmpty() || skipped.keySet().stream().allMatch(UnknownFields::isEmptyValue);
    }

    private static boolean isEmptyValue(String name) {
        return name.endsWith(NULL) || name.endsWith(EMPTY);
    }

    /**
     * The fields whose data was lost, as {@code Class.field}.
     *
     * @param zeroIsData whether zero or false in the field of that name means more than "never set"
     */
    public SortedSet<String> lost(Predicate<String> zeroIsData) {
        return skipped.entrySet().stream()
                .filter(each -> !isEmptyValue(each.getKey()))
                .filter(each -> each.getValue()
                        || zeroIsData.test(each.getKey().substring(each.getKey().indexOf('.') + 1)))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Also the fields whose empty value would come back as a default.
     *
     * @param replaced whether the writer has listed this value among its {@code TypeChanges.replacedValues}
     */
    public SortedSet<String> lost(Predicate<String> zeroIsData, Predicate<String> replaced) {
        return skipped.keySet().stream()
                .filter(replaced)
                .map(name -> name.replace(NULL, "").replace(EMPTY, ""))
                .collect(Collectors.toCollection(() -> lost(zeroIsData)));
    }

    @Override
    public void close() {
        CURRENT.set(outer);
    }

    /** Reports the properties that Jackson skips. */
    static final class Handler extends DeserializationProblemHandler {

        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context,
                JsonParser value,
                ValueDeserializer<?> deserializer,
                Object beanOrClass,
                String name) {
            Class<?> owner = beanOrClass instanceof Class<?> type ? type : beanOrClass.getClass();
            return ConvertedValues.inJackson(() -> {
                ConvertedValues.requireSameConverter(owner, name);
                skip(owner, name, value);
                return true;
            });
        }
    }
}
