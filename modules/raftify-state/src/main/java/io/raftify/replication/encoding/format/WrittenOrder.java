package io.raftify.replication.encoding.format;

import java.text.Collator;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/**
 * Stands in for the comparator of a sorted set or map, which is not serialized. It sorts the keys as they were written, and throws for
 * any other key, whose place it cannot know.
 */
@NullMarked
final class WrittenOrder implements Comparator<Object> {

    private final Map<Object, Integer> positions = new TreeMap<>();

    /** The text keys, without regard to case and accents. */
    private final Supplier<Set<String>> similar = SingletonSupplier.of(this::findSimilar);

    private boolean complete;

    private WrittenOrder() {}

    /** Reads sorted sets and maps in their written order, and refuses queues, which are not written in the order of their polling. */
    static JacksonModule module() {
        return new SimpleModule("raftify-written-order").setDeserializerModifier(new Readers());
    }

    @Override
    public int compare(Object one, Object other) {
        return Integer.compare(positionOf(one), positionOf(other));
    }

    private int positionOf(Object key) {
        if (!complete) {
            positions.putIfAbsent(key, positions.size());
        }
        Integer position = positions.get(key);
        if (position == null) {
            throw unknown();
        }
        return position;
    }

    /** Whether a key is certainly not there. The lost comparator may have matched a text that differs only in case or accents. */
    private boolean lacks(@Nullable Object key) {
        if (!complete || (key != null && positions.containsKey(key))) {
            return false;
        }
        if (key instanceof String text && similar.get().contains(text)) {
            throw unknown();
        }
        return true;
    }

    private Set<String> findSimilar() {
        Collator collator = Collator.getInstance(Locale.ROOT);
        collator.setStrength(Collator.PRIMARY);
        Set<String> texts = new TreeSet<>(collator);
        positions.keySet().forEach(key -> texts.add(key.toString()));
        return texts;
    }

    private static IllegalStateException unknown() {
        return new IllegalStateException(
                "A sorted collection that a command returned cannot place another key, because its comparator is not serialized. Copy its elements into a collection with that comparator.");
    }

    @SuppressWarnings("serial")
    private static final class Entries extends TreeMap<Object, @Nullable Object> {

        private final WrittenOrder order;

        Entries(WrittenOrder order) {
            super(order);
            this.order = order;
        }

        @Override
        public @Nullable Object get(Object key) {
            return order.lacks(key) ? null : super.get(key);
        }

        @Override
        public boolean containsKey(Object key) {
            return !order.lacks(key) && super.containsKey(key);
        }

        @Override
        public @Nullable Object remove(Object key) {
            return order.lacks(key) ? null : super.remove(key);
        }
    }

    @SuppressWarnings("serial")
    private static final class Elements extends TreeSet<Object> {

        private final WrittenOrder order;

        Elements(WrittenOrder order) {
            super(order);
            this.order = order;
        }

        @Override
        public boolean contains(Object element) {
            return !order.lacks(element) && super.contains(element);
        }

        @Override
        public boolean remove(Object element) {
            return !order.lacks(element) && super.remove(element);
        }
    }

    @SuppressWarnings("serial")
    private static final class Readers extends ValueDeserializerModifier {

        @Override
        public ValueDeserializer<?> modifyCollectionDeserializer(
                DeserializationConfig config,
                CollectionType type,
                BeanDescription.Supplier description,
                ValueDeserializer<?> deserializer) {
            return type.isTypeOrSubTypeOf(SortedSet.class) || type.isTypeOrSubTypeOf(Queue.class)
                    ? new Reader(type.getRawClass(), deserializer)
                    : deserializer;
        }

        @Override
        public ValueDeserializer<?> modifyMapDeserializer(
                DeserializationConfig config,
                MapType type,
                BeanDescription.Supplier description,
                ValueDeserializer<?> deserializer) {
            return type.isTypeOrSubTypeOf(SortedMap.class)
                    ? new Reader(type.getRawClass(), deserializer)
                    : deserializer;
        }
    }

    private static final class Reader extends DelegatingDeserializer {

        private final Class<?> type;

        Reader(Class<?> type, ValueDeserializer<?> content) {
            super(content);
            this.type = type;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> content) {
            return new Reader(type, content);
        }

        @Override
        @SuppressWarnings("unchecked")
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            WrittenOrder order = new WrittenOrder();
            Object container = Map.class.isAssignableFrom(type) ? new Entries(order) : new Elements(order);
            if (!type.isInstance(container)) {
                return context.reportInputMismatch(type, "a %s cannot keep the written order", type.getSimpleName());
            }
            Object read = ((ValueDeserializer<Object>) _delegatee).deserialize(parser, context, container);
            order.complete = true;
            return read;
        }
    }
}
