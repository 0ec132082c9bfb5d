package io.raftify.replication.state;

import io.raftify.replication.encoding.schema.WrittenForms;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * How this version of the application sorts its stored maps and sorted collections. Two versions conflict if a key has another kind of
 * type, or if the enum constants or record components that both have are in another order. Immutable. The serialized form is part of
 * entries, snapshots and announcements:
 *
 * <pre>
 * orders = (place count kind name*)*
 * place  = int       the hash of bean, field and path
 * count  = char      of the kind and the names, each a hash of two bytes
 * </pre>
 *
 * <p>If more than 256 classes in one heap field lead to a sorted collection, or make up its keys, only the first two levels of classes are
 * described. In a field {@code shop}, that covers the enum keys of {@code shop.region.queue}, but not those of
 * {@code shop.region.depot.queue}. A new order there is noticed only after the members' states differ.
 *
 * @since 0.1.0
 */
@NullMarked
public final class KeyOrders {

    /** The name under which members announce them. */
    public static final String PART = "key-orders";

    private record Order(String field, List<Character> hashes) {}

    private final Map<Integer, Order> byPlace = new TreeMap<>();

    private KeyOrders() {}

    public static KeyOrders of(Collection<BeanState> beans) {
        KeyOrders orders = new KeyOrders();
        beans.forEach(bean -> bean.fields().forEach(orders::add));
        return orders;
    }

    static KeyOrders of(StateField field) {
        KeyOrders orders = new KeyOrders();
        orders.add(field);
        return orders;
    }

    private void add(StateField field) {
        List<String> names = new ArrayList<>(field.otherNames());
        names.add(field.qualifiedName());
        field.sortedKeys().forEach((path, words) -> {
            Order order = new Order(
                    field.qualifiedName(),
                    words.stream().map(word -> (char) WrittenForms.hash(word)).toList());
            names.forEach(name -> byPlace.put((int) WrittenForms.hash(name + path), order));
        });
    }

    public boolean isEmpty() {
        return byPlace.isEmpty();
    }

    public byte[] toBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(byPlace.values().stream()
                .mapToInt(order -> Integer.BYTES + Character.BYTES * (1 + order.hashes.size()))
                .sum());
        byPlace.forEach((place, order) -> {
            bytes.putInt(place).putChar((char) order.hashes.size());
            order.hashes.forEach(bytes::putChar);
        });
        return bytes.array();
    }

    /** The fields, as {@code bean.field}, that another version sorts differently. */
    public SortedSet<String> conflictsWith(byte[] other) {
        SortedSet<String> fields = new TreeSet<>();
        try {
            for (ByteBuffer left = ByteBuffer.wrap(other); left.hasRemaining(); ) {
                Order here = byPlace.get(left.getInt());
                List<Character> there = new ArrayList<>();
                for (int count = left.getChar(); count > 0; count--) {
                    there.add(left.getChar());
                }
                if (here != null && (there.isEmpty() || !sortAlike(here.hashes, there))) {
                    fields.add(here.field);
                }
            }
        } catch (BufferUnderflowException malformed) {
            byPlace.values().forEach(order -> fields.add(order.field));
        }
        return fields;
    }

    private static boolean sortAlike(List<Character> here, List<Character> there) {
        Set<Character> common = unique(here);
        common.retainAll(unique(there));
        return here.get(0).equals(there.get(0))
                && here.stream()
                        .filter(common::contains)
                        .toList()
                        .equals(there.stream().filter(common::contains).toList());
    }

    /** Names with equal hashes cannot be told apart, and are left to the digests. */
    private static Set<Character> unique(List<Character> hashes) {
        Map<Character, Integer> counts = new HashMap<>();
        hashes.forEach(hash -> counts.merge(hash, 1, Integer::sum));
        counts.values().removeIf(count -> count > 1);
        return new HashSet<>(counts.keySet());
    }
}
