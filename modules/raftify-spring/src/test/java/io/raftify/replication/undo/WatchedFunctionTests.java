package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedState;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The function of a write makes another write, which changes nothing. That must not hide the first one from an outer command. */
@NullMarked
class WatchedFunctionTests {

    static final class Totals {
        @ReplicatedState
        final Map<String, Long> totals = new TreeMap<>(Map.of("a", 1L));

        @ReplicatedState
        final Set<String> seen = new TreeSet<>(Set.of("a"));

        long seenAgain(long total) {
            seen.add("a");
            return total;
        }
    }

    static Stream<Named<Consumer<Totals>>> writes() {
        return Stream.of(
                Named.of("merge", bean -> bean.totals.merge("a", 5L, (old, more) -> bean.seenAgain(old + more))),
                Named.of("compute", bean -> bean.totals.compute("a", (key, old) -> bean.seenAgain(6))),
                Named.of(
                        "computeIfPresent", bean -> bean.totals.computeIfPresent("a", (key, old) -> bean.seenAgain(6))),
                Named.of("computeIfAbsent", bean -> bean.totals.computeIfAbsent("b", key -> bean.seenAgain(6))),
                Named.of("replaceAll", bean -> bean.totals.replaceAll((key, old) -> bean.seenAgain(6))),
                Named.of("removeIf", bean -> bean.totals.values().removeIf(old -> bean.seenAgain(old) > 0)));
    }

    @ParameterizedTest
    @MethodSource("writes")
    void writeIsNoticed(Consumer<Totals> write) {
        Logged<Totals> logged = new Logged<>(new Totals());

        logged.commit(bean -> assertThat(logged.changes(write)).isTrue());
    }
}
