package io.raftify.replication.undo;

import static com.google.common.collect.testing.features.CollectionFeature.ALLOWS_NULL_QUERIES;
import static com.google.common.collect.testing.features.CollectionFeature.ALLOWS_NULL_VALUES;
import static com.google.common.collect.testing.features.CollectionFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION;
import static com.google.common.collect.testing.features.CollectionFeature.KNOWN_ORDER;

import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.Feature;
import com.google.common.collect.testing.features.MapFeature;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import junit.framework.TestSuite;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Guava's suites for each collection with a facade, inside a command that is then rolled back. */
@NullMarked
class FacadeContractTests {

    private static final Feature<?>[] LIST = {ALLOWS_NULL_VALUES, FAILS_FAST_ON_CONCURRENT_MODIFICATION};
    private static final Feature<?>[] HASH_MAP = {
        MapFeature.ALLOWS_NULL_KEYS,
        MapFeature.ALLOWS_NULL_VALUES,
        MapFeature.ALLOWS_ANY_NULL_QUERIES,
        MapFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION
    };

    @SuppressWarnings("ImmutableEnumChecker")
    enum Subject {
        ARRAY_LIST(suites -> suites.list(bean -> bean.arrayList), LIST),
        LINKED_LIST(suites -> suites.list(bean -> bean.linkedList), LIST),
        LINKED_LIST_AS_QUEUE(suites -> suites.queue(bean -> bean.linkedList), ALLOWS_NULL_VALUES, KNOWN_ORDER),
        VECTOR(suites -> suites.list(bean -> bean.vector), LIST),
        STACK(suites -> suites.list(bean -> bean.stack), LIST),
        COPY_ON_WRITE_LIST(suites -> suites.list(bean -> bean.copyOnWriteList), ALLOWS_NULL_VALUES),
        SYNCHRONIZED_LIST(suites -> suites.list(bean -> bean.synchronizedList), LIST),
        ARRAY_DEQUE(suites -> suites.queue(bean -> bean.arrayDeque), ALLOWS_NULL_QUERIES, KNOWN_ORDER),
        CONCURRENT_QUEUE(suites -> suites.queue(bean -> bean.concurrentQueue), ALLOWS_NULL_QUERIES, KNOWN_ORDER),
        CONCURRENT_DEQUE(suites -> suites.queue(bean -> bean.concurrentDeque), ALLOWS_NULL_QUERIES, KNOWN_ORDER),
        PRIORITY_QUEUE(
                suites -> suites.queue(bean -> bean.priorityQueue),
                ALLOWS_NULL_QUERIES,
                FAILS_FAST_ON_CONCURRENT_MODIFICATION),
        HASH_SET(suites -> suites.set(bean -> bean.hashSet), LIST),
        LINKED_SET(
                suites -> suites.set(bean -> bean.linkedSet),
                ALLOWS_NULL_VALUES,
                FAILS_FAST_ON_CONCURRENT_MODIFICATION,
                KNOWN_ORDER),
        SYNCHRONIZED_SET(suites -> suites.set(bean -> bean.synchronizedSet), ALLOWS_NULL_VALUES, KNOWN_ORDER),
        CONCURRENT_SET(suites -> suites.set(bean -> bean.concurrentSet)),
        TREE_SET(
                suites -> suites.navigableSet(bean -> bean.treeSet),
                FAILS_FAST_ON_CONCURRENT_MODIFICATION,
                KNOWN_ORDER),
        SKIP_LIST_SET(suites -> suites.navigableSet(bean -> bean.skipListSet), KNOWN_ORDER),
        HASH_MAP(suites -> suites.map(bean -> bean.hashMap), FacadeContractTests.HASH_MAP),
        LINKED_MAP(suites -> suites.map(bean -> bean.linkedMap), ordered(FacadeContractTests.HASH_MAP)),
        SYNCHRONIZED_MAP(suites -> suites.map(bean -> bean.synchronizedMap), ordered(FacadeContractTests.HASH_MAP)),
        CONCURRENT_MAP(suites -> suites.concurrentMap(bean -> bean.concurrentMap)),
        TREE_MAP(
                suites -> suites.navigableMap(bean -> bean.treeMap),
                MapFeature.ALLOWS_NULL_VALUES,
                MapFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION,
                KNOWN_ORDER),
        SKIP_LIST_MAP(suites -> suites.concurrentNavigableMap(bean -> bean.skipListMap), KNOWN_ORDER);

        private final Function<ContractSuites, TestSuite> suite;
        private final List<Feature<?>> features;

        Subject(Function<ContractSuites, TestSuite> suite, Feature<?>... features) {
            this.suite = suite;
            this.features = List.of(features);
        }

        private static Feature<?>[] ordered(Feature<?>[] features) {
            return Stream.concat(Stream.of(features), Stream.of(KNOWN_ORDER)).toArray(Feature<?>[]::new);
        }

        void check(Feature<?>... more) {
            ContractRunner runner = new ContractRunner();
            List<Feature<?>> all =
                    Stream.concat(features.stream(), Stream.of(more)).toList();
            runner.check(name(), suite.apply(new ContractSuites(runner, all)));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ARRAY_LIST", "ARRAY_DEQUE", "LINKED_SET", "LINKED_MAP"})
    void aCommonFacadeKeepsTheContract(Subject subject) {
        subject.check(CollectionSize.SEVERAL);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void eachFacadeKeepsTheContractAtEachSize(Subject subject) {
        subject.check(CollectionSize.ANY, CollectionFeature.SERIALIZABLE);
    }
}
