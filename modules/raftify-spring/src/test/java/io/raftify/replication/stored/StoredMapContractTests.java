package io.raftify.replication.stored;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.testing.NavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import io.raftify.node.StateTables;
import io.raftify.replication.StoredMap;
import io.raftify.replication.encoding.format.CborFormat;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import junit.framework.TestResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;

/** Guava's suite for {@link java.util.NavigableMap} and all its views. */
@Tag("slow")
class StoredMapContractTests {

    @Test
    void mapOfAPlainObject() {
        check(StoredMap::create);
    }

    @Test
    void mapInATable() {
        ResolvableType text = ResolvableType.forClass(String.class);
        RowFormat format = new RowFormat(text, text, new CborFormat().forState());
        check(() -> {
            CommandChanges changes = new CommandChanges(StateAccess.UNSHARED, new MapSnapshots(List.of()));
            changes.begin(true);
            RangeMap<String, String> map = new RangeMap<>();
            map.bind(new TableEntries("map", format, changes, MapTable.empty(StateTables.inMemory(), "map")));
            return map;
        });
    }

    private static void check(Supplier<SortedMap<String, String>> maps) {
        TestResult result = new TestResult();
        NavigableMapTestSuiteBuilder.using(new TestStringSortedMapGenerator() {
                    @Override
                    protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
                        SortedMap<String, String> map = maps.get();
                        Stream.of(entries).forEach(entry -> map.put(entry.getKey(), entry.getValue()));
                        return map;
                    }
                })
                .named("StoredMap")
                .withFeatures(
                        MapFeature.GENERAL_PURPOSE,
                        MapFeature.ALLOWS_ANY_NULL_QUERIES,
                        CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
                        CollectionFeature.KNOWN_ORDER,
                        CollectionSize.ANY)
                .createTestSuite()
                .run(result);

        assertThat(Collections.list(result.errors()).stream().limit(5)).isEmpty();
        assertThat(Collections.list(result.failures()).stream().limit(5)).isEmpty();
        assertThat(result.runCount()).isGreaterThan(20_000);
    }
}
