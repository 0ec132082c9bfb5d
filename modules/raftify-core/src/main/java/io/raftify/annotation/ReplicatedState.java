package io.raftify.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a field of a bean with {@linkplain ReplicatedCommand commands} as replicated state: it is written into
 * snapshots and restored from them in place. It may be final when it holds a mutable {@code Collection} or {@code Map},
 * which is then emptied and filled again, or an {@code AtomicLong}, {@code AtomicInteger}, {@code AtomicBoolean},
 * {@code AtomicReference} or {@code LongAdder}, whose value is set. Only commands may change it.
 *
 * <p>A container is restored as what it was: of the same class, sorted if it was sorted, unchangeable if it was that. One
 * with a comparator, a bound or a class of the application's own can only be the one that the field begins with, which is
 * kept. The order in which a {@code HashMap}, {@code HashSet} or {@code ConcurrentHashMap} iterates is <em>not</em>
 * restored: it depends on the container's past, so a command must not let it decide anything. Use a
 * {@code LinkedHashMap}, a {@code TreeMap} or a list where order matters.
 *
 * <p>Identity is preserved: a mutable object that is in two fields, or twice in one, is restored as one object.
 *
 * <h2>Comparators and constants</h2>
 *
 * <p>A nested collection keeps its comparator if that is the natural order, {@code String.CASE_INSENSITIVE_ORDER}, or
 * the reverse of either. It also keeps a comparator in a {@code static final} field of a class that is used in the
 * state or in an argument. So it does for one that the no-argument constructor of such a class gives to a collection
 * field, provided that the comparator captures no variable. Do not rename the class that declares the comparator,
 * unless that class holds the collection or is its key type.
 *
 * <p>Any other comparator is unknown. An argument with one is accepted only if its order cannot matter: the command
 * just counts the elements, or passes them to {@code addAll} or {@code putAll} of a hashed or sorted collection. A
 * result with one keeps its order, but throws if the caller adds a key, or navigates to a key that it does not hold.
 *
 * <p>In an event, an exception or a value of a stored map, a {@code Map} with enum keys arrives as an {@code EnumMap},
 * in the order of the enum. In an argument or a result, a null in place of an {@code Optional} may arrive as an empty
 * {@code Optional}.
 *
 * <p>An immutable object without an {@code equals} method keeps its identity, if it is in a {@code static final} field
 * of its class, of a supertype or of the enclosing class. If you rename the field of such a constant or of a
 * comparator, mark it {@link Formerly}. If you edit a constant from {@code new Fee(1)} to {@code new Fee(2)}, stored
 * objects keep the fee of 1. They get the fee of 2 only if {@code Fee} is like an enum: it has only private
 * constructors, and no {@code equals}.
 *
 * <h2>Changes between builds</h2>
 *
 * <p>A snapshot outlives the version of the application that wrote it. A field that it does not have gets the value it
 * had when the application started; data of a field that no longer exists parks the member until the rename is
 * declared with {@link #formerly()}, or the removal with {@code raftify.state.discard}. A field of
 * another type reads what can be read as the new type without loss, such as an {@code int} as a {@code long}; else the
 * member stops and says so. Within a class that has a no-argument constructor, a field that is not in the snapshot gets
 * its initial value. Within a Java record or any other Java class, such a field is null or zero.
 *
 * <p>A removed field needs no entry in {@code raftify.state.discard} if it had no initializer and is null everywhere.
 * Nor does a Kotlin property whose default and values are all null.
 *
 * <p>A type may change if each stored value is serialized as the same data afterwards. These conversions also work:
 *
 * <ul>
 *   <li>A number to another number type, if the number stays the same apart from trailing zeros. A field with
 *       fractions, such as a {@code double}, never becomes a whole-number type.
 *   <li>A number or a boolean to {@code String}.
 *   <li>A {@code String} to {@code UUID}, {@code Locale} or a time type, if the text is exactly what
 *       {@code toString()} prints for the new value.
 *   <li>A text or a time to a time type, if only the notation changes, as from {@code 10:15} to {@code 10:15:00}.
 *   <li>A list or an array to a set, if no two elements are equal. Their order may change.
 *   <li>A value to a {@linkplain Formerly wrapper} or back, if the constructor does not change the value.
 * </ul>
 *
 * <p>Other changes of a type are rejected, such as {@code UUID} to {@code String}, null to a primitive, a number to an
 * {@code Instant}, or two keys that would become one.
 *
 * <p>Some edits change the order of a stored map, a sorted map or set, an {@code EnumMap}, an {@code EnumSet} or a
 * priority queue:
 *
 * <ul>
 *   <li>Reordering the constants of an enum in its keys or indexes.
 *   <li>Reordering the components of a stored map's key or index.
 *   <li>Changing a key to another kind of type, such as a number or an enum to {@code String}.
 * </ul>
 *
 * <p>Adding a constant or a component, or changing {@code int} to {@code long}, keeps the order.
 *
 * <p>The start fails if an edited constructor of a record would change a stored value. A constructor may still replace
 * null by a default, fill a new component, and change trailing zeros or the order of a set or map.
 *
 * <p>A {@code List.of}, {@code Set.of} or {@code Map.of} whose elements lead to a cycle may be restored as an unmodifiable view. The
 * warning {@code inexactValues} then names its type. Use a modifiable collection there.
 *
 * <p>All members adopt the initial values that the first command of a cluster carries. Until that command, members that notice a
 * difference reject queries.
 *
 * <p>A helper may keep a reference to the collection or the atomic holder of a replicated field, because a restore fills it in place.
 * Every other object is replaced, and so is a collection with a converter.
 *
 * <p>In Kotlin, a change to or from {@code kotlin.time.Duration} is rejected. So is a change to, from or between unsigned numbers, if
 * the sign bit of a stored number is set. So is a change from nullable to non-null elements, if an element is null.
 */
@Target(ElementType.FIELD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface ReplicatedState {

    /**
     * Names that the field had before: a snapshot that has one of them, and not the field's own, gives it its value. They
     * stand in snapshots beside the field, so that a former build, on the way back, finds it under the name it knows.
     * For a field that has moved here from another bean, write {@code bean.field}. You can then delete a bean that
     * has no fields and no commands left.
     */
    String[] formerly() default {};

    /**
     * Whether this field is rolled back when a command of a migrated log is replayed and throws. It has no effect on new
     * commands: an atomic command rolls back every field, and any other command none. Set it to false only to open data of preview 1 whose
     * application did so; see docs/old-data.md.
     */
    boolean rollback() default true;
}
