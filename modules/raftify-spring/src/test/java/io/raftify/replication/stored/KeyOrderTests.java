package io.raftify.replication.stored;

import static io.raftify.replication.ReplicationTestSupport.commands;
import static io.raftify.replication.ReplicationTestSupport.committed;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.Formerly;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.ReplicatedStateMachine;
import io.raftify.replication.StoredMap;
import io.raftify.replication.TestParts;
import io.raftify.replication.TypePositions;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.state.ApplicationState;
import io.raftify.replication.state.BeanState;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.state.KeyOrders;
import io.raftify.replication.state.StateDigests;
import io.raftify.testnode.SingleMemberNode;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Two versions of an application that sort the same keys differently. */
@NullMarked
class KeyOrderTests {

    enum Level {
        HIGH,
        LOW
    }

    enum Reordered {
        LOW,
        HIGH
    }

    enum Inserted {
        HIGH,
        MEDIUM,
        @Formerly("LOW")
        MINOR
    }

    enum InsertedAndReordered {
        LOW,
        MEDIUM,
        HIGH
    }

    record Key<L>(L level, long id) {}

    record Swapped(long id, Level level) {}

    /** Sorts as {@link Swapped} does, whatever the order of its fields. */
    static final class SwappedClass {

        final Level level;
        final long id;

        SwappedClass(long id, Level level) {
            this.id = id;
            this.level = level;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof SwappedClass that && id == that.id && level == that.level;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }
    }

    record Extended(Level level, String region, int id) {}

    static class Stored<K> {

        @ReplicatedState
        final StoredMap<K, String> jobs = StoredMap.create();
    }

    static class Sorted<K> {

        @ReplicatedState
        final Map<K, String> jobs = new TreeMap<>();
    }

    static class Hashed<K> {

        @ReplicatedState
        final Map<K, String> jobs = new HashMap<>();
    }

    static class Renamed<K> {

        @ReplicatedState(formerly = "jobs")
        final Map<K, String> waiting = new TreeMap<>();
    }

    static class Prioritized<K> {

        @ReplicatedState
        final Queue<K> jobs = new PriorityQueue<>();
    }

    static class Nested<C> {

        @ReplicatedState
        final Map<String, List<TypePositions.Cell<C>>> jobs = new HashMap<>();
    }

    static Stream<Arguments> changes() {
        return Stream.of(
                Arguments.of(true, new Stored<Key<Level>>() {}, new Stored<Key<Reordered>>() {}),
                Arguments.of(true, new Stored<Level>() {}, new Stored<InsertedAndReordered>() {}),
                Arguments.of(true, new Stored<Key<Level>>() {}, new Stored<Swapped>() {}),
                Arguments.of(true, new Stored<Key<Level>>() {}, new Stored<SwappedClass>() {}),
                Arguments.of(false, new Stored<Swapped>() {}, new Stored<SwappedClass>() {}),
                Arguments.of(true, new Stored<Long>() {}, new Stored<String>() {}),
                Arguments.of(true, new Stored<Key<Level>>() {}, new Stored<Key<String>>() {}),
                Arguments.of(true, new Sorted<Level>() {}, new Sorted<Reordered>() {}),
                Arguments.of(true, new Sorted<Level>() {}, new Stored<Reordered>() {}),
                Arguments.of(true, new Sorted<Level>() {}, new Renamed<Reordered>() {}),
                Arguments.of(true, new Sorted<Long>() {}, new Sorted<String>() {}),
                Arguments.of(true, new Prioritized<Key<Level>>() {}, new Prioritized<Key<Reordered>>() {}),
                Arguments.of(true, new Nested<EnumSet<Level>>() {}, new Nested<EnumSet<Reordered>>() {}),
                Arguments.of(true, new Nested<SortedSet<Level>>() {}, new Nested<TreeSet<Reordered>>() {}),
                Arguments.of(true, new Nested<EnumMap<Level, Long>>() {}, new Nested<EnumMap<Reordered, Long>>() {}),
                Arguments.of(false, new Stored<Key<Level>>() {}, new Stored<Key<Inserted>>() {}),
                Arguments.of(false, new Stored<Key<Level>>() {}, new Stored<Extended>() {}),
                Arguments.of(false, new Stored<Integer>() {}, new Stored<Long>() {}),
                Arguments.of(false, new Sorted<Key<Level>>() {}, new Sorted<Swapped>() {}),
                Arguments.of(false, new Sorted<Level>() {}, new Stored<Level>() {}),
                Arguments.of(false, new Hashed<Level>() {}, new Hashed<Reordered>() {}),
                Arguments.of(false, new Nested<Level>() {}, new Nested<Reordered>() {}));
    }

    @ParameterizedTest(name = "{index}: conflict {0}")
    @MethodSource("changes")
    void onlyAChangeOfOrderConflicts(boolean conflict, Object before, Object after) {
        KeyOrders one = orders(before);
        KeyOrders other = orders(after);

        assertThat(one.conflictsWith(other.toBytes())).isEqualTo(conflict ? Set.of("bean.jobs") : Set.of());
        assertThat(other.conflictsWith(one.toBytes())).hasSize(conflict ? 1 : 0);
    }

    private static KeyOrders orders(Object bean) {
        return KeyOrders.of(List.of(check(new ApplicationState(new CborFormat()), bean)));
    }

    private static BeanState check(ApplicationState state, Object bean) {
        Class<?> declaring = bean.getClass().getSuperclass();
        return state.check("bean", bean.getClass(), bean, List.of(declaring.getDeclaredFields()), null);
    }

    static class Counts<V> {

        @ReplicatedState
        final List<V> counts = new ArrayList<>();
    }

