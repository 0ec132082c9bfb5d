package io.raftify.replication.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.containers.Contents;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.ResolvableType;
import org.springframework.http.ResponseEntity;
import org.springframework.util.ClassUtils;
import org.springframework.util.LinkedCaseInsensitiveMap;
import org.springframework.web.context.request.async.DeferredResult;

@NullMarked
class CopierTests {

    static final class Item implements Comparable<Item> {
        int id;

        @Nullable Item next;

        final Set<Item> links = new HashSet<>();

        Item(int id) {
            this.id = id;
        }

        @Override
        public int compareTo(Item other) {
            return Integer.compare(id, other.id);
        }

        @Override
        public String toString() {
            return "item " + id;
        }
    }

    private final Object service = new Report(new ArrayList<>());

    private final Isolation isolation = new Isolation(
            new StateTypes(Set.of(Item.class, Set.class, Queue.class, int.class, String.class, byte[].class), false),
            List.of(service),
            List.of());

    private <T> T copy(T value) {
        return isolation
                .copier("The value", ResolvableType.forClass(Object.class))
                .copy(value);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "ENUM_.*")
    void everyCollectionOfTheStateKeepsItsKind(ContainerKind kind) {
        Object filled = kind.empty(Item.class);
        Contents.replace(filled, new Object[] {new Item(2), new Item(1)});
        Object original = kind.finish(filled);

        Object copy = assertCopied(original);

        // Only a snapshot tells these kinds from a plain view.
        ContainerKind expected = switch (kind) {
            case VIEW_OF_TREE_SET, NULL_REJECTING_SET -> ContainerKind.UNCHANGEABLE_SET;
            case VIEW_OF_TREE_MAP, NULL_REJECTING_MAP -> ContainerKind.UNCHANGEABLE_MAP;
            case COLLECTION_VIEW_OF_TREE_SET -> ContainerKind.UNCHANGEABLE_COLLECTION;
            case FIXED_SIZE_LIST -> ContainerKind.ARRAY_LIST;
            default -> kind;
        };
        assertThat(ContainerKind.of(copy)).isEqualTo(expected);
    }

    static Stream<Named<Function<NavigableMap<Item, Item>, Object>>> views() {
        return Stream.of(
                Named.of("keySet", Map::keySet),
                Named.of("values", Map::values),
                Named.of("descendingMap", NavigableMap::descendingMap),
                Named.of("descendingKeySet", NavigableMap::descendingKeySet),
                Named.of("tailMap", map -> map.tailMap(new Item(2))),
                Named.of("concurrent headMap", map -> new ConcurrentSkipListMap<>(map).headMap(new Item(3))),
                Named.of("concurrent values", map -> new ConcurrentHashMap<>(map).values()),
                Named.of("subList", map -> new ArrayList<>(map.values()).subList(1, 3)),
                Named.of("synchronized", Collections::synchronizedNavigableMap),
                Named.of("checked", map -> Collections.checkedSet(map.keySet(), Item.class)),
                Named.of("unmodifiable sorted", Collections::unmodifiableSortedMap),
                Named.of("singleton", map -> Collections.singletonMap(map.firstKey(), map.lastKey())),
                Named.of("toList", map -> map.values().stream().toList()),
                Named.of("identity", IdentityHashMap::new),
                Named.of("bounded queue", map -> new ArrayBlockingQueue<>(5, false, map.values())),
                Named.of("library list", map -> ImmutableList.copyOf(map.values())),
                Named.of("library view", map -> Lists.reverse(new ArrayList<>(map.values()))),
                Named.of("subclass", Recent::new));
    }

    static final class Recent extends LinkedHashMap<Item, Item> {
        private static final long serialVersionUID = 1L;
        private final int limit;

        Recent(Map<Item, Item> entries) {
            limit = entries.size();
            putAll(entries);
        }

        @Override
        protected boolean removeEldestEntry(Map.Entry<Item, Item> eldest) {
            return size() > limit;
        }
    }

    @ParameterizedTest
    @MethodSource("views")
    void aViewBecomesACollectionWithTheSameInterfaces(Function<NavigableMap<Item, Item>, Object> view) {
        NavigableMap<Item, Item> state = new TreeMap<>();
        IntStream.rangeClosed(1, 3).forEach(id -> state.put(new Item(id), new Item(-id)));
        Object original = view.apply(state);

        Object copy = assertCopied(original);

        assertThat(ClassUtils.getAllInterfacesAsSet(original))
                .allSatisfy(type -> assertThat(copy).isInstanceOf(type));
    }

