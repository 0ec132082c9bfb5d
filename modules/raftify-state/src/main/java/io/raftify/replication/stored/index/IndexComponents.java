package io.raftify.replication.stored.index;

import io.raftify.replication.bytecode.RecordCode;
import io.raftify.replication.bytecode.UnknownReachException;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.stored.keys.KeyType;
import io.raftify.replication.stored.keys.Keys;
import io.raftify.replication.stored.keys.UnfitTypeException;
import io.raftify.replication.stored.keys.ValueClasses;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** Checks the record or class of an index, and finds its components in the types of a map. */
public final class IndexComponents {

    private static final Logger log = LoggerFactory.getLogger(IndexComponents.class);

    /** The name of the component that stands for a value that is no record. */
    private static final String WHOLE_VALUE = "value";

    /**
     * Where one component of an index comes from.
     *
     * @param field null for the whole value
     * @param type without an {@code Optional} around it
     * @param boxed whether the index has a value class whose content the field holds in its place
     */
    public record Source(boolean inKey, @Nullable Field field, ResolvableType type, boolean boxed) {}

    private IndexComponents() {}

    /**
     * Checks the class alone, without a map's types.
     *
     * @throws UnfitTypeException if the class cannot be an index of any map
     */
    public static void check(Class<?> index) {
        if (!index.isRecord() && ValueClasses.isApplicationClass(index)) {
            checkClass(index);
        }
        if (Keys.components(index).isEmpty()) {
            throw rejected(
                    index,
                    "it is not a record with components",
                    "Declare a record of the components to search by, such as record ByBuyer(String buyer) {}. If the"
                            + " map's values are not records, name its one component '" + WHOLE_VALUE + "'.");
        }
        Keys.components(index).forEach(component -> checkType(index, component));
        try {
            checkCode(index);
        } catch (UnknownReachException unreadable) {
            log.warn(
                    "The index {} is not checked, because its class file cannot be read: {}. Make sure that its constructor changes no component.",
                    index.getName(),
                    unreadable.getMessage());
        }
    }

    private static void checkClass(Class<?> index) {
        UnfitTypeException unfit = ValueClasses.problemWith(index);
        if (unfit != null) {
            throw rejected(index, String.valueOf(unfit.getMessage()), unfit.fix());
        }
        for (Field field : Keys.components(index)) {
            if (field.getDeclaringClass() != index) {
                throw rejected(
                        index, "it inherits '" + field.getName() + "'", "Declare the field in the class itself.");
            }
            checkType(index, field);
        }
        try {
            var unused = new KeyType(ResolvableType.forClass(index));
        } catch (UnfitValueException unsupported) {
            throw rejected(index, String.valueOf(unsupported.getMessage()), Keys.SUPPORTED);
        } catch (UnfitTypeException asKey) {
            throw rejected(index, String.valueOf(asKey.getMessage()), asKey.fix());
        }
    }

    private static void checkType(Class<?> index, Field component) {
        ResolvableType type = ResolvableType.forField(component);
        Class<?> raw = type.toClass();
        String has = "its component '" + component.getName() + "' has the type " + type;
        if (raw.isArray() || Collection.class.isAssignableFrom(raw) || Map.class.isAssignableFrom(raw)) {
            throw rejected(
                    index,
                    has + ", but an index has one key per entry",
                    "To search by the elements, keep a second StoredMap with a record key such as (tag, id).");
        }
        if (raw == Optional.class) {
            throw rejected(
                    index, has, "Declare it as " + type.getGeneric(0) + ", and look up an empty Optional with null.");
        }
        try {
            var unused = new KeyType(type);
        } catch (UnfitValueException unsupported) {
            throw rejected(index, has + ", and " + unsupported.getMessage(), Keys.SUPPORTED);
        } catch (UnfitTypeException unfit) {
            throw rejected(index, has + ", and " + unfit.getMessage(), unfit.fix());
        }
    }

    /** Entries are indexed without running any code of the record, so a lookup would miss what that code makes equal. */
    private static void checkCode(Class<?> index) {
        String fix = "To search by a normalized form, such as lower case, store that form in a component of the value.";
        String changed = RecordCode.changedField(Keys.components(index));
        if (changed != null) {
            throw rejected(
                    index,
                    "its constructor assigns '" + changed + "', but entries are indexed as they are stored",
                    "Remove the assignment. " + fix);
        }
        if (!RecordCode.hasGeneratedEquals(index)) {
            // The Kotlin compiler's method looks handwritten too, so it is tried as that of a key is.
            try {
                var unused = new KeyType(ResolvableType.forClass(index));
            } catch (UnfitTypeException unfit) {
                throw rejected(index, String.valueOf(unfit.getMessage()), "Remove equals and hashCode. " + fix);
            }
        }
    }

