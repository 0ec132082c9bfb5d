package io.raftify.replication.encoding.exact;

import io.raftify.replication.encoding.containers.Comparators;
import io.raftify.replication.encoding.containers.Tracked;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.text.Collator;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Finds where a copy differs from its original. It compares fields and ignores the application's {@code equals} methods, which may be
 * absent or lenient. A collection may change its class, and an optional value may be empty where it was {@code null}.
 */
@NullMarked
final class Differences {

    private static final Set<Object> EMPTY =
            Set.of(Optional.empty(), OptionalInt.empty(), OptionalLong.empty(), OptionalDouble.empty());

    private static final int HASHED_LEVELS = 4;

    private record Difference(LossReason reason, String clause) {}

    /** Objects whose comparison is in progress, which ends a cycle. */
    private @Nullable Set<Object> enclosing;

    private final boolean anyOrder;

    /** Whether only a loss counts: a filled null, trailing zeros and the order of a set or map do not. */
    private boolean onlyLosses;

    private @Nullable Losses losses;

    /** Positive where a second visit is no second reference: in a stored form, and while elements are matched in any order. */
    private int matching;

    private Differences(boolean anyOrder) {
        this.anyOrder = anyOrder;
    }

    /** The first difference as a clause that names the field and contains no value; null if there is none. */
    static @Nullable String between(@Nullable Object original, @Nullable Object copy) {
        Difference first = new Differences(false).compare(original, copy, null);
        return first == null ? null : first.clause();
    }

    /** Whether what a constructor has made of a stored value no longer says the same. */
    static boolean losesSomething(Object stored, @Nullable Object kept) {
        Differences search = new Differences(false);
        search.onlyLosses = true;
        return search.compare(stored, kept, null) != null;
    }

    /** Also looks for what a tree does not hold. */
    static Losses of(@Nullable Object original, @Nullable Object copy) {
        Losses found = new Losses();
        Differences search = new Differences(false);
        search.losses = found;
        Difference first = search.compare(original, copy, null);
        if (first != null) {
            found.noteDifference(first.reason(), first.clause());
        }
        return found;
    }

    /** Compares two objects of one class by their fields, even if it has a converter. */
    static boolean haveSameFields(Object original, Object copy) {
        return new Differences(false).compareFields(original, copy) == null;
    }

    /** Whether two values are the same except for the order of any collections in them. */
    static boolean onlyInOrder(Object original, Object copy) {
        return new Differences(true).compare(original, copy, null) == null;
    }

    /** Whether two collections or two maps have exactly the same elements, in any order. */
    static boolean onlyInOwnOrder(Object original, Object copy) {
        Differences exact = new Differences(false);
        if (original instanceof Map<?, ?> one && copy instanceof Map<?, ?> other) {
            return one.size() == other.size() && exact.haveSameElements(pairs(one), pairs(other));
        }
        return original instanceof Collection<?> one
                && copy instanceof Collection<?> other
                && one.size() == other.size()
                && exact.haveSameElements(one, other);
    }

    /** The clause for a field that its class's constructor changes. */
    static String changedByConstructor(Field field) {
        return "the constructor of " + field.getDeclaringClass().getName() + " changes '" + field.getName()
                + "' again each time the value is deserialized; move that step to a factory method";
    }

    @SuppressWarnings("ReferenceEquality")
    private @Nullable Difference compare(@Nullable Object given, @Nullable Object copy, @Nullable Field in) {
        Object original = Tracked.targetOrNull(given);
        if (original == copy || (original == null && isEmptyOptional(copy))) {
            return null;
        }
        if (onlyLosses && (original == null || isEmptyOptional(original) || isSameDecimal(original, copy))) {
            return null;
        }
        if (original == null || copy == null) {
            return other(changed(original, in));
        }
        if (losses != null && matching == 0 && !(original instanceof Record) && Losses.hasIdentity(original)) {
            losses.noteReference(original, in);
        }
        if (isScalar(original)) {
            return Objects.deepEquals(original, copy) ? null : other(changed(original, in));
        }
        if (ConvertedValues.isConverted(original) && ConvertedValues.isConverted(copy)) {
            matching++;
            Difference difference = compare(
                    ConvertedValues.toStored(original.getClass(), original),
                    ConvertedValues.toStored(copy.getClass(), copy),
                    in);
            matching--;
            return difference == null || original.equals(copy) ? null : difference;
        }
        if (original instanceof AtomicReference<?> one && copy instanceof AtomicReference<?> other) {
            return compare(one.get(), other.get(), in);
        }
        if (original instanceof LongAdder one && copy instanceof LongAdder other) {
            return compare(one.sum(), other.sum(), in);
        }

        if (losses != null && (original instanceof Collection<?> || original instanceof Map<?, ?>)) {
            losses.compareContainers(original, copy, in);
        }
        if (original instanceof Optional<?> one && copy instanceof Optional<?> other) {
            return one.isPresent() == other.isPresent()
                    ? compare(one.orElse(null), other.orElse(null), in)
                    : other(describe("an Optional", in) + " that holds an empty optional value would become empty");
        }
        if (original instanceof Object[] one && copy instanceof Object[] other) {
            return compareElements(Arrays.asList(one), Arrays.asList(other), in);
        }
        boolean losesCase = losses != null
                && Comparators.isSorted(copy)
                && Comparators.ignoresCase(original)
                && !Comparators.ignoresCase(copy);
        if (losesCase || (!anyOrder && !onlyLosses && losesComparator(original, copy))) {
            return reordered(original instanceof Map<?, ?> ? "a map" : "a collection", in);
        }
        if (original instanceof Collection<?> one && copy instanceof Collection<?> other) {
            return compareElements(one, other, in);
        }
        if (original instanceof Map<?, ?> one && copy instanceof Map<?, ?> other) {
            return compareEntries(one, other, in);
        }
        return original.getClass() == copy.getClass() ? compareFields(original, copy) : other(changed(original, in));
    }