    private Object assertCopied(Object original) {
        Object copy = copy(original);
        List<String> expected =
                Stream.of(Contents.of(original)).map(Object::toString).toList();
        Stream<String> actual = Stream.of(Contents.of(copy)).map(Object::toString);
        if (ContainerKind.isOrdered(original)) {
            assertThat(actual).containsExactlyElementsOf(expected);
        } else {
            assertThat(actual).containsExactlyInAnyOrderElementsOf(expected);
        }
        assertThat(Contents.of(copy)).isNotEmpty().doesNotContain(Contents.of(original));
        assertThat(isolation.warning()).isNull();
        return copy;
    }

    @Test
    void lookupsAndOrdersThatDependOnAComparatorSurvive() {
        Map<String, Integer> sorted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Map<String, Integer> linked = new LinkedCaseInsensitiveMap<>();
        sorted.put("Pen", 1);
        linked.put("Pen", 1);
        PriorityQueue<Item> queue = new PriorityQueue<>(Comparator.reverseOrder());
        queue.addAll(List.of(new Item(1), new Item(2)));

        List<Map<String, Integer>> copies =
                copy(List.of(sorted, Collections.unmodifiableMap(sorted), linked, Collections.unmodifiableMap(linked)));
        sorted.clear();
        linked.clear();

        assertThat(copies).allSatisfy(map -> assertThat(map.get("PEN")).isEqualTo(1));
        assertThat(copy(queue).remove().id).isEqualTo(2);
        assertThat(isolation.warning()).isNull();
    }

