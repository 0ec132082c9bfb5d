package io.raftify.replication.graph;

import io.raftify.replication.encoding.Comparators;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.SerializedNames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Numbers the comparators that every member can find for one declared container: the JDK's constants, the one that the field gets from
 * its class's no-argument constructor, and the static final ones of that class and of the keys' class. The numbers are stored.
 */
final class Orders {

    /** The kind of a container is stored with its comparator's number above these bits. */
    static final int KIND_BITS = 7;

    private static final List<Comparator<?>> OF_THE_JDK = List.of(
            Comparator.naturalOrder(),
            Comparator.reverseOrder(),
            String.CASE_INSENSITIVE_ORDER,
            String.CASE_INSENSITIVE_ORDER.reversed());
    private static final int INITIAL = 16;
    private static final int NAMED = 1 << 23;

    private final Class<?> keys;
    private final @Nullable Class<?> owner;
    private final @Nullable Field field;
    private volatile @Nullable Map<Integer, Comparator<?>> own;

    Orders(Class<?> keys, @Nullable Class<?> owner, @Nullable Field field) {
        this.keys = keys;
        this.owner = owner;
        this.field = field;
    }

    /** Returns 0 if the comparator has no number. */
    int numberOf(Comparator<?> comparator) {
        if (OF_THE_JDK.contains(comparator)) {
            return OF_THE_JDK.indexOf(comparator) + 1;
        }
        for (Map.Entry<Integer, Comparator<?>> known : own().entrySet()) {
            if (known.getValue().equals(comparator)) {
                return known.getKey();
            }
        }
        Comparator<?> initial = own().get(INITIAL);
        byte[] structure = initial == null ? null : structureOf(initial);
        return structure != null && Arrays.equals(structure, structureOf(comparator)) ? INITIAL : 0;
    }

    Comparator<?> withNumber(int number) {
        Comparator<?> comparator = number <= OF_THE_JDK.size() ? OF_THE_JDK.get(number - 1) : own().get(number);
        if (comparator == null) {
            throw new UnfitValueException(
                    "a collection of " + keys.getSimpleName() + " was sorted by a comparator that "
                            + (owner != null ? owner : keys).getSimpleName() + " no longer has; "
                            + (number == INITIAL
                                    ? "let its no-argument constructor create the sorted collection again"
                                    : "restore the static field, or, if it was renamed, mark it @Formerly"));
        }
        return comparator;
    }

    private Map<Integer, Comparator<?>> own() {
        Map<Integer, Comparator<?>> known = own;
        if (known == null) {
            known = find();
            own = known;
        }
        return known;
    }

    private Map<Integer, Comparator<?>> find() {
        Map<Integer, Comparator<?>> found = new LinkedHashMap<>();
        if (owner != null) {
            addConstants(owner, "", found);
        }
        addConstants(keys, "key ", found);
        Object container = initialValue();
        Comparator<?> initial = container == null ? null : Comparators.behind(container);
        if (initial != null) {
            found.put(INITIAL, initial);
        }
        return found;
    }

    private static void addConstants(Class<?> type, String prefix, Map<Integer, Comparator<?>> found) {
        ReflectionUtils.doWithFields(
                type,
                constant -> {
                    if (constant.get(null) instanceof Comparator<?> comparator) {
                        found.putIfAbsent(
                                NAMED | ((prefix + SerializedNames.of(constant)).hashCode() & (NAMED - 1)), comparator);
                    }
                },
                each -> Modifier.isStatic(each.getModifiers())
                        && Modifier.isFinal(each.getModifiers())
                        && Comparator.class.isAssignableFrom(each.getType())
                        && each.trySetAccessible());
    }

    private @Nullable Object initialValue() {
        if (owner == null
                || field == null
                || owner.isRecord()
                || ClassModel.of(owner).constructor() == null) {
            return null;
        }
        try {
            return field.get(ClassModel.of(owner).construct());
        } catch (ReflectiveOperationException unusableConstructor) {
            return null;
        }
    }

    /**
     * Equal within this JVM for comparators that are composed of the same code; null if one holds an object of the application. Only
     * Java serialization sees the parts of {@code Comparator.comparing}. The bytes are never stored or read.
     */
    private static byte @Nullable [] structureOf(Comparator<?> comparator) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Structure out = new Structure(bytes)) {
            out.writeObject(comparator);
        } catch (IOException hasState) {
            return null;
        }
        return bytes.toByteArray();
    }

    private static final class Structure extends ObjectOutputStream {

        Structure(OutputStream out) throws IOException {
            super(out);
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object part) throws IOException {
            Class<?> type = part.getClass();
            if (part instanceof Enum<?>
                    || part instanceof IOException
                    || (ClassModel.isJdk(type)
                            && part instanceof Serializable
                            && !(part instanceof Collection<?> || part instanceof Map<?, ?>))) {
                return part;
            }
            if (!ClassModel.of(type).instanceFields().isEmpty()) {
                throw new NotSerializableException(type.getName());
            }
            return type.getName();
        }
    }
}