    private static boolean isSameDecimal(Object original, @Nullable Object copy) {
        return original instanceof BigDecimal one && copy instanceof BigDecimal other && one.compareTo(other) == 0;
    }

    private @Nullable Difference compareFields(Object original, Object copy) {
        boolean mayBeInCycle = !(original instanceof Record);
        if (mayBeInCycle && !enclosing().add(original)) {
            return null;
        }
        if (losses != null && mayBeInCycle) {
            losses.compareObjects(original, copy);
        }
        Difference difference = null;
        for (Field field : ClassModel.of(original.getClass()).accessibleTreeFields()) {
            Object before = ReflectionUtils.getField(field, original);
            Object after = ReflectionUtils.getField(field, copy);
            if (difference == null && !cachesHashCode(field, before, after, copy)) {
                difference = compare(before, after, field);
            }
        }
        if (mayBeInCycle) {
            enclosing().remove(original);
        }
        if (losses != null && mayBeInCycle && difference == null) {
            losses.noteCopy(original, copy);
        }
        return difference;
    }

    /** Adding the copy to a set may have computed a hash code that the original has not cached yet. */
    private static boolean cachesHashCode(Field field, @Nullable Object before, @Nullable Object after, Object copy) {
        return !Modifier.isFinal(field.getModifiers())
                && (before == null || before.equals(0))
                && after instanceof Integer hash
                && hash != 0
                && hash == copy.hashCode();
    }

    /** Whether a sorted copy would lack a comparator that is known to differ from the natural order, whatever the elements are now. */
    private static boolean losesComparator(Object original, Object copy) {
        Comparator<?> comparator = Comparators.isSorted(copy)
                        && Comparators.of(copy) == null
                        && !(copy instanceof PriorityBlockingQueue<?>)
                ? Comparators.of(original)
                : null;
        return comparator instanceof Collator
                || String.CASE_INSENSITIVE_ORDER.equals(comparator)
                || Comparator.reverseOrder().equals(comparator);
    }

    private Set<Object> enclosing() {
        if (enclosing == null) {
            enclosing = Collections.newSetFromMap(new IdentityHashMap<>());
        }
        return enclosing;
    }

    private @Nullable Difference compareElements(Collection<?> original, Collection<?> copy, @Nullable Field in) {
        if (original.size() != copy.size()) {
            return other(describe("a collection", in) + " would have another number of elements");
        }
        boolean polled = copy instanceof Queue<?>;
        Difference inOrder = compareInOrder(polled ? asPolled(original) : original, polled ? asPolled(copy) : copy, in);
        if (inOrder == null || !haveSameElements(original, copy)) {
            return inOrder;
        }
        return anyOrder || (copy instanceof Set<?> && (onlyLosses || !(copy instanceof SortedSet<?>)))
                ? null
                : reordered("a collection", in);
    }

    private @Nullable Difference compareInOrder(Collection<?> original, Collection<?> copy, @Nullable Field in) {
        Iterator<?> copies = copy.iterator();
        for (Object element : original) {
            Difference difference = compare(element, copies.hasNext() ? copies.next() : null, in);
            if (difference != null) {
                return difference;
            }
        }
        return null;
    }

