package io.raftify.test;

import static io.raftify.test.RaftifyAssertions.assertThatBean;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.annotation.Deterministic;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.engine.MemberFiles;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.replication.StoredMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TimeZone;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** The test kit keeps stored maps in the member's tables, as production does. */
@NullMarked
@Tag("slow")
@RaftClusterTest(
        classes = StoredMapKitTests.App.class,
        timeout = "120s",
        properties = {"raftify.proposal.timeout=60s", "raftify.read.timeout=60s"})
class StoredMapKitTests {

    RaftCluster cluster;

    @EnableAutoConfiguration
    @Import(Tally.class)
    static class App {}

    static class Tally {

        @ReplicatedState
        private final StoredMap<String, Integer> counts = StoredMap.create();

        @ReplicatedCommand("tally.add")
        public int add(String name) {
            return counts.merge(name, 1, Integer::sum);
        }

        @ReplicatedQuery
        public int count(String name) {
            return counts.getOrDefault(name, 0);
        }
    }

    @Test
    void killedMemberContinuesFromItsTables() throws IOException {
        RaftClusterNode node = cluster.follower();
        node.bean(Tally.class).add("a");
        cluster.awaitAgreement();
        node.bean(RaftNode.class).snapshot().join();
        assertHasTable(node.bean(RaftNodeSettings.class).dataDir());
        node.bean(Tally.class).add("a");

        cluster.kill(node);
        cluster.restart(node);

        cluster.awaitAgreement();
        assertThat(node.bean(Tally.class).count("a")).isEqualTo(2);
    }

    @Test
    void recordingReplays(@TempDir Path recording) throws IOException {
        assertThatBean(Tally.class)
                .recordTo(recording, tally -> List.of("a", "b", "a").forEach(tally::add));
        assertHasTable(recording);

        assertThatBean(Tally.class)
                .replays(recording, tally -> assertThat(tally.count("a")).isEqualTo(2));
    }

    @Deterministic(value = "the replay must find this mistake", ignore = Deterministic.Kind.ENVIRONMENT)
    static class Ranking {

        @ReplicatedState
        private final StoredMap<Integer, String> names = StoredMap.create();

        private final NavigableMap<Integer, String> bestFirst = names.descendingMap();

        @ReplicatedCommand("ranking.add")
        public void add(int score, String name) {
            names.put(score, name);
        }

        @ReplicatedCommand("ranking.add-local")
        public void addLocal(int score) {
            names.put(score, TimeZone.getDefault().getID());
        }

        @ReplicatedQuery
        public String best() {
            return bestFirst.firstEntry().getValue();
        }
    }

    @Test
    void determinismCheckAcceptsAViewAndFindsADifferentEntry() {
        assertThatBean(Ranking.class).isDeterministicUnder(ranking -> {
            ranking.add(2, "b");
            ranking.add(1, "a");
            assertThat(ranking.best()).isEqualTo("b");
        });
        assertThatThrownBy(() -> assertThatBean(Ranking.class).isDeterministicUnder(ranking -> ranking.addLocal(7)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("'names'")
                .hasMessageContaining("{7=");
    }

    @Test
    void onlyTheStartOfAMapIsRead() {
        AtomicInteger printed = new AtomicInteger();
        Object value = new Object() {
            @Override
            public String toString() {
                printed.incrementAndGet();
                return "";
            }
        };
        StoredMap<Integer, Object> map = StoredMap.create();
        IntStream.range(0, 1_000).forEach(key -> map.put(key, value));

        assertThat(FieldSight.shortened(map)).startsWith("{0=, 1=, ").endsWith("…");
        assertThat(printed).hasValueLessThan(200);
    }

    private static void assertHasTable(Path dataDir) throws IOException {
        assertThat(new MemberFiles(dataDir).tables().names()).anyMatch(name -> name.startsWith("map."));
    }
}
