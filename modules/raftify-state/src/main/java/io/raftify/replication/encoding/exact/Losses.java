package io.raftify.replication.encoding.exact;

import io.raftify.replication.encoding.containers.Comparators;
import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.containers.Tracked;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.Constants;
import java.io.Externalizable;
import java.io.ObjectOutputStream;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * What a value loses when it is serialized as a tree. Each clause names a field and contains no value. Released versions look only for
 * the {@link #difference}, so nothing else may decide the outcome of a command.
 *
 * @since 0.1.0
 */
public final class Losses {

    private static final Pattern TAKES_NO_ADDITIONS = Pattern.compile("Unmodifiable|Immutable|KeySet");

    private @Nullable String difference;
    private LossReason differenceReason = LossReason.OTHER;

    private @Nullable String content;
    private LossReason contentReason = LossReason.OTHER;
    private @Nullable String lookups;
    private @Nullable String behavior;
    private boolean constant;

    private @Nullable String omitted;
    private @Nullable String split;
    private @Nullable String unsorted;
    private @Nullable String reordered;
    private @Nullable String sorting;
    private @Nullable Set<Object> seen;

    /** The copy of each object that has transient fields, by the identity of that object. */
    private @Nullable Map<Object, Object> copies;

    Losses() {}

    void noteDifference(LossReason reason, String clause) {
        differenceReason = reason;
        difference = clause;
    }

    /** A transient field that had a value. Existing commands may rely on its omission, so the tree still counts as exact. */
    public @Nullable String omitted() {
        return omitted;
    }

    /** A mutable object that is referenced twice. As with {@link #omitted}, the tree still counts as exact. */
    public @Nullable String split() {
        return split;
    }

    /** A collection that would place additions differently. Its tree counts as exact, so that upcasters can still edit it. */
    public @Nullable String unsorted() {
        return unsorted;
    }

    /** Whether the tree has the whole value, so that a graph would add only an identity or an order. */
    public boolean isTreeComplete() {
        return difference == null && content == null;
    }

    /** Whether the tree gives the same values and lookups, so that a graph would add only an order. */
    public boolean losesOnlyOrder() {
        return isTreeComplete() && lookups == null && !constant;
    }

    /**
     * The object from which a graph takes a field. Beside a complete tree, a transient field has the value that the tree would give it.
     * Applications rely on that to keep a password out of the log.
     */
    public Object holderOf(Field field, Object original) {
        Object copy = copies != null && Modifier.isTransient(field.getModifiers()) ? copies.get(original) : null;
        if (copies == null || copy == null || !isTreeComplete()) {
            return original;
        }
        // A value that the constructor creates again may refer to other objects, which must not become copies.
        Object value = ReflectionUtils.getField(field, original);
        boolean mayHideMore = value != null && hasTransientFields(value) && !copies.containsKey(value);
        return mayHideMore || Differences.between(value, ReflectionUtils.getField(field, copy)) != null
                ? copy
                : original;
    }

    private static boolean hasTransientFields(Object value) {
        Class<?> type = Tracked.target(value).getClass();
        ClassModel model = ClassModel.of(type);
        return !ClassModel.isJdk(type)
                && model.treeFields().size() < model.stateFields().size();
    }

    /** Called for an object whose serialized fields are the same in its copy. */
    void noteCopy(Object original, Object copy) {
        if (hasTransientFields(original)) {
            copies = copies != null ? copies : new IdentityHashMap<>();
            copies.put(original, copy);
        }
    }

    /** Called once for each reference to an object or a container. */
    void noteReference(Object original, @Nullable Field in) {
        if (seen == null && in == null && Differences.isScalar(original)) {
            // The array is the whole value.
            return;
        }
        if (seen == null) {
            seen = Collections.newSetFromMap(new IdentityHashMap<>());
        }
        if (!seen.add(original) && split == null && canChange(original)) {
            split = referencedTwice(original, in);
        }
    }

    private static boolean canChange(Object value) {
        if (value.getClass().isArray()) {
            return Array.getLength(value) > 0;
        }
        return (!ConvertedValues.isConverted(value) || ConvertedClass.of(value).mutable())
                && !Constants.isFrozen(value);
    }

    static boolean hasIdentity(Object value) {
        return value.getClass().isArray() || !Differences.isScalar(value);
    }

    private static String referencedTwice(Object shared, @Nullable Field in) {
        return Differences.describe("a mutable " + shared.getClass().getSimpleName(), in)
                + " is referenced twice, and arrives as two objects; refer to it by its id, or pass two copies";
    }

    /** As {@link #split}, for an object that two arguments reach. Each is serialized by itself, also as a graph. */
    public static @Nullable String splitBetween(@Nullable Object[] arguments) {
        int objects = 0;
        for (Object argument : arguments) {
            objects += argument != null && hasIdentity(argument) ? 1 : 0;
        }
        if (objects < 2) {
            return null;
        }
        IdentityHashMap<Object, Integer> lastSeenIn = new IdentityHashMap<>();
        for (int i = 0; i < arguments.length; i++) {
            List<@Nullable Object> pending = new ArrayList<>();
            pending.add(arguments[i]);
            while (!pending.isEmpty()) {
                Object value = pending.remove(pending.size() - 1);
                if (value == null || !hasIdentity(value)) {
                    continue;
                }
                Integer earlier = lastSeenIn.put(value, i);
                if (earlier == null || (earlier < i && value instanceof Record)) {
                    addParts(value, pending);
                } else if (earlier < i && canChange(value)) {
                    return referencedTwice(value, null);
                }
            }
        }
        return null;
    }

    static void addParts(Object value, List<@Nullable Object> parts) {
        if (ConvertedValues.isConverted(value)) {
            return;
        }
        Collection<?> contents = Differences.contents(value);
        if (contents != null) {
            parts.addAll(contents);
            parts.addAll(value instanceof Map<?, ?> map ? map.keySet() : List.of());
        } else {
            ClassModel.of(value.getClass())
                    .accessibleTreeFields()
                    .forEach(field -> parts.add(ReflectionUtils.getField(field, value)));
        }
    }

    /** As {@link ValueChecks#differenceBetween}. */
    public @Nullable String difference() {
        return difference;
    }

    /** Content that the copy lacks or does not find, although its serialized fields are the same. */
    public @Nullable String content() {
        return content != null ? content : lookups;
    }

    /** The {@link #content} that is gone. An application that uses exact keys works without the rest. */
    public @Nullable String missingContent() {
        return content;
    }

    /** Whether the {@link #difference} or the {@link #missingContent} has this reason. */
    public boolean has(LossReason reason) {
        return (difference != null && differenceReason == reason) || (content != null && contentReason == reason);
    }

    /** An identity or an order that the copy lacks, which matters only to some commands. */
    public @Nullable String behavior() {
        return behavior;
    }

    /** The {@link #behavior} of a map whose copy already iterates in another order. */
    public @Nullable String reordered() {
        return reordered;
    }

    /** What to name for a value that is never sent as a graph, and whose receivers are unknown. */
    public @Nullable String forAnyReceiver() {
        return content() != null ? content() : reordered != null ? reordered : sorting;
    }

    public boolean losesConstant() {
        return constant;
    }

    public boolean isEmpty() {
        return difference == null && content == null && behavior == null;
    }

    void compareContainers(Object original, Object copy, @Nullable Field in) {
        if (original.getClass() != copy.getClass() && ContainerKind.hasOwnFields(original)) {
            behavior = Differences.describe("a " + original.getClass().getName(), in) + " would lose its own fields";
            return;
        }
        if (original instanceof List<?>) {
            return;
        }
        Comparator<?> comparator = Comparators.behind(original);
        if (Comparators.ignoresCase(original) && !Comparators.ignoresCase(copy)) {
            behavior = Differences.describe("a set or map", in)
                    + " would no longer ignore the case of its keys; convert them to one case";
            // A command may just read the argument itself, but an object's field is there to be searched.
            lookups = in != null ? behavior : lookups;
        } else if (comparator != null
                && !comparator.equals(Comparator.naturalOrder())
                && Comparators.behind(copy) == null) {
            behavior = Differences.describe("a sorted collection", in) + " would lose its comparator";
            sorting = takesAdditions(original) ? behavior + "; copy it to a LinkedHashSet or LinkedHashMap" : sorting;
        } else if (copy instanceof EnumMap<?, ?> sorted && original instanceof Map<?, ?> map) {
            compareWithEnumMap(map, sorted, in);
        } else if ((comparator != null || sorts(original)) && !sorts(copy)) {
            String clause =
                    Differences.describe("a sorted collection", in) + " would no longer sort what is added to it";
            if (takesAdditions(original)) {
                sorting = clause
                        + "; declare it as an EnumSet, EnumMap, SortedSet or SortedMap, or copy it to a LinkedHashSet or LinkedHashMap";
            }
            if (in != null && !in.getDeclaringClass().isRecord()) {
                behavior = clause;
            } else if (takesAdditions(original)) {
                unsorted = sorting;
            }
        } else if (original.getClass() != copy.getClass() && ContainerKind.evicts(original)) {
            behavior = Differences.describe("a map", in) + " would no longer remove its eldest entries";
        } else if (ContainerKind.wrapsOrderedMap(original)) {
            behavior = Differences.describe("a set of Collections.newSetFromMap", in)
                    + " would lose the map behind it, with its bound or its sorting";
        }
    }

    private static boolean takesAdditions(Object container) {
        return !TAKES_NO_ADDITIONS.matcher(container.getClass().getName()).find();
    }

    /** Jackson creates an {@code EnumMap} for every {@code Map} with enum keys. */
    private void compareWithEnumMap(Map<?, ?> original, EnumMap<?, ?> copy, @Nullable Field in) {
        if (!original.keySet().spliterator().hasCharacteristics(Spliterator.ORDERED)) {
            return;
        }
        String clause = Differences.describe("a map", in)
                + " would be sorted by its enum keys; pass an EnumMap, or keep the order in a List";
        if (!Arrays.equals(original.keySet().toArray(), copy.keySet().toArray())) {
            behavior = clause;
            reordered = clause;
        } else if (original instanceof LinkedHashMap<?, ?>) {
            unsorted = clause;
        }
    }

    private static boolean sorts(Object container) {
        if (container instanceof Set<?> set
                && set.getClass().getName().equals("java.util.Collections$SynchronizedSet")) {
            // The wrapper returns the iterator of the set behind it.
            return EnumSet.class.isAssignableFrom(set.iterator().getClass().getNestHost());
        }
        return Comparators.isSorted(container) || container instanceof EnumSet<?> || container instanceof EnumMap<?, ?>;
    }

    void compareObjects(Object original, Object copy) {
        if (Constants.needsIdentity(original)) {
            constant = true;
            behavior = "a constant of " + original.getClass().getName()
                    + ", which has no equals method, would become a copy";
        }
        ClassModel model = ClassModel.of(original.getClass());
        if (model.treeFields().size() == model.stateFields().size()) {
            return;
        }
        if (losesTransientContent(model, original, copy)) {
            if (model.treeFields().isEmpty()) {
                contentReason = LossReason.OTHER;
                content = inTransientFields(model.type());
            } else if (content == null) {
                contentReason = LossReason.TRANSIENT_FIELDS;
                content = contentReason.clause(inTransientFields(model.type()));
            }
        } else if (!writesItself(model.type())) {
            model.stateFields().stream()
                    .filter(field -> losesValue(field, original, copy))
                    .findFirst()
                    .ifPresent(field -> omitted = Differences.describe("the transient value", field)
                            + " is omitted; remove 'transient', or mark a cache @Derived");
        }
    }

    /** An object that the constructor creates again, such as a lock, is not lost. */
    private static boolean losesValue(Field field, Object original, Object copy) {
        if (!Modifier.isTransient(field.getModifiers()) || !field.trySetAccessible()) {
            return false;
        }
        Object before = ReflectionUtils.getField(field, original);
        Object after = ReflectionUtils.getField(field, copy);
        return before != null
                && (after == null || (ClassModel.of(before.getClass()).hasEquals() && !areEqual(before, after)));
    }

    /** Whether a class serializes itself, and has nothing that a tree would hold. */
    public static boolean hasOnlyTransientContent(Class<?> type) {
        ClassModel model = ClassModel.of(type);
        return model.treeFields().isEmpty() && !model.stateFields().isEmpty() && writesItself(type);
    }

    /** The clause for a class whose transient fields are more than a cache. */
    public static String inTransientFields(Class<?> type) {
        return type.getSimpleName() + " keeps its content in transient fields, and would arrive without it; "
                + ConvertedValues.converterFor(type);
    }

    static boolean writesItself(Class<?> type) {
        return Externalizable.class.isAssignableFrom(type)
                || ReflectionUtils.findMethod(type, "writeObject", ObjectOutputStream.class) != null;
    }

    /** Transient fields are content if the class serializes them itself, or if they alone make two objects unequal. */
    private static boolean losesTransientContent(ClassModel model, Object original, Object copy) {
        if (!model.instanceFields().stream().allMatch(Field::trySetAccessible)) {
            return false;
        }
        List<Field> omitted = model.stateFields().stream()
                .filter(field -> Modifier.isTransient(field.getModifiers())
                        && !areEqual(ReflectionUtils.getField(field, original), ReflectionUtils.getField(field, copy)))
                .toList();
        if (omitted.isEmpty() || !model.hasEquals()) {
            return !omitted.isEmpty() && writesItself(model.type());
        }
        Object probe = model.newInstance();
        model.instanceFields()
                .forEach(field -> ClassModel.setField(field, probe, ReflectionUtils.getField(field, original)));
        boolean equalBefore = areEqual(original, probe);
        model.instanceFields()
                .forEach(field -> ClassModel.setField(
                        field,
                        probe,
                        ReflectionUtils.getField(field, Modifier.isTransient(field.getModifiers()) ? copy : original)));
        return equalBefore && !areEqual(original, probe);
    }

    private static boolean areEqual(@Nullable Object one, @Nullable Object other) {
        try {
            return Objects.deepEquals(one, other);
        } catch (RuntimeException | StackOverflowError incomplete) {
            return false;
        }
    }
}
