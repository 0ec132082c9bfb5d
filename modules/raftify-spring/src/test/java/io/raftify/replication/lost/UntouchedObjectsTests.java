package io.raftify.replication.lost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.raftify.replication.isolation.Isolation;
import io.raftify.replication.isolation.PartsReader;
import io.raftify.replication.isolation.StateTypes;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalField;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.EnumSet;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.util.LinkedCaseInsensitiveMap;

/** The watch calls nothing that can change or load an object of the caller, and still watches all others. */
@NullMarked
class UntouchedObjectsTests {

    static class Item {
        int count;

        @Nullable Object attachment;
    }

    static class LazyList extends AbstractList<Item> {
        private final transient AtomicInteger calls;
        private final List<Item> elements;

        LazyList(AtomicInteger calls) {
            this(calls, List.of(new Item()));
        }

        LazyList(AtomicInteger calls, List<Item> elements) {
            this.calls = calls;
            this.elements = elements;
        }

        @Override
        public Item get(int index) {
            calls.incrementAndGet();
            return elements.get(index);
        }

        @Override
        public int size() {
            calls.incrementAndGet();
            return elements.size();
        }
    }

    static class CloneableLazyList extends LazyList implements Cloneable {
        CloneableLazyList(AtomicInteger calls) {
            super(calls);
        }
    }

    @SuppressWarnings("serial")
    static class LazyArrayList extends ArrayList<Item> {
        private final transient AtomicInteger calls;

        LazyArrayList(AtomicInteger calls) {
            this.calls = calls;
        }

        @Override
        public Iterator<Item> iterator() {
            calls.incrementAndGet();
            return super.iterator();
        }

        @Override
        public int size() {
            calls.incrementAndGet();
            return super.size();
        }
    }

    static class LazyMap<V> extends AbstractMap<String, V> {
        private final transient AtomicInteger calls;

        LazyMap(AtomicInteger calls) {
            this.calls = calls;
        }

        @Override
        public Set<Entry<String, V>> entrySet() {
            calls.incrementAndGet();
            return Set.of();
        }
    }

    @SuppressWarnings("serial")
    static class LazyEntry extends AbstractMap.SimpleEntry<String, String> {
        private final transient AtomicInteger calls;

        LazyEntry(AtomicInteger calls) {
            super("key", "value");
            this.calls = calls;
        }

        @Override
        public String getValue() {
            calls.incrementAndGet();
            return super.getValue();
        }
    }

    static class LazyTime implements TemporalAccessor {
        private final transient AtomicInteger calls;

        LazyTime(AtomicInteger calls) {
            this.calls = calls;
        }

        @Override
        public boolean isSupported(TemporalField field) {
            return false;
        }

        @Override
        public long getLong(TemporalField field) {
            return 0;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            calls.incrementAndGet();
            return other instanceof LazyTime;
        }

        @Override
        public int hashCode() {
            calls.incrementAndGet();
            return 0;
        }
    }

    static class Resource implements AutoCloseable {
        final List<Item> content;

        Resource(List<Item> content) {
            this.content = content;
        }

        @Override
        public void close() {}
    }

