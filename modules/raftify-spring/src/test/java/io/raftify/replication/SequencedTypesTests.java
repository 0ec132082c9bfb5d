package io.raftify.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.replication.encoding.format.CborFormat;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;

/** The refusal of a sequenced interface names a supported type with the same methods. */
@NullMarked
class SequencedTypesTests {

    record Declared(SequencedCollection<String> all, SequencedSet<String> set, SequencedMap<String, Long> map) {}

    @SuppressWarnings("NonApiType")
    record Replaced(
            List<String> list,
            Deque<String> deque,
            LinkedHashSet<String> linkedSet,
            NavigableSet<String> sortedSet,
            LinkedHashMap<String, Long> linkedMap,
            NavigableMap<String, Long> sortedMap) {}

    private static List<String> problemsWith(Class<?> type) {
        return new CborFormat().problemsWith(ResolvableType.forClass(type), null);
    }

    @Test
    void theRefusalNamesTheReplacement() {
        assertThat(String.join("\n", problemsWith(Declared.class)))
                .contains("List or Deque", "LinkedHashSet or NavigableSet", "LinkedHashMap or NavigableMap");
    }

    @Test
    void theReplacementsAreSupported() {
        assertThat(problemsWith(Replaced.class)).isEmpty();
    }
}
