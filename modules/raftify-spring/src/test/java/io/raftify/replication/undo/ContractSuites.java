package io.raftify.replication.undo;

import com.google.common.collect.testing.ConcurrentMapTestSuiteBuilder;
import com.google.common.collect.testing.ConcurrentNavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.ListTestSuiteBuilder;
import com.google.common.collect.testing.MapTestSuiteBuilder;
import com.google.common.collect.testing.NavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.NavigableSetTestSuiteBuilder;
import com.google.common.collect.testing.QueueTestSuiteBuilder;
import com.google.common.collect.testing.SetTestSuiteBuilder;
import com.google.common.collect.testing.TestStringListGenerator;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.TestStringQueueGenerator;
import com.google.common.collect.testing.TestStringSetGenerator;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.TestStringSortedSetGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.Feature;
import com.google.common.collect.testing.features.ListFeature;
import com.google.common.collect.testing.features.MapFeature;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import junit.framework.TestSuite;
import org.jspecify.annotations.NullMarked;

/** Builds Guava's suites for the fields of {@link FacadeFields}. */
@NullMarked
final class ContractSuites {

    private final ContractRunner runner;
    private final List<Feature<?>> features;

    ContractSuites(ContractRunner runner, List<Feature<?>> features) {
        this.runner = runner;
        this.features = features;
    }

    TestSuite list(Function<FacadeFields, List<String>> field) {
        return ListTestSuiteBuilder.using(new TestStringListGenerator() {
                    @Override
                    protected List<String> create(String[] elements) {
                        return runner.collection(field, elements);
                    }
                })
                .named("list")
                .withFeatures(features)
                .withFeatures(ListFeature.GENERAL_PURPOSE)
                .createTestSuite();
    }

    TestSuite queue(Function<FacadeFields, Queue<String>> field) {
        return QueueTestSuiteBuilder.using(new TestStringQueueGenerator() {
                    @Override
                    protected Queue<String> create(String[] elements) {
                        return runner.collection(field, elements);
                    }
                })
                .named("queue")
                .withFeatures(features)
                .withFeatures(CollectionFeature.GENERAL_PURPOSE)
                .createTestSuite();
    }

    TestSuite set(Function<FacadeFields, Set<String>> field) {
        return SetTestSuiteBuilder.using(new TestStringSetGenerator() {
                    @Override
                    protected Set<String> create(String[] elements) {
                        return runner.collection(field, elements);
                    }
                })
                .named("set")
                .withFeatures(features)
                .withFeatures(CollectionFeature.GENERAL_PURPOSE)
                .createTestSuite();
    }

    TestSuite navigableSet(Function<FacadeFields, NavigableSet<String>> field) {
        return NavigableSetTestSuiteBuilder.using(new TestStringSortedSetGenerator() {
                    @Override
                    protected SortedSet<String> create(String[] elements) {
                        return runner.collection(field, elements);
                    }
                })
                .named("navigable set")
                .withFeatures(features)
                .withFeatures(CollectionFeature.GENERAL_PURPOSE)
                .createTestSuite();
    }

    TestSuite map(Function<FacadeFields, Map<String, String>> field) {
        return mapSuite(MapTestSuiteBuilder.using(maps(field)));
    }

    TestSuite concurrentMap(Function<FacadeFields, Map<String, String>> field) {
        return mapSuite(ConcurrentMapTestSuiteBuilder.using(maps(field)));
    }

    TestSuite navigableMap(Function<FacadeFields, NavigableMap<String, String>> field) {
        return mapSuite(NavigableMapTestSuiteBuilder.using(sortedMaps(field)));
    }

    TestSuite concurrentNavigableMap(Function<FacadeFields, NavigableMap<String, String>> field) {
        return mapSuite(ConcurrentNavigableMapTestSuiteBuilder.using(sortedMaps(field)));
    }

    private TestSuite mapSuite(MapTestSuiteBuilder<String, String> builder) {
        return builder.named("map")
                .withFeatures(features)
                .withFeatures(MapFeature.GENERAL_PURPOSE, CollectionFeature.SUPPORTS_ITERATOR_REMOVE)
                .createTestSuite();
    }

    private TestStringMapGenerator maps(Function<FacadeFields, Map<String, String>> field) {
        return new TestStringMapGenerator() {
            @Override
            protected Map<String, String> create(Map.Entry<String, String>[] entries) {
                return runner.map(field, entries);
            }
        };
    }

    private TestStringSortedMapGenerator sortedMaps(Function<FacadeFields, NavigableMap<String, String>> field) {
        return new TestStringSortedMapGenerator() {
            @Override
            protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
                return runner.map(field, entries);
            }
        };
    }
}