    private boolean haveSameElements(Collection<?> original, Collection<?> copy) {
        Map<@Nullable Object, List<@Nullable Object>> unmatched = new HashMap<>();
        for (Object element : copy) {
            unmatched
                    .computeIfAbsent(bucket(element), unused -> new ArrayList<>())
                    .add(element);
        }
        for (Object element : original) {
            List<@Nullable Object> candidates = unmatched.getOrDefault(bucket(element), List.of());
            int match = candidates.size() - 1;
            matching++;
            while (match >= 0 && compare(element, candidates.get(match), null) != null) {
                match--;
            }
            matching--;
            if (match < 0) {
                return false;
            }
            candidates.remove(match);
        }
        return true;
    }

    private static @Nullable Object bucket(@Nullable Object element) {
        return element instanceof String ? element : hash(element, HASHED_LEVELS);
    }

    /** Equal for values without a difference. */
    private static int hash(@Nullable Object value, int levels) {
        if (value == null || levels == 0 || isEmptyOptional(value)) {
            return 0;
        }
        if (isScalar(value)) {
            return Arrays.deepHashCode(new Object[] {value});
        }
        if (ConvertedValues.isConverted(value) && contents(value) == null) {
            return hash(ConvertedValues.toStored(value.getClass(), value), levels - 1);
        }
        Collection<?> parts = contents(value);
        int hash = 0;
        if (parts != null) {
            for (Object part : parts) {
                hash += hash(part, levels - 1);
            }
            return hash;
        }
        for (Field field : ClassModel.of(value.getClass()).accessibleTreeFields()) {
            hash = 31 * hash + hash(ReflectionUtils.getField(field, value), levels - 1);
        }
        return hash;
    }

    static @Nullable Collection<?> contents(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.values();
        }
        if (value instanceof Object[] array) {
            return Arrays.asList(array);
        }
        if (value instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        return value instanceof Collection<?> elements ? elements : null;
    }

    private @Nullable Difference compareEntries(Map<?, ?> original, Map<?, ?> copy, @Nullable Field in) {
        if (original.size() != copy.size()) {
            return other(describe("a map", in) + " would have another number of entries");
        }
        if (compareInOrder(original.keySet(), copy.keySet(), in) == null) {
            return compareInOrder(original.values(), copy.values(), in);
        }
        if (!haveSameElements(original.keySet(), copy.keySet())) {
            Object key = original.keySet().stream()
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
            String type = key == null ? "null" : key.getClass().getSimpleName();
            return other(describe("a " + type + " key of a map", in) + " would become another key; use String keys");
        }
        if (!anyOrder && !onlyLosses && copy instanceof SortedMap<?, ?>) {
            return reordered("a map", in);
        }
        return haveSameElements(pairs(original), pairs(copy))
                ? null
                : compareInOrder(
                        original.values(),
                        original.keySet().stream().map(copy::get).toList(),
                        in);
    }

    private static List<Pair> pairs(Map<?, ?> map) {
        return map.entrySet().stream()
                .map(entry -> new Pair(entry.getKey(), entry.getValue()))
                .toList();
    }

    private record Pair(@Nullable Object key, @Nullable Object value) {}

    /** A priority queue does not iterate in the order in which it is polled. */
    static Collection<?> asPolled(Collection<?> elements) {
        if (!(elements instanceof PriorityQueue<?> || elements instanceof PriorityBlockingQueue<?>)) {
            return elements;
        }
        Queue<?> queue = elements instanceof PriorityQueue<?> plain
                ? new PriorityQueue<>(plain)
                : new PriorityBlockingQueue<>(elements);
        List<Object> polled = new ArrayList<>();
        while (!queue.isEmpty()) {
            polled.add(queue.remove());
        }
        return polled;
    }

    static boolean isScalar(Object value) {
        Class<?> type = value.getClass();
        return value instanceof String
                || value instanceof ZoneId
                || value instanceof BigDecimal
                || value instanceof BigInteger
                || ValueType.isScalar(type)
                || (type.isArray() && type.getComponentType().isPrimitive());
    }

    static boolean isEmptyOptional(@Nullable Object value) {
        return value != null && value.getClass().getName().startsWith("java.util.Optional") && EMPTY.contains(value);
    }

    private static String changed(@Nullable Object original, @Nullable Field in) {
        if (original instanceof Locale locale && !Locales.hasExactTag(locale)) {
            return describe("a Locale", in) + Locales.WITHOUT_TAG;
        }
        return in != null
                ? changedByConstructor(in)
                : "a " + (original == null ? "null" : original.getClass().getSimpleName())
                        + " would become another value";
    }

    private static Difference reordered(String what, @Nullable Field in) {
        return new Difference(LossReason.ORDER, LossReason.ORDER.clause(describe(what, in)));
    }

    private static Difference other(String clause) {
        return new Difference(LossReason.OTHER, clause);
    }

    static String describe(String what, @Nullable Field in) {
        return in == null ? what : what + " in " + in.getDeclaringClass().getSimpleName() + "." + in.getName();
    }
}
