package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.checking;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A field of the state gets a view of a collection that only the command has. */
@NullMarked
class LocalViewTests {

    static class KeysOfArgument {
        @ReplicatedState
        Set<String> pending = new TreeSet<>();

        @ReplicatedCommand("open")
        public void open(Map<String, Long> shares) {
            pending = shares.keySet();
        }
    }

    static class Range {
        @ReplicatedState
        SortedSet<Integer> free = new TreeSet<>();

        @ReplicatedCommand("open")
        public void open(List<Integer> seats) {
            TreeSet<Integer> all = new TreeSet<>(seats);
            free = all.tailSet(4, true);
        }
    }

    static class Correct {
        @ReplicatedState
        Set<String> pending = new TreeSet<>();

        @ReplicatedState
        List<Integer> top = new ArrayList<>();

        @ReplicatedCommand("open")
        public void open(Map<String, Long> shares, List<Integer> scores) {
            pending = new TreeSet<>(shares.keySet());
            top = scores.stream().sorted().toList().reversed().subList(0, 3);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {KeysOfArgument.class, Range.class})
    void viewOfAModifiableCollectionFailsTheStart(Class<?> bean) {
        checking(DeterminismCheck.STRICT, context(bean))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("view of another collection"));
    }

    @Test
    void copyAndViewOfAnUnmodifiableListStart() {
        checking(DeterminismCheck.STRICT, context(Correct.class))
                .run(context -> assertThat(context).hasNotFailed());
    }
}
