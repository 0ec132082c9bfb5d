package io.raftify.replication.stored;

import io.raftify.replication.bytecode.RecordCode;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.stored.keys.UnfitTypeException;
import io.raftify.replication.stored.keys.ValueClasses;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;

/** Rejects mutable value types: a change to a value that the map returned would be lost silently. */
final class ValueTypes {

    private static final Set<Class<?>> COPYABLE = Set.of(List.class, Set.class, Map.class);

    private final Set<ValueType> enclosing = new HashSet<>();
    private final Set<ValueType> checked = new HashSet<>();

    /** Rows are deserialized as arguments are, through constructors, which the format of heap state does not check. */
    private final SingletonSupplier<CborFormat> trees = SingletonSupplier.of(CborFormat::new);

    private boolean needsCopies;

    private ValueTypes() {}

    /**
     * Checks a serializable type.
     *
     * @return whether a value may have parts that {@link ValueCopies} has to protect
     * @throws UnfitMapException if a value can change
     */
    static boolean requireImmutable(ResolvableType type) {
        ValueTypes types = new ValueTypes();
        ValueType root = ValueType.of(type);
        types.check(root, "its value type " + type, Object.class);
        if (CborFormat.hasCompositeKeys(root)) {
            throw new UnfitMapException(
                    "its values cannot be serialized: "
                            + types.trees.obtain().problemWith(type).orElseThrow(),
                    "Use a list of records, or a second StoredMap with a record key.");
        }
        return types.needsCopies;
    }

    /** @param owner the composite that has a field with this type in it; {@code Object} if there is none */
    private void check(ValueType type, String place, Class<?> owner) {
        Class<?> raw = type.raw();
        if (type.isImmutable()) {
            return;
        }
        if (raw == byte[].class) {
            needsCopies = true;
        } else if (raw == Optional.class) {
            check(type.content(), place, owner);
        } else if (type.kind() == ValueType.Kind.SEALED) {
            type.partTypes()
                    .forEach(subtype ->
                            check(subtype, "the subtype " + subtype.raw().getSimpleName() + " of " + place, owner));
        } else if (ValueClasses.isComposite(raw) || type.kind() == ValueType.Kind.CONVERTED) {
            checkComposite(type);
        } else if (COPYABLE.contains(raw) && owner != Object.class && ValueCopies.freezesCollectionsOf(owner)) {
            needsCopies = true;
            checkElements(type, place, owner);
        } else {
            UnfitTypeException unfit = ValueClasses.isApplicationClass(raw) ? ValueClasses.problemWith(raw) : null;
            throw unfit != null
                    ? new UnfitMapException(place + " is not immutable: " + unfit.getMessage(), unfit.fix())
                    : new UnfitMapException(place + " is mutable", fixFor(raw, owner));
        }
    }

    private void checkComposite(ValueType type) {
        if (checked.contains(type)) {
            return;
        }
        Class<?> raw = type.raw();
        if (!enclosing.add(type)) {
            throw new UnfitMapException(
                    (raw.isRecord() ? "the record " : "the class ") + raw.getSimpleName()
                            + " in its values contains itself",
                    "Store each one under its own key, and refer to it by that key.");
        }
        try {
            if (type.kind() == ValueType.Kind.CONVERTED) {
                needsCopies = true;
                check(type.content(), "the stored form of " + raw.getSimpleName(), raw);
            } else {
                UnfitMapException.checkEach(type.parts(), component -> checkComponent(component, raw));
            }
        } finally {
            checked.add(type);
            enclosing.remove(type);
        }
        Optional<String> problem =
                raw.isRecord() ? Optional.empty() : trees.obtain().problemWith(type.resolvable());
        if (problem.isPresent()) {
            throw new UnfitMapException(
                    "its values cannot be deserialized: " + problem.get(),
                    KotlinTypes.isKotlin(raw)
                            ? "Declare each parameter of the primary constructor as a val."
                            : "Give the class a constructor with a parameter of the same name for each field.");
        }
    }

    private void checkComponent(ValueType.Part component, Class<?> owner) {
        Field field = Objects.requireNonNull(component.field());
        String name = field.getDeclaringClass().getSimpleName();
        String kind = KotlinTypes.isKotlin(owner) ? "property" : owner.isRecord() ? "component" : "field";
        String place = "the " + kind + " '" + field.getName() + "' of " + name;
        KotlinTypes.Property property = KotlinTypes.propertyOf(field);
        if (property != null && property.mutableCollection()) {
            throw new UnfitMapException(
                    place + " is mutable",
                    "Declare it with a read-only List, Set or Map at every depth. To change a value, put a changed copy.");
        }
        if (!COPYABLE.contains(field.getType()) || ValueCopies.freezesCollectionsOf(owner)) {
            check(component.type(), place, owner);
        } else if (RecordCode.copiesDefensively(field)) {
            checkElements(component.type(), place, owner);
        } else {
            throw new UnfitMapException(
                    place + " is mutable",
                    "Copy it in the record's constructor: " + name + " { " + field.getName() + " = "
                            + field.getType().getSimpleName() + ".copyOf(" + field.getName()
                            + "); }. To change a value, put a new one.");
        }
    }

    private void checkElements(ValueType collection, String place, Class<?> owner) {
        collection.arguments().forEach(element -> check(element, "an element of " + place, owner));
    }

    private static String fixFor(Class<?> mutable, Class<?> owner) {
        if (!mutable.isArray() && !Iterable.class.isAssignableFrom(mutable) && !Map.class.isAssignableFrom(mutable)) {
            return "Make " + mutable.getSimpleName() + " a record. To change a value, put a new one.";
        }
        return owner != Object.class && ValueCopies.freezesCollectionsOf(owner)
                ? "Declare it as a List, Set or Map. To change a value, put a new one."
                : "Use a record with a List, Set or Map component, and copy it with copyOf in the record's constructor; in Kotlin, use a data class with such a val. For a collection that keeps growing, use a second StoredMap with a record key, such as (orderId, line).";
    }
}
