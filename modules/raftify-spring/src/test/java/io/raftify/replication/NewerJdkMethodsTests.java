package io.raftify.replication;

import static io.raftify.replication.ReplicationTestSupport.checking;
import static io.raftify.replication.ReplicationTestSupport.context;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The startup check treats the methods of Java 18 to 25 like their older counterparts. */
@NullMarked
class NewerJdkMethodsTests {

    static class Account {
        long cents;
    }

    static class ConcurrentLookup {
        @ReplicatedState
        final Map<String, Account> accounts = new HashMap<>();

        @ReplicatedCommand("charge")
        public void charge(List<String> ids) {
            for (Account account : ids.stream()
                    .gather(Gatherers.mapConcurrent(4, accounts::get))
                    .toList()) {
                account.cents--;
            }
        }
    }

    static class SizedMap {
        @ReplicatedState
        final Map<Integer, String> waiting = HashMap.newHashMap(8);

        @ReplicatedCommand("next")
        public String next() {
            return waiting.remove(waiting.keySet().iterator().next());
        }
    }

    static class SizedSet {
        @ReplicatedState
        int winner;

        @ReplicatedCommand("first")
        public void first(List<Integer> ids) {
            Set<Integer> distinct = HashSet.newHashSet(8);
            distinct.addAll(ids);
            winner = distinct.iterator().next();
        }
    }

    static class Pairing {
        @ReplicatedState
        final Set<Integer> waiting = new HashSet<>();

        @ReplicatedCommand("pair")
        public Map<Integer, Integer> pair() {
            return waiting.stream()
                    .gather(Gatherers.windowFixed(2))
                    .collect(Collectors.toMap(List::getFirst, List::getLast));
        }
    }

    static class Round {
        final List<String> players = new ArrayList<>();
        final List<String> backwards = Collections.unmodifiableList(players.reversed());
    }

    static class StoredView {
        @ReplicatedState
        final List<Round> rounds = new ArrayList<>();

        @ReplicatedCommand("begin")
        public void begin() {
            rounds.add(new Round());
        }
    }

    static class ChangingQuery {
        @ReplicatedState
        final LinkedHashMap<String, Integer> scores = new LinkedHashMap<>();

        @ReplicatedCommand("join")
        public void join(String name) {
            scores.put(name, 0);
        }

        @ReplicatedQuery
        public int others(String me) {
            Set<String> names = scores.sequencedKeySet();
            names.remove(me);
            return names.size();
        }
    }

    static class Correct {
        @ReplicatedState
        final LinkedHashMap<String, Integer> scores = LinkedHashMap.newLinkedHashMap(8);

        @ReplicatedState
        final Map<String, Integer> lookup = HashMap.newHashMap(8);

        @ReplicatedState
        List<String> turns = new ArrayList<>();

        @ReplicatedState
        List<String> ranking = new ArrayList<>();

        @ReplicatedCommand("play")
        public List<List<String>> play(String name) {
            scores.putFirst(name, lookup.merge(name, 1, Integer::sum));
            turns = new ArrayList<>(turns.reversed());
            ranking = scores.keySet().stream()
                    .sorted(Comparator.comparingInt(String::length).reversed())
                    .toList();
            return lookup.keySet().stream()
                    .sorted()
                    .gather(Gatherers.windowFixed(2))
                    .toList();
        }

        @ReplicatedQuery
        public List<String> latest() {
            return List.copyOf(scores.sequencedKeySet().reversed());
        }
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(ConcurrentLookup.class, "[THREADS]"),
                Arguments.of(SizedMap.class, "[ORDER]"),
                Arguments.of(SizedSet.class, "[ORDER]"),
                Arguments.of(Pairing.class, "[ORDER]"),
                Arguments.of(StoredView.class, "[UNREPLICATED]"),
                Arguments.of(ChangingQuery.class, "[LOCAL_CHANGE]"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void mistakeFailsTheStart(Class<?> bean, String kind) {
        checking(DeterminismCheck.STRICT, context(bean))
                .run(context -> assertThat(context).getFailure().hasMessageContaining(kind));
    }

    @Test
    void correctNeighborsStart() {
        checking(DeterminismCheck.STRICT, context(Correct.class))
                .run(context -> assertThat(context).hasNotFailed());
    }
}