    static final class Narrow {
        int plain = -70_000;
        Integer boxed = 300;
        int[] array = {1, Integer.MIN_VALUE};
        Map<Integer, Key<Integer>> map = new HashMap<>(Map.of(24, new Key<>(65_536, 1)));
    }

    static final class Wide {
        Long plain = -70_000L;
        long boxed = 300;
        long[] array = {1, Integer.MIN_VALUE};
        Map<Long, Key<Long>> map = new HashMap<>(Map.of(24L, new Key<>(65_536L, 1)));
    }

    @Test
    void digestsStayComparableWhenIntsBecomeLongs() {
        Counts<Narrow> narrow = new Counts<>() {};
        Counts<Wide> wide = new Counts<>() {};
        narrow.counts.add(new Narrow());
        wide.counts.add(new Wide());

        StateDigests before = digests(narrow);
        StateDigests after = digests(wide);

        assertThat(after.looseForms().stream().map(FieldForm::layout))
                .containsExactly(before.looseForms().get(0).layout());
        assertThat(after.capture().digests().get("bean.counts"))
                .isEqualTo(before.capture().digests().get("bean.counts"));
    }

    private static StateDigests digests(Object bean) {
        ApplicationState state = new ApplicationState(new CborFormat());
        state.begin(List.of(check(state, bean)));
        return new StateDigests(state);
    }

    static class Jobs<L> {

        @ReplicatedState
        final Map<L, String> jobs = new TreeMap<>();

        @ReplicatedCommand("jobs.poll")
        public int poll() {
            return jobs.values().stream().findFirst().map(String::length).orElse(0);
        }

        @ReplicatedCommand("jobs.cancel")
        public int cancel() {
            jobs.clear();
            return jobs.size();
        }
    }

    static class Before extends Jobs<Level> {}

    static class After extends Jobs<Reordered> {}

    static class Compatible extends Jobs<Inserted> {}

    static class Counter {

        @ReplicatedState
        int count;

        @ReplicatedCommand("counter.add")
        public int add() {
            return ++count;
        }
    }

    static class Dispatcher {

        private final Jobs<?> jobs;

        @ReplicatedState
        int last;

        Dispatcher(Jobs<?> jobs) {
            this.jobs = jobs;
        }

        @ReplicatedCommand("dispatcher.next")
        public void next() {
            last = jobs.poll();
        }
    }

    private static ApplicationContextRunner version(Class<? extends Jobs<?>> jobs) {
        return context()
                .withBean("jobs", jobs)
                .withBean("counter", Counter.class)
                .withBean("dispatcher", Dispatcher.class);
    }

    private static SingleMemberNode node(AssertableApplicationContext context) {
        return context.getBean(SingleMemberNode.class);
    }

    @Test
    void onlyCommandsThatUseTheOrderRecordIt() {
        version(Before.class).run(context -> {
            context.getBean(Jobs.class).poll();
            context.getBean(Dispatcher.class).next();
            context.getBean(Counter.class).add();
            context.getBean(Before.class).cancel();

            assertThat(commands(node(context)))
                    .map(command -> !command.getKeyOrders().isEmpty())
                    .containsExactly(true, true, false, false);
            assertThat(node(context).announced("n1", KeyOrders.PART))
                    .as("what preview 11 reads")
                    .isNotEmpty();
        });
    }

    static class Usages {

        @ReplicatedState
        final TreeMap<Level, Long> counts = new TreeMap<>();

        @ReplicatedState
        final Set<Level> seen = EnumSet.noneOf(Level.class);

        @ReplicatedState
        final Queue<Level> waiting = new PriorityQueue<>();

        @ReplicatedState
        final List<Level> history = new ArrayList<>();

        @ReplicatedCommand("byKey")
        public void byKey() {
            counts.merge(Level.LOW, 1L, Long::sum);
            seen.add(Level.LOW);
            history.forEach(seen::remove);
        }

        @ReplicatedCommand("first")
        public void first() {
            history.add(counts.firstKey());
        }

        @ReplicatedCommand("loop")
        public void loop() {
            for (Level level : seen) {
                history.add(level);
            }
        }

        @ReplicatedCommand("copy")
        public void copy() {
            history.addAll(seen);
        }

        @ReplicatedCommand("reference")
        public void reference() {
            Supplier<Level> last = counts::lastKey;
            history.add(last.get());
        }

        @ReplicatedCommand("enqueue")
        public void enqueue() {
            waiting.add(Level.LOW);
        }
    }

    @Test
    void onlyCommandsThatUseCollectionsByKeyAreExempt() {
        context(Usages.class).run(context -> {
            ReplicatedBeans beans = context.getBean(ReplicatedBeans.class);

            assertThat(beans.commands())
                    .hasSize(6)
                    .filteredOn(command -> TestParts.build(beans)
                            .keyOrders()
                            .recordedBy(command)
                            .isEmpty())
                    .extracting(ReplicatedMethod::command)
                    .containsExactly("byKey");
        });
    }

    @Test
    void entryOfAnotherOrderParks() {
        version(Before.class).run(before -> {
            before.getBean(Dispatcher.class).next();
            byte[] entry = node(before).entries().get(0);

            version(After.class)
                    .run(after -> assertThatExceptionOfType(UnsupportedEntryException.class)
                            .isThrownBy(() ->
                                    after.getBean(ReplicatedStateMachine.class).apply(committed(1, entry)))
                            .withMessageContainingAll(
                                    "'dispatcher.next'", "sorts the keys of [jobs.jobs] differently"));
            version(Compatible.class)
                    .run(compatible -> assertThat(compatible
                                    .getBean(ReplicatedStateMachine.class)
                                    .apply(committed(1, entry)))
                            .isNotEmpty());
        });
    }
}