    private static UnfitTypeException rejected(Class<?> index, String problem, String fix) {
        return new UnfitTypeException(index.getName() + " cannot be an index: " + problem, fix);
    }

    /**
     * The source of each component: the value's component of that name, or else the key's.
     *
     * @throws UnfitTypeException if there is none, or it has another type
     */
    public static List<Source> match(Class<?> index, ResolvableType key, ResolvableType value) {
        List<Source> sources = new ArrayList<>();
        for (Field component : Keys.components(index)) {
            String name = component.getName();
            Source source = ValueClasses.isComposite(value.toClass()) || !name.equals(WHOLE_VALUE)
                    ? Optional.ofNullable(find(name, value, false)).orElseGet(() -> find(name, key, true))
                    : new Source(false, null, withoutOptional(value), false);
            String has = "its index " + index.getSimpleName() + " has the component '" + name + "'";
            if (source == null) {
                throw new UnfitTypeException(
                        has + ", which neither " + describe(value) + " nor " + describe(key) + " has",
                        (ValueClasses.isComposite(value.toClass())
                                        ? "Give it the name and type of a component of the value or the key."
                                        : "Name it '" + WHOLE_VALUE + "' to index the whole value.")
                                + " Entries with equal index keys sort by their map key without a component for it.");
            }
            ResolvableType declared = ResolvableType.forField(component);
            if (source.field != null && KotlinTypes.unboxedIn(source.field) == declared.toClass()) {
                source = new Source(source.inKey, source.field, source.type, true);
            } else if (KotlinTypes.unboxedIn(component) == source.type.toClass()) {
                throw new UnfitTypeException(
                        has + ", which is not nullable, but that of the " + (source.inKey ? "key" : "value") + " is",
                        "Declare it as " + source.type.toClass().getSimpleName() + "? in " + index.getSimpleName()
                                + ".");
            } else if (!fits(declared, source.type)) {
                throw new UnfitTypeException(
                        has + " of the type " + declared + ", but the " + (source.inKey ? "key" : "value") + " has "
                                + source.type,
                        "Declare it with the same type in " + index.getSimpleName() + ".");
            }
            String order = source.field != null ? KotlinTypes.problemWithOrder(source.field) : null;
            if (order != null) {
                throw new UnfitTypeException(
                        has + ", and " + order,
                        "Change the property's type in the " + (source.inKey ? "key" : "value") + " too.");
            }
            sources.add(source);
        }
        return sources;
    }

    private static @Nullable Source find(String name, ResolvableType owner, boolean inKey) {
        return components(owner)
                .filter(field -> field.getName().equals(name))
                .map(field -> new Source(inKey, field, withoutOptional(ResolvableType.forField(field, owner)), false))
                .findFirst()
                .orElse(null);
    }

    private static Stream<Field> components(ResolvableType type) {
        return ValueClasses.isComposite(type.toClass()) ? Keys.components(type.toClass()).stream() : Stream.empty();
    }

    private static String describe(ResolvableType type) {
        return type.toClass().getSimpleName()
                + (ValueClasses.isComposite(type.toClass())
                        ? components(type).map(Field::getName).collect(Collectors.joining(", ", "(", ")"))
                        : "");
    }

    private static ResolvableType withoutOptional(ResolvableType type) {
        return type.toClass() == Optional.class ? type.getGeneric(0) : type;
    }

    /** A map in the heap does not know its type arguments, so a type variable fits anything. */
    private static boolean fits(ResolvableType declared, ResolvableType stored) {
        if (stored.resolve() == null) {
            return true;
        }
        boolean same = Objects.equals(boxed(declared), boxed(stored));
        for (int i = 0; same && i < declared.getGenerics().length; i++) {
            same = fits(declared.getGeneric(i), stored.getGeneric(i));
        }
        return same;
    }

    static Class<?> boxed(ResolvableType type) {
        return ClassUtils.resolvePrimitiveIfNecessary(type.toClass());
    }
}
