package io.raftify.replication.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.format.CborFormat;
import java.math.BigDecimal;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.ResolvableType;

/** The map of a plain unit test behaves like that of a member. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class RangeMapTests {

    private static final CborFormat CBOR = new CborFormat().forState();

    private final boolean replicated;

    RangeMapTests(boolean replicated) {
        this.replicated = replicated;
    }

    private <K> NavigableMap<K, String> mapOf(Class<K> keys) {
        RangeMap<K, String> map = new RangeMap<>();
        if (replicated) {
            new StoredMaps(StateAccess.UNSHARED)
                    .bind("map", map, ResolvableType.forClass(keys), ResolvableType.forClass(String.class), CBOR);
        }
        return map;
    }

    record Price(BigDecimal amount) {}

    record Fee(BigDecimal amount) {}

    @Test
    void keyOfAnotherTypeIsAbsent() {
        Map<Price, String> map = mapOf(Price.class);
        map.put(new Price(BigDecimal.ONE), "one");

        for (Object other : new Object[] {new Fee(BigDecimal.ONE), new Object(), 1L}) {
            assertThat(map.get(other)).isNull();
            assertThat(map.remove(other)).isNull();
        }
        assertThat(map.get(new Price(BigDecimal.ONE))).isEqualTo("one");
    }

    @Test
    void decimalKeyLosesItsScale() {
        NavigableMap<Price, String> map = mapOf(Price.class);
        map.put(new Price(new BigDecimal("1.50")), "first");

        assertThat(map.firstKey()).isEqualTo(new Price(new BigDecimal("1.5")));
        assertThat(map.put(new Price(new BigDecimal("1.500")), "second")).isEqualTo("first");
    }

    @Test
    void viewsOfARangeBecomeArrays() {
        NavigableMap<Long, String> map = mapOf(Long.class);
        map.putAll(Map.of(1L, "a", 2L, "b", 3L, "c", 4L, "d"));
        Map<Long, String> range = map.subMap(2L, true, 4L, false).descendingMap();
        String[] larger = {"x", "x", "x", "x"};

        assertThat(range.values().toArray()).containsExactly("c", "b");
        assertThat(range.values().toArray(larger)).isSameAs(larger).containsExactly("c", "b", null, "x");
        assertThat(range.keySet().toArray(Long[]::new)).containsExactly(3L, 2L);
        assertThat(range.entrySet().toArray()).containsExactly(Map.entry(3L, "c"), Map.entry(2L, "b"));
    }

    @Test
    void oversizedKeyIsRejected() {
        Map<String, String> map = mapOf(String.class);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> map.put("k".repeat(499), ""))
                .withMessageContaining("501 bytes");
        assertThat(map).isEmpty();
    }

    @Test
    void sortedCopyCanBeHeapState() {
        NavigableMap<Long, String> map = mapOf(Long.class);
        map.put(1L, "one");

        assertThat(ContainerKind.of(new TreeMap<>(map))).isEqualTo(ContainerKind.TREE_MAP);
        assertThat(ContainerKind.of(new TreeSet<>(map.navigableKeySet()))).isEqualTo(ContainerKind.TREE_SET);
    }

    @Test
    void nextSeesChangesMadeAfterHasNext() {
        NavigableMap<Long, String> map = mapOf(Long.class);
        map.putAll(Map.of(1L, "old", 2L, "removed", 3L, "kept", 4L, "last"));
        Iterator<String> values = map.values().iterator();

        assertThat(values.hasNext()).isTrue();
        map.put(1L, "new");
        assertThat(values.next()).isEqualTo("new");

        assertThat(values.hasNext()).isTrue();
        map.remove(2L);
        assertThat(values.next()).isEqualTo("kept");

        assertThat(values.hasNext()).isTrue();
        map.clear();
        assertThat(values.next()).as("promised by hasNext").isEqualTo("last");
        assertThat(values.hasNext()).isFalse();
    }
}
