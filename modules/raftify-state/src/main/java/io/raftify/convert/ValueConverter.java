package io.raftify.convert;

/**
 * Stores a type that raftify does not support as one that it does. It applies to the type and its subtypes in every position.
 *
 * <pre>{@code
 * class PathConverter implements ValueConverter<Path, String> {
 *     public String toStored(Path path) { return path.toString(); }
 *     public Path fromStored(String text) { return Path.of(text); }
 * }
 * }</pre>
 *
 * <p>List the class in {@code META-INF/spring.factories}, under the name of this interface. It needs a no-argument constructor, and
 * must be deterministic and thread-safe. Neither method receives or may return null.
 *
 * <p>Each value is stored with a fingerprint of the converter's code, and other code does not read it. After an edit that keeps the
 * meaning of stored values, add the {@link io.raftify.annotation.Formerly} annotation that the error shows.
 *
 * <p>raftify converts each value back, and compares the result with the original by {@code equals}, by the stored form
 * and by the nested properties. If the class has no {@code equals}, it compares all fields. A field is a property if it
 * is final or has a setter, and also is scalar, is public or has a getter. For example, a {@code private final int} is a
 * property. A difference in a transient field, in a field that is no property, in an {@code Iterable} or inside a JDK object
 * raises the warning {@code inexactValues}. Any other difference rejects the value.
 *
 * <p>These losses go unnoticed, unless {@code equals} sees them:
 *
 * <ul>
 *   <li>A field that is named as a cache, or is filled on first use.
 *   <li>A transient field of a class with {@code writeObject}.
 *   <li>The content of a JDK object that has no {@code equals} and is not serializable.
 *   <li>The content of an object that comes back as another class.
 *   <li>In an {@code Iterable}: the order, any objects that it holds besides its elements, and anything beyond 10,000
 *       elements.
 * </ul>
 *
 * <p>A converter for {@code Property<?>} also applies to {@code Property<String>} and the raw {@code Property}. To be the key of a
 * {@code Map} inside a value of a stored map, the type needs the stored form {@code String}.
 *
 * <p>The fingerprint takes 11 bytes in each value. It includes the methods that the converter calls, if their package begins with the same
 * two segments, such as {@code com.shop}.
 *
 * <p>Suitable stored forms are a record of the currency and the number for JavaMoney's {@code MonetaryAmount},
 * {@code byte[]} for a protobuf message, {@code java.util.List<E>} for Vavr's {@code List<E>}, and {@code Map<K,
 * Set<V>>} for Guava's {@code HashMultimap<K, V>}. Guava's {@code ImmutableSortedSet<E>} can be a {@code SortedSet<E>}
 * in the heap and in calls. Store a list of entries for a {@code LinkedHashMultimap}, because a map by key loses their order. For a
 * {@code TreeMultimap} or a {@code TreeBasedTable}, copy the content into collections of the JDK, without Guava's comparator.
 *
 * <p>{@link #fromStored} can get other collections than {@link #toStored} has returned, such as a {@code LinkedHashMap} for an
 * {@code EnumMap}. So copy each into the collection that the value needs. A rollback and a snapshot create the value anew, so a
 * replicated field of a converted type cannot be final.
 *
 * <p>{@link #toStored} may return the value itself, as a collection, a map or a concrete superclass. raftify then
 * stores a plain copy, so a sorted value must be in the natural order. The converted type may be mutable, but a value
 * must not refer back to the object that holds it. Remote calls use the stored form as JSON, unless the application's
 * {@code JsonMapper} has a serializer for the type.
 *
 * <p>A JVM cannot load two converters for the same library class. So an edited converter needs a full restart under
 * DevTools, and its deployment cannot be rehearsed in one JVM.
 *
 * <p>To remove a converter, add one for a class that the state already holds, or give stored values another meaning, move the values
 * first. For a removal, deploy a build that still has the converter, and that uses a new field of another type. Run a command that
 * copies the values to that field, and clears the old one. Run {@code raftify snapshot} on each member. Then deploy a build without
 * the converter, and list the old field in {@code raftify.state.discard}. That build must not use the converted type in the state or
 * in commands, because an unsupported type fails the start.
 *
 * <p>JSON text does not keep the type of a number. So a converter from {@code JsonNode} to text rejects a node after
 * {@code put("count", 5L)}, which would come back as an {@code int}. Put small whole numbers as {@code int}.
 *
 * @param <T> the library's type
 * @param <S> the stored form
 * @since 0.1.0
 */
public interface ValueConverter<T, S> {

    /** Returns the stored form, which must be equal for equal values. An exception rejects the value. */
    S toStored(T value) throws Exception;

    /** Returns a value that equals the one that was stored. An exception rejects the stored form. */
    T fromStored(S stored) throws Exception;
}
