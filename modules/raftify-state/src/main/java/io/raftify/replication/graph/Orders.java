package io.raftify.replication.graph;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.containers.Comparators;
import io.raftify.replication.types.ClassModel;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Numbers the comparators that every member can find for one declared container: the JDK's constants, the one that the field gets from
 * its class's no-argument constructor, and the static final ones of that class and of the keys' class. Those of other classes
 * are numbered with the name of their class. The numbers are stored.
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
    private static final int FOREIGN = 1 << 22;

    private final Class<?> keys;
    private final @Nullable Class<?> owner;
    private final @Nullable Field field;
    private final Shapes shapes;
    private volatile @Nullable Map<Integer, Comparator<?>> own;

    Orders(Class<?> keys, @Nullable Class<?> owner, @Nullable Field field, Shapes shapes) {
        this.shapes = shapes;
        this.keys = keys;
        this.owner = owner;
        this.field = field;
    }

    /** Returns 0 if the comparator has no number. */
    int numberOf(Comparator<?> comparator) {
        if (OF_THE_JDK.contains(comparator)) {
            return OF_THE_JDK.indexOf(comparator) + 1;
        }
        int number = numberIn(own(), comparator);
        return number != 0 ? number : numberIn(shapes.comparators(), comparator);
    }

    private static int numberIn(Map<Integer, Comparator<?>> candidates, Comparator<?> comparator) {
        for (Map.Entry<Integer, Comparator<?>> known : candidates.entrySet()) {
            if (known.getValue().equals(comparator)) {
                return known.getKey();
            }
        }
        byte[] structure = structureOf(comparator);
        return candidates.entrySet().stream()
                .filter(known -> structure != null
                        && known.getKey() < NAMED
                        && Arrays.equals(structure, structureOf(known.getValue())))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(0);
    }

    /** The static and the initial comparators of the classes, except those whose numbers collide. */
    static Map<Integer, Comparator<?>> declaredIn(List<Class<?>> model) {
        Map<Integer, Comparator<?>> found = new TreeMap<>();
        Set<Integer> ambiguous = new HashSet<>();
        for (Class<?> type : model) {
            Map<Integer, Comparator<?>> declared = new HashMap<>();
            addConstants(type, "", declared);
            for (Field each : ClassModel.of(type).stateFields()) {
                Class<?> raw = each.getType();
                if (Map.class.isAssignableFrom(raw) || (Collection.class.isAssignableFrom(raw) && raw != List.class)) {
                    declared.computeIfAbsent(ClassModel.storedName(each).hashCode(), unused -> initialOf(type, each));
                }
            }
            declared.forEach((name, comparator) -> {
                int number = FOREIGN | ((type.getSimpleName() + " " + name).hashCode() & (FOREIGN - 1));
                if (found.put(number, comparator) != null) {
                    ambiguous.add(number);
                }
            });
        }
        found.keySet().removeAll(ambiguous);
        return found;
    }

    /** Reports a view that a snapshot restores with its order, but with lookups by {@code equals}. */
    void reportLost() {
        reportView(
                "loses its comparator in a snapshot, and then finds only equal keys. Use a TreeSet or TreeMap whose comparator is a static final field of that class.");
    }

    /** The same, for a view of a tree whose keys are no longer in order. */
    void reportBroken() {
        reportView(
                "has keys that have changed since they were sorted. A snapshot keeps their order, but the view then finds only equal keys. Copy the keys to a List, or the entries to a LinkedHashMap.");
    }

    private void reportView(String clause) {
        shapes.inexact()
                .add("An unmodifiable set or map in " + (owner != null ? owner : keys).getSimpleName()
                        + (field != null ? "." + field.getName() : "") + " " + clause);
    }

    Comparator<?> withNumber(int number) {
        if (number >= FOREIGN && number < NAMED) {
            return Optional.ofNullable(shapes.comparators().get(number))
                    .orElseThrow(
                            () -> new UnfitValueException(
                                    "a collection of " + keys.getSimpleName()
                                            + " was sorted by the comparator of another class, such as that of an argument; restore that class and its name"));
        }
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
        Comparator<?> initial = initialOf(owner, field);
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
                                NAMED | ((prefix + ClassModel.storedName(constant)).hashCode() & (NAMED - 1)),
                                comparator);
                    }
                },
                each -> Modifier.isStatic(each.getModifiers())
                        && Modifier.isFinal(each.getModifiers())
                        && Comparator.class.isAssignableFrom(each.getType())
                        && each.trySetAccessible());
    }

    private static @Nullable Comparator<?> initialOf(@Nullable Class<?> owner, @Nullable Field field) {
        if (owner == null
                || field == null
                || owner.isRecord()
                || ClassModel.of(owner).constructor() == null) {
            return null;
        }
        try {
            Object container = field.get(ClassModel.of(owner).construct());
            return container == null ? null : Comparators.behind(container);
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