    @Test
    void anUnmodifiableViewStaysUnmodifiableAndNoLongerFollowsTheState() {
        List<String> state = new ArrayList<>(List.of("a"));

        List<String> copy = copy(Collections.unmodifiableList(state));
        state.add("b");

        assertThat(copy).containsExactly("a");
        assertThatThrownBy(copy::clear).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void entriesNoLongerWriteThrough() {
        Map<String, Integer> state = new HashMap<>(Map.of("a", 1));

        copy(state.entrySet()).iterator().next().setValue(2);
        copy(state.entrySet().iterator().next()).setValue(3);

        assertThat(state).isEqualTo(Map.of("a", 1));
    }

    @Test
    void wrappersAreCopiedWithTheirContent() {
        Item item = new Item(1);
        byte[] bytes = {1};

        assertThat(List.of(
                        copy(new Item[] {item})[0],
                        copy(new AtomicReference<>(item)).get(),
                        copy(CompletableFuture.completedFuture(item)).join(),
                        copy(Map.entry("a", item)).getValue(),
                        copy(ImmutableMap.of("a", item, "b", item)).get("b"),
                        copy(ResponseEntity.ok(item)).getBody()))
                .doesNotContain(item)
                .allSatisfy(each -> assertThat(each.id).isEqualTo(1));
        assertThat(copy(bytes)).isEqualTo(bytes).isNotSameAs(bytes);
        assertThat(isolation.warning()).isNull();
    }

    @Test
    void anAnonymousViewIsCopiedThroughItsElements() {
        Item item = new Item(1);

        assertCopied(new AbstractList<Item>() {
            @Override
            public Item get(int index) {
                return item;
            }

            @Override
            public int size() {
                return service == null ? 0 : 1;
            }
        });
    }

    @Test
    void aRandomGraphKeepsItsShape() {
        long seed = Long.getLong("raftify.test.seed", 37);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<Item> items = IntStream.range(0, 300).mapToObj(Item::new).toList();
        for (Item item : items) {
            item.next = items.get(random.nextInt(items.size()));
            random.ints(3, 0, items.size()).forEach(link -> item.links.add(items.get(link)));
        }

        List<Item> copies = copy(items);

        assertThat(copies).doesNotContainAnyElementsOf(items);
        for (Item item : items) {
            Item copy = copies.get(item.id);
            assertThat(copy.next).isSameAs(copies.get(Objects.requireNonNull(item.next).id));
            assertThat(copy.links).hasSameSizeAs(item.links);
            item.links.forEach(
                    link -> assertThat(copy.links.contains(copies.get(link.id))).isTrue());
        }
    }

    static final class Line {
        final Item order;

        Line(Item order) {
            this.order = order;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Line line && line.order.equals(order);
        }

        @Override
        public int hashCode() {
            return order.hashCode();
        }
    }

    @Test
    void aSetFindsAnElementWhoseHashCodeDependsOnItsCycle() {
        final class Cyclic {
            final Set<Cyclic> siblings = new HashSet<>();
            final Line line = new Line(new Item(1));

            @Override
            public boolean equals(Object other) {
                return other instanceof Cyclic cyclic && cyclic.line.equals(line);
            }

            @Override
            public int hashCode() {
                return line.hashCode();
            }
        }
        Cyclic original = new Cyclic();
        original.siblings.add(original);

        Cyclic copy = copy(original);

        assertThat(copy).isNotEqualTo(original);
        assertThat(copy.siblings.contains(copy)).isTrue();
    }

    @Test
    void aLongChainDoesNotOverflowTheStack() {
        Item head = new Item(0);
        Item tail = head;
        for (int id = 1; id <= 50_000; id++) {
            tail.next = new Item(id);
            tail = tail.next;
        }

        Item copy = copy(head);
        while (copy.next != null) {
            copy = copy.next;
        }

        assertThat(copy).isNotSameAs(tail).hasToString("item 50000");
    }

    record Report(List<String> lines) {
        static final Report EMPTY = new Report(new ArrayList<>());
    }

    record Frozen(List<String> lines) {
        Frozen {
            lines = List.copyOf(lines);
        }
    }

    @Test
    void immutableValuesConstantsAndServicesAreShared() {
        Stream.of("a", List.of(Map.of("a", 1)), new Report(List.of("a")), Report.EMPTY, service)
                .forEach(value -> assertThat(copy(value)).isSameAs(value));
        assertThat(isolation.copier("", ResolvableType.forClass(Frozen.class)).isImmutable())
                .isTrue();
        assertThat(isolation.copier("", ResolvableType.forClass(Report.class)).isImmutable())
                .isFalse();
    }

    record Listing(List<Item> items) {
        Listing {
            items = List.copyOf(items);
        }
    }

    record Escaped(String text, Item item) {
        Escaped {
            text = text.replace("&", "&amp;");
        }
    }

    @Test
    void aRecordIsRebuiltUnlessItsConstructorWouldChangeIt() {
        Item item = new Item(1);
        assertThat(copy(new Listing(List.of(item))).items()).hasSize(1).doesNotContain(item);
        assertThat(isolation.warning()).isNull();

        assertThat(copy(new Escaped("a&b", item)).text()).isEqualTo("a&amp;b");
        assertThat(isolation.warning()).contains("Escaped changes the component 'text'");
    }

    record Newest(List<Item> items) {
        Newest {
            items = new ArrayList<>(items);
            Collections.reverse(items);
        }
    }

    @Test
    void aConstructorThatReordersEntitiesIsNotRunTwice() {
        assertThat(copy(new Newest(List.of(new Item(1), new Item(2)))).items()).hasToString("[item 2, item 1]");
        assertThat(isolation.warning()).contains("Newest changes the component 'items'");
    }

    record Indexed(Set<Item> set, Map<Item, String> map, Multimap<Item, String> multimap) {}

    @Test
    void hashTablesOfAnotherLibraryFindTheirCopiedKeys() {
        List<Item> items = IntStream.range(0, 50).mapToObj(Item::new).toList();
        Multimap<Item, String> multimap = ArrayListMultimap.create();
        items.forEach(item -> multimap.put(item, "a"));

        Indexed copy = copy(new Indexed(ImmutableSet.copyOf(items), Maps.toMap(items, item -> "a"), multimap));

        assertThat(copy.set()).hasSize(50).doesNotContainAnyElementsOf(items);
        for (Item item : copy.set()) {
            assertThat(copy.set().contains(item)).isTrue();
            assertThat(copy.map().get(item)).isEqualTo("a");
            assertThat(copy.multimap().get(item)).containsExactly("a");
        }
        assertThat(isolation.warning()).isNull();
    }

    @Test
    void aHandleIsSharedAndReportedOnlyIfItHoldsAnEntity() {
        DeferredResult<List<Object>> plain = new DeferredResult<>();
        DeferredResult<List<Object>> leaking = new DeferredResult<>();
        plain.setResult(new ArrayList<>(List.of("a")));
        leaking.setResult(List.of(new Item(1)));

        assertThat(copy(plain)).isSameAs(plain);
        assertThat(isolation.warning()).isNull();
        assertThat(copy(leaking)).isSameAs(leaking);
        assertThat(isolation.warning()).contains("DeferredResult is a resource or is shared between threads");
    }

    @Test
    void aFailureSparesTheRestOfTheGraph() {
        Item item = new Item(1);
        boolean[] broken = {false};
        Collection<Item> failing = new TreeSet<>((first, second) -> {
            if (broken[0]) {
                throw new AssertionError("secret");
            }
            return first.compareTo(second);
        });
        failing.add(new Item(2));
        broken[0] = true;

        List<Object> copy = copy(Arrays.asList(failing, item));

        assertThat(copy.get(0)).isSameAs(failing);
        assertThat(copy.get(1)).isNotSameAs(item);
        assertThat(isolation.warning()).contains("TreeSet failed with").doesNotContain("secret");
    }
}
