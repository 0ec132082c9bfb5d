package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.undo.LibraryConverters.Gauge;
import io.raftify.replication.undo.LibraryConverters.Method;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** When a converted value counts as changed, and what its replacement does to the collections around it. */
@NullMarked
@ExtendWith(WithConverters.class)
class ConvertedValueRulesTests {

    record Document(String id, JsonNode body) {
        static Document of(String id) {
            return new Document(id, JsonNodeFactory.instance.objectNode().put("n", 5));
        }
    }

    static class Library {
        @ReplicatedState
        final Set<Document> ordered = new LinkedHashSet<>();

        @ReplicatedState
        final Map<String, JsonNode> locked = Collections.synchronizedMap(new LinkedHashMap<>());

        @ReplicatedState
        Method method = Method.named("GET");

        @ReplicatedState
        Gauge gauge = new Gauge();

        @ReplicatedState
        int hits;
    }

    private static Logged<Library> library() {
        return new Logged<>(new Library(), bean -> {
            for (String id : List.of("a", "b", "c", "d", "e")) {
                bean.ordered.add(Document.of(id));
                bean.locked.put(id, Document.of(id).body());
            }
        });
    }

    static class Tariff {
        @ReplicatedState
        Map<String, JsonNode> byName = Map.of();

        @ReplicatedState
        Map<BigDecimal, JsonNode> byAmount = Map.of();
    }

    @Test
    void aViewOfATreeKeepsItsLookupsWhenAValueIsReplaced() {
        Logged<Tariff> logged = new Logged<>(new Tariff());
        logged.commit(bean -> {
            TreeMap<String, JsonNode> names = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            names.put("Gold", Document.of("a").body());
            bean.byName = Collections.unmodifiableSequencedMap(names);
            bean.byAmount = Collections.unmodifiableMap(new TreeMap<>(
                    Map.of(new BigDecimal("500.00"), Document.of("b").body())));
        });

        List<String> problems = logged.rollBack(bean -> {
            ((ObjectNode) bean.byName.get("gold")).put("n", 6);
            ((ObjectNode) bean.byAmount.get(new BigDecimal("500"))).put("n", 6);
        });

        assertThat(problems).isEmpty();
        assertThat(logged.bean.byName.get("gold")).isEqualTo(Document.of("a").body());
        assertThat(logged.bean.byAmount.get(new BigDecimal("500")))
                .isEqualTo(Document.of("b").body());
    }

    @Test
    void aReplacedKeyKeepsItsPlaceInLaterRollbacks() {
        Logged<Library> logged = library();
        logged.commit(bean -> bean.ordered.remove(Document.of("b")));
        List<String> problems = logged.rollBack(bean -> {
            Document edited = bean.ordered.stream().skip(2).findFirst().orElseThrow();
            bean.ordered.remove(edited);
            ((ObjectNode) edited.body()).put("n", 6);
            bean.ordered.add(edited);
        });
        assertThat(problems).isEmpty();

        logged.assertRollsBack(bean -> bean.ordered.remove(Document.of("c")));

        assertThat(logged.bean.ordered).extracting(Document::id).containsExactly("a", "c", "d", "e");
    }

    @Test
    void aRemovedAndChangedValueReturnsToASynchronizedMap() {
        Logged<Library> logged = library();

        assertThat(logged.rollBack(bean -> ((ObjectNode) bean.locked.remove("c")).put("n", 6)))
                .isEmpty();

        assertThat(logged.bean.locked).containsExactlyEntriesOf(library().bean.locked);
    }

    @Test
    void aChangeThatTheStoredFormHidesIsUndone() {
        Logged<Library> logged = library();

        assertThat(logged.rollBack(bean -> ((ObjectNode) bean.locked.get("c")).put("n", 5L)))
                .isEmpty();

        assertThat(logged.bean.locked.get("c").get("n").isInt()).isTrue();
    }

    @Test
    void aValueWhoseStoredFormIsAClassIsNotReplacedWithoutAChange() {
        Logged<Library> logged = library();

        assertThat(logged.rollBack(bean -> bean.hits++)).isEmpty();

        assertThat(logged.bean.method).isSameAs(Method.named("GET"));
        assertThat(logged.bean.hits).isZero();
    }

    @Test
    void aRejectedValueIsAProblemOnlyIfTheCommandHasChangedIt() {
        Logged<Library> logged = library();
        assertThat(logged.rollBack(bean -> bean.gauge.count = -1)).isEmpty();
        assertThat(logged.bean.gauge.count).isZero();
        logged.commit(bean -> bean.gauge.count = -1);

        assertThat(logged.rollBack(bean -> bean.hits++)).isEmpty();
        assertThat(logged.rollBack(bean -> bean.gauge.count = -2)).containsExactly(Gauge.class.getName());
    }
}
