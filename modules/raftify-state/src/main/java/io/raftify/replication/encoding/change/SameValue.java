package io.raftify.replication.encoding.change;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.schema.WrittenForms;
import io.raftify.replication.types.ValueType;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.JsonNode;

/** Whether a value that one type wrote has come whole into another type, by what that one writes of it. */
final class SameValue {

    private SameValue() {}

    /**
     * Reads a result or an event that another version of its type has written.
     *
     * @param strict a format {@linkplain CborFormat#withoutCoercions without coercions}
     * @param form the hash of the writer's {@linkplain WrittenForms form}; 0 if it is unknown
     * @throws UnfitValueException if the type does not hold the whole value
     */
    public static @Nullable Object read(
            CborFormat strict, byte[] stored, long form, ResolvableType type, Defaults defaults) {
        byte[] rewrapped = Rewrapping.ofResult(strict, stored, ValueType.of(type), form);
        Object value = strict.reader(type).readValue(rewrapped);
        JsonNode again = strict.readTree(strict.writer(type).writeValueAsBytes(value));
        if (!holds(strict.readTree(rewrapped), again, defaults::hasKotlinDefault)) {
            throw new UnfitValueException("it was written as another type, and a " + type + " does not hold it");
        }
        return value;
    }

    /**
     * Numbers count by their value. In an object, what the reader's type does not know is passed over, and what it did not
     * find may be null; but not both in the same one, which would be a field that was renamed.
     *
     * @param came what was written
     * @param read what the reader's type writes of what it read
     */
    public static boolean holds(JsonNode came, JsonNode read) {
        return holds(came, read, (siblings, name) -> false);
    }

    /** @param hasDefault whether a field that was not found may have another value than null, given its object's fields */
    private static boolean holds(JsonNode came, JsonNode read, BiPredicate<Collection<String>, String> hasDefault) {
        if (came.isObject() && read.isObject()) {
            return holdsFields(came, read, hasDefault);
        }
        if (came.isArray() && read.isArray()) {
            for (int i = 0; i < came.size() && came.size() == read.size(); i++) {
                if (!holds(came.get(i), read.get(i), hasDefault)) {
                    return false;
                }
            }
            return came.size() == read.size();
        }
        return came.isNumber() && read.isNumber() ? SameScalar.sameNumber(came, read) : came.equals(read);
    }

    private static boolean holdsFields(
            JsonNode came, JsonNode read, BiPredicate<Collection<String>, String> hasDefault) {
        boolean missing = false;
        for (String name : read.propertyNames()) {
            JsonNode there = came.get(name);
            if (there == null) {
                missing = true;
                if (!read.get(name).isNull() && !hasDefault.test(read.propertyNames(), name)) {
                    return false;
                }
            } else if (!holds(there, read.get(name), hasDefault)) {
                return false;
            }
        }
        Set<String> more = new LinkedHashSet<>(came.propertyNames());
        more.removeAll(read.propertyNames());
        return !missing || more.stream().allMatch(name -> came.get(name).isNull());
    }
}
