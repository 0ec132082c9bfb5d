package io.raftify.replication.stored;

import io.raftify.replication.bytecode.DefensiveCopies;
import io.raftify.replication.encoding.ImmutableTypes;
import io.raftify.replication.encoding.SealedTypes;
import io.raftify.replication.encoding.WrittenField;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;

/** Rejects mutable value types: a change to a value that the map returned would be lost silently. */
final class ValueTypes {

    private static final Set<Class<?>> COPYABLE = Set.of(List.class, Set.class, Map.class);

    private final Set<String> enclosing = new HashSet<>();

    private ValueTypes() {}

    /** @throws UnfitMapException if a value of this serializable type can change */
    static void requireImmutable(ResolvableType type) {
        new ValueTypes().check(type, "its value type " + type);
    }

    private void check(ResolvableType type, String place) {
        Class<?> raw = type.toClass();
        if (ImmutableTypes.contains(type)) {
            return;
        }
        if (raw == Optional.class) {
            check(type.getGeneric(0), place);
        } else if (SealedTypes.isSealed(raw)) {
            SealedTypes.typesOf(type)
                    .forEach(subtype ->
                            check(subtype, "the subtype " + subtype.toClass().getSimpleName() + " of " + place));
        } else if (raw.isRecord()) {
            checkRecord(type);
        } else {
            throw new UnfitMapException(place + " is mutable", fixFor(raw));
        }
    }

    private void checkRecord(ResolvableType type) {
        if (!enclosing.add(type.toString())) {
            throw new UnfitMapException(
                    "the record " + type.toClass().getSimpleName() + " in its values contains itself",
                    "Store each one under its own key, and refer to it by that key.");
        }
        WrittenField.all(type).forEach(this::checkComponent);
        enclosing.remove(type.toString());
    }

    private void checkComponent(WrittenField component) {
        Field field = component.field();
        String owner = field.getDeclaringClass().getSimpleName();
        String place = "the component '" + field.getName() + "' of " + owner;
        if (!COPYABLE.contains(field.getType())) {
            check(component.type(), place);
        } else if (DefensiveCopies.protect(field)) {
            Stream.of(component.type().getGenerics()).forEach(element -> check(element, "an element of " + place));
        } else {
            throw new UnfitMapException(
                    place + " is mutable",
                    "Copy it in the record's constructor: " + owner + " { " + field.getName() + " = "
                            + field.getType().getSimpleName() + ".copyOf(" + field.getName()
                            + "); }. To change a value, put a new one.");
        }
    }

    private static String fixFor(Class<?> mutable) {
        if (mutable == byte[].class) {
            return "Store the bytes as a Base64 string.";
        }
        return mutable.isArray() || Iterable.class.isAssignableFrom(mutable) || Map.class.isAssignableFrom(mutable)
                ? "Use a record with a List, Set or Map component, and copy it with copyOf in the record's constructor. For a collection that keeps growing, use a second StoredMap with a record key, such as (orderId, line)."
                : "Make " + mutable.getSimpleName() + " a record. To change a value, put a new one.";
    }
}