    @SuppressWarnings("serial")
    static class Recent extends LinkedHashMap<String, Item> {
        Recent() {
            super(4, 1, true);
        }

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Item> eldest) {
            return size() > 2;
        }
    }

    private final PartsReader reader = new Isolation(
                    new StateTypes(Set.of(Item.class, BitSet.class, Date.class, Calendar.class), false),
                    List.of(),
                    List.of())
            .partsReader(List.of());
    private final WatchedCopies copies = new WatchedCopies(() -> reader, System::nanoTime);
    private final Place place =
            new Place("Items.find", new Callers(List.of(new StackTraceElement("Shop", "sell", "Shop.java", 7))), false);
    private final AtomicInteger calls = new AtomicInteger();

    private <T> T receive(T copy) {
        copies.add(copy, new Origin("items", place, Thread.currentThread(), true));
        return copy;
    }

    private Item receiveWith(@Nullable Object attachment) {
        Item item = new Item();
        item.attachment = attachment;
        return receive(item);
    }

    private Optional<String> report() {
        copies.reportAllAndClear();
        return place.endTest();
    }

    static Stream<Arguments> lazyObjects() {
        return Stream.of(
                lazy("unmodifiableList", calls -> Collections.unmodifiableList(new LazyList(calls))),
                lazy("unmodifiableCollection", calls -> Collections.unmodifiableCollection(new LazyList(calls))),
                lazy("synchronizedList", calls -> Collections.synchronizedList(new LazyList(calls))),
                lazy("checkedList", calls -> Collections.checkedList(new LazyList(calls), Item.class)),
                lazy(
                        "two wrappers",
                        calls -> Collections.unmodifiableList(Collections.synchronizedList(new LazyList(calls)))),
                lazy("subList", calls -> new LazyList(calls).subList(0, 1)),
                lazy("unmodifiableMap", calls -> Collections.unmodifiableMap(new LazyMap<>(calls))),
                lazy("synchronizedMap", calls -> Collections.synchronizedMap(new LazyMap<>(calls))),
                lazy("checkedMap", calls -> Collections.checkedMap(new LazyMap<>(calls), String.class, Item.class)),
                lazy("keySet", calls -> new LazyMap<>(calls).keySet()),
                lazy("values", calls -> new LazyMap<>(calls).values()),
                lazy("newSetFromMap", calls -> Collections.newSetFromMap(new LazyMap<>(calls))),
                lazy("cloneable list", CloneableLazyList::new),
                lazy("subclass of ArrayList", LazyArrayList::new),
                lazy("wrapped subclass", calls -> Collections.unmodifiableList(new LazyArrayList(calls))),
                lazy("in a resource", calls -> new Resource(Collections.unmodifiableList(new LazyList(calls)))),
                lazy("wrapped entry", UntouchedObjectsTests::wrappedEntry),
                lazy("time", LazyTime::new));
    }

    private static Arguments lazy(String name, Function<AtomicInteger, Object> factory) {
        Function<AtomicInteger, Object> withoutCalls = calls -> {
            int earlier = calls.get();
            Object lazy = factory.apply(calls);
            calls.set(earlier);
            return lazy;
        };
        return argumentSet(name, withoutCalls);
    }

    private static Object wrappedEntry(AtomicInteger calls) {
        Map<String, String> map = new AbstractMap<>() {
            @Override
            public Set<Entry<String, String>> entrySet() {
                return Set.of(new LazyEntry(calls));
            }
        };
        return Collections.unmodifiableMap(map).entrySet().iterator().next();
    }

    @ParameterizedTest
    @MethodSource("lazyObjects")
    void lazyObjectInAResultIsSkippedAndTheRestIsWatched(Function<AtomicInteger, Object> lazy) {
        receiveWith(lazy.apply(calls)).count++;

        assertThat(report()).get().asString().startsWith("Item.count was changed");
        assertThat(calls).hasValue(0);
    }

    @ParameterizedTest
    @MethodSource("lazyObjects")
    void assignedLazyObjectIsReportedAndNotLoaded(Function<AtomicInteger, Object> lazy) {
        receiveWith(null).attachment = lazy.apply(calls);
        receiveWith(List.of("text")).attachment = lazy.apply(calls);

        assertThat(report()).get().asString().startsWith("Item.attachment was changed");
        assertThat(calls).hasValue(0);
    }

    @ParameterizedTest
    @MethodSource("lazyObjects")
    void copyWithALazyObjectIsWatchedAfterItsSave(Function<AtomicInteger, Object> lazy) {
        Item item = receiveWith(null);
        item.attachment = lazy.apply(calls);
        copies.sent("items", List.of(item));
        item.count++;

        assertThat(report()).get().asString().startsWith("Item.count was changed");
        assertThat(calls).hasValue(0);
    }

    @Test
    void copyInASkippedArgumentCountsAsSaved() {
        Item item = receiveWith(null);
        item.count++;

        copies.sent("other", List.of(Collections.unmodifiableList(new LazyList(calls, List.of(item)))));

        assertThat(report()).isEmpty();
        assertThat(calls).hasValue(0);
    }

    @Test
    void skippedArgumentSavesNothingIfTheCommandWritesOtherFields() {
        receiveWith(null).count++;

        copies.sent("items", List.of(Collections.unmodifiableList(new LazyList(calls))))
                .forEach(save -> save.verify(Set.of("tags")));

        assertThat(report()).get().asString().startsWith("Item.count was changed");
    }

    @Test
    void skippedViewIsSavedByItsElements() {
        List<String> view = Arrays.asList("a", "b").subList(0, 1);
        receiveWith(null).attachment = view;

        copies.sent("items", List.of(new ArrayList<>(view)));

        assertThat(report()).isEmpty();
    }

    @Test
    void startOfALargeLazyListIsWatchedAndNotLoaded() {
        List<Item> items = Stream.generate(Item::new).limit(20_000).toList();
        receive(new LazyList(calls, items));
        items.get(0).count++;

        assertThat(report()).get().asString().startsWith("Item.count was changed");
        assertThat(calls).hasValue(0);
    }

    static Stream<Arguments> plainContainers() {
        return Stream.of(
                plain("unmodifiableList", Collections::unmodifiableList),
                plain("wrapped List.of", list -> Collections.unmodifiableList(List.copyOf(list))),
                plain("wrapped array", list -> Collections.unmodifiableList(Arrays.asList(list.get(0)))),
                plain("synchronizedList", Collections::synchronizedList),
                plain("checkedList", list -> Collections.checkedList(list, Item.class)),
                plain("two wrappers", list -> Collections.unmodifiableList(Collections.synchronizedList(list))),
                plain("subList", list -> list.subList(0, 1)),
                plain(
                        "wrapped subList",
                        list -> Collections.synchronizedList(list).subList(0, 1)),
                plain("asLifoQueue", list -> Collections.asLifoQueue(new ArrayDeque<>(list))),
                plain("unmodifiableMap", list -> Collections.unmodifiableMap(fill(new HashMap<>(), list))),
                plain("sorted map", list -> Collections.unmodifiableNavigableMap(fill(new TreeMap<>(), list))),
                plain("headMap", list -> fill(new TreeMap<>(), list).headMap("z")),
                plain("values", list -> fill(new ConcurrentHashMap<>(), list).values()),
                plain(
                        "wrapped values",
                        list -> Collections.synchronizedMap(fill(new HashMap<>(), list))
                                .values()),
                plain(
                        "map that ignores case",
                        list -> Collections.unmodifiableMap(fill(new LinkedCaseInsensitiveMap<>(), list))),
                plain("subclass in access order", list -> fill(new Recent(), list)),
                plain("newSetFromMap", list -> {
                    Set<Item> set = Collections.newSetFromMap(new HashMap<>());
                    set.addAll(list);
                    return set;
                }));
    }

    private static Arguments plain(String name, Function<List<Item>, Object> container) {
        return argumentSet(name, container);
    }

    private static <M extends Map<String, Item>> M fill(M map, List<Item> items) {
        map.put("a", items.get(0));
        return map;
    }

    @ParameterizedTest
    @MethodSource("plainContainers")
    void entityInAPlainContainerIsWatched(Function<List<Item>, Object> container) {
        Item item = new Item();
        receive(container.apply(new ArrayList<>(List.of(item))));
        item.count++;

        assertThat(report()).get().asString().startsWith("Item.count was changed");
    }

    @Test
    void additionThroughAWrapperIsReported() {
        List<String> tags = Collections.synchronizedList(new ArrayList<>());
        receiveWith(tags);
        tags.add("new");

        assertThat(report()).get().asString().startsWith("Item.attachment was changed");
    }

    @Test
    void wrapperWithEqualContentIsSilent() {
        UnaryOperator<Collection<TimeUnit>> wrap = Collections::unmodifiableCollection;
        receiveWith(List.of(TimeUnit.DAYS)).attachment = wrap.apply(EnumSet.of(TimeUnit.DAYS));
        receiveWith(null).attachment = wrap.apply(new ArrayList<>());

        assertThat(report()).isEmpty();
    }

    @Test
    void bitSetIsWatchedAndKeepsItsCapacity() {
        BitSet bits = new BitSet();
        receiveWith(bits);
        bits.set(1000);
        bits.clear(1000);
        bits.set(1);
        int capacity = bits.size();

        assertThat(report()).get().asString().startsWith("Item.attachment was changed");
        assertThat(bits.size()).isEqualTo(capacity);
    }

    @Test
    void calendarIsWatchedAndComputesNoField() {
        Calendar calendar = new GregorianCalendar(2030, Calendar.JANUARY, 31);
        receiveWith(calendar);
        calendar.set(Calendar.MONTH, Calendar.FEBRUARY);

        assertThat(report()).get().asString().startsWith("Item.attachment was changed");

        // A computation would have turned February 31 into March 3.
        calendar.set(Calendar.DAY_OF_MONTH, 1);
        assertThat(calendar.get(Calendar.MONTH)).isEqualTo(Calendar.FEBRUARY);
    }

    @Test
    @SuppressWarnings({"deprecation", "JavaUtilDate"}) // Only these setters leave a date that is not normalized.
    void dateIsWatchedAndNotNormalized() {
        Date date = new Date(130, Calendar.JANUARY, 31);
        receiveWith(date);
        date.setMonth(Calendar.FEBRUARY);

        assertThat(report()).get().asString().startsWith("Item.attachment was changed");

        date.setDate(1);
        assertThat(date.getMonth()).isEqualTo(Calendar.FEBRUARY);
    }

    @Test
    void weakMapLosesItsKeys() {
        Map<Item, String> weak = new WeakHashMap<>();
        WeakReference<Item> key = receiveWithKeyIn(weak);

        Awaitility.await().atMost(Duration.ofSeconds(5)).until(() -> {
            System.gc();
            return key.get() == null;
        });
        assertThat(report()).isEmpty();
    }

    private WeakReference<Item> receiveWithKeyIn(Map<Item, String> weak) {
        Item key = new Item();
        weak.put(key, "value");
        receiveWith(Collections.synchronizedMap(weak));
        return new WeakReference<>(key);
    }

    /** Such a view caches its size without a lock, so a second thread that counts can make it wrong. */
    @Test
    void rangeOfASortedMapDoesNotCacheItsSize() {
        TreeMap<String, String> sorted = new TreeMap<>((one, other) -> {
            calls.incrementAndGet();
            return one.compareTo(other);
        });
        sorted.put("a", "value");
        Map<String, String> range = sorted.headMap("z");
        receiveWith(range);
        assertThat(report()).isEmpty();
        calls.set(0);

        assertThat(range.size()).isOne();
        assertThat(calls).as("comparisons of the first count").hasPositiveValue();
    }
}
