package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftNode;
import io.raftify.replication.StoredMap;
import io.raftify.replication.UnsupportedCommandException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Real members whose stored queue is keyed by an enum, while versions with other constants are rolled out. */
@NullMarked
@Tag("slow")
@SuppressWarnings("SameNameButDifferent") // Each version has its own Level and Queue.
class KeyOrderRolloutTests {

    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final int JOBS = 6;

    @TempDir
    Path directory;

    @Test
    void theOrderChangesAtTheSwitch() {
        try (Members members = new Members(3, directory, Before.class).start()) {
            fill(members);
            List<String> delivered = new ArrayList<>();

            for (String id : List.of("n3", "n2", "n1")) {
                deploy(members, id, Reordered.class);
                delivered.add(members.bean("n3", Jobs.class).poll());
                delivered.add(members.bean("n1", Jobs.class).poll());
            }

            assertThat(delivered).containsExactly("job0", "job2", "job1", "job3", "job5", "job4");
        }
    }

    @Test
    void rolloutWithoutCallsNeedsNoRepair() {
        try (Members members = new Members(3, directory, Before.class).start()) {
            fill(members);

            deploy(members, "n3", Reordered.class);
            deploy(members, "n2", Reordered.class);
            deploy(members, "n1", Reordered.class);

            assertThat(members.ids().stream().map(id -> poll(members, id))).containsExactly("job1", "job3", "job5");
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {AppendedButWrong.class, InsertedButWrong.class})
    void buildWithOtherConstantsAndAnotherEffectStandsBy(Class<?> build) {
        try (Members members = new Members(3, directory, Before.class).start()) {
            fill(members);
            deploy(members, "n3", build);

            assertThat(poll(members, "n1")).isEqualTo("job0");

            await().atMost(DEADLINE)
                    .untilAsserted(() -> assertThat(members.bean("n3", RaftNode.class)
                                    .deployment()
                                    .standbys())
                            .containsExactly("n3"));
            assertThat(poll(members, "n3")).isEqualTo("job2");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replayInAnotherOrderParksOnlyIfTheOrderMattered(boolean polled) {
        try (Members members = new Members(1, directory, Before.class, "raftify.snapshot.shutdown-timeout=0").start()) {
            members.bean("n1", Jobs.class).offer("HIGH", 0);
            members.bean("n1", Jobs.class).offer("LOW", 1);
            if (polled) {
                assertThat(poll(members, "n1")).isEqualTo("job0");
            }
            awaitCopyOfTheState(members);
            members.stop("n1");

            members.runs("n1", Reordered.class).start("n1");

            if (polled) {
                await().atMost(DEADLINE)
                        .untilAsserted(() ->
                                assertThat(members.status("n1").parked()).contains("would change acknowledged data"));
            } else {
                assertThat(poll(members, "n1")).isEqualTo("job1");
            }
        }
    }

    /** An idle member writes it, with its log index after the frame's length and checksum. */
    private void awaitCopyOfTheState(Members members) {
        Path copy = directory.resolve("n1/replay/state.v1");
        await().atMost(DEADLINE)
                .ignoreExceptions()
                .until(() -> ByteBuffer.wrap(Files.readAllBytes(copy)).getLong(2 * Integer.BYTES)
                        == members.status("n1").appliedIndex());
    }

    private static void fill(Members members) {
        await().atMost(DEADLINE)
                .ignoreException(UnsupportedCommandException.class)
                .until(() -> members.bean("n1", Jobs.class).fill());
        members.ids().forEach(id -> catchUp(members, id));
    }

    private static String poll(Members members, String id) {
        return await().atMost(DEADLINE)
                .ignoreException(UnsupportedCommandException.class)
                .until(() -> members.bean(id, Jobs.class).poll(), Objects::nonNull);
    }

    private static void deploy(Members members, String id, Class<?> version) {
        members.stop(id);
        members.runs(id, version).start(id);
        catchUp(members, id);
    }

    private static void catchUp(Members members, String id) {
        await().atMost(DEADLINE)
                .ignoreExceptions()
                .until(() ->
                        members.bean(id, RaftNode.class).readIndex(DEADLINE).get() > 0);
    }

    record Key<L>(L level, long id) {}

    abstract static class Jobs<L> {

        @ReplicatedState
        final StoredMap<Key<L>, String> jobs = StoredMap.create();

        @ReplicatedState
        final Map<L, Integer> added = new TreeMap<>();

        abstract L level(String name);

        @ReplicatedCommand("queue.fill")
        public boolean fill() {
            for (int id = 0; id < JOBS; id++) {
                L level = level(id % 2 == 0 ? "HIGH" : "LOW");
                jobs.put(new Key<>(level, id), "job" + id);
                added.merge(level, 1, Integer::sum);
            }
            return true;
        }

        @ReplicatedCommand("queue.offer")
        public void offer(String level, long id) {
            jobs.put(new Key<>(level(level), id), "job" + id);
        }

        @ReplicatedCommand("queue.poll")
        public String poll() {
            return take(jobs);
        }

        String take(NavigableMap<?, String> waiting) {
            return waiting.pollFirstEntry().getValue();
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Before {

        enum Level {
            HIGH,
            LOW
        }

        static class Queue extends Jobs<Level> {
            @Override
            Level level(String name) {
                return Level.valueOf(name);
            }
        }

        @Bean
        Queue queue() {
            return new Queue();
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Reordered {

        enum Level {
            LOW,
            HIGH
        }

        static class Queue extends Jobs<Level> {
            @Override
            Level level(String name) {
                return Level.valueOf(name);
            }
        }

        @Bean
        Queue queue() {
            return new Queue();
        }
    }

    /** Takes from the wrong end, which leaves as many jobs. */
    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class AppendedButWrong {

        enum Level {
            HIGH,
            LOW,
            IDLE
        }

        static class Queue extends Jobs<Level> {
            @Override
            Level level(String name) {
                return Level.valueOf(name);
            }

            @Override
            String take(NavigableMap<?, String> waiting) {
                return waiting.pollLastEntry().getValue();
            }
        }

        @Bean
        Queue queue() {
            return new Queue();
        }
    }

    /** Leaves the job in the queue. */
    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class InsertedButWrong {

        enum Level {
            HIGH,
            MEDIUM,
            LOW
        }

        static class Queue extends Jobs<Level> {
            @Override
            Level level(String name) {
                return Level.valueOf(name);
            }

            @Override
            String take(NavigableMap<?, String> waiting) {
                return waiting.firstEntry().getValue();
            }
        }

        @Bean
        Queue queue() {
            return new Queue();
        }
    }
}
