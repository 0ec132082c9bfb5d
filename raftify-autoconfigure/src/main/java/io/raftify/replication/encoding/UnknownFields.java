package io.raftify.replication.encoding;

import java.util.HashSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

    private static final ThreadLocal<@Nullable UnknownFields> CURRENT = new ThreadLocal<>();

    private final @Nullable UnknownFields outer = CURRENT.get();
    private final Set<Name> withData = new HashSet<>();
    private final Set<Name> withZero = new HashSet<>();

    private record Name(Class<?> owner, String field) {}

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
            current.withData.add(new Name(owner, field));
        }
    }

    /** Skips and reports the value at the parser's current token. */
    public static void skip(Class<?> owner, String field, JsonParser value) {
        UnknownFields current = CURRENT.get();
        JsonToken token = value.currentToken();
        if (current != null && token != JsonToken.VALUE_NULL) {
            boolean zero = token == JsonToken.VALUE_FALSE || (token.isNumeric() && value.getDoubleValue() == 0);
            (zero ? current.withZero : current.withData).add(new Name(owner, field));
        }
        value.skipChildren();
    }

    public boolean isEmpty() {
        return withData.isEmpty() && withZero.isEmpty();
    }

    /**
     * The fields whose data was lost, as {@code Class.field}.
     *
     * @param zeroIsData whether zero or false in the field of that name means more than "never set"
     */
    public SortedSet<String> lost(Predicate<String> zeroIsData) {
        return Stream.concat(withData.stream(), withZero.stream().filter(name -> zeroIsData.test(name.field())))
                .map(name -> name.owner().getSimpleName() + "." + name.field())
                .collect(Collectors.toCollection(TreeSet::new));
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
            skip(beanOrClass instanceof Class<?> type ? type : beanOrClass.getClass(), name, value);
            return true;
        }
    }
}
