package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.engine.JRaftNodeProvider;
import io.raftify.member.peers.MemberClock;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.util.FileSystemUtils;

/**
 * What beans of the first format wrote, into the log and into a snapshot, is read for good. The files were written by {@link #main}
 * and are never written anew; a new format gets files of its own beside them.
 */
class FirstFormatTests {

    private static final Path FILES = Path.of("src/test/resources/format-1");
    private static final Instant DUE = Instant.parse("2027-01-01T00:00:00Z");

    @Test
    void anApplicationGoesOnWithADataDirectoryOfTheFirstFormat(@TempDir Path directory) throws Exception {
        FileSystemUtils.copyRecursively(FILES, directory);
        try (Members members = new Members(1, directory, BeforeTheRecording.class).start()) {
            Orders orders = members.bean("n1", Orders.class);

            assertThat(orders.all())
                    .containsExactly(new Order("pen", 2, DUE, List.of("blue")), new Order("ink", 1, null, List.of()));
            assertThat(orders.place("k1", new Order("pen", 2, DUE, List.of("blue"))))
                    .as("the same call, made again")
                    .isEqualTo(1);
            assertThat(orders.total("pen")).isEqualTo(2);
        }
    }

    /** Writes a data directory of today's format below a directory that does not exist yet. */
    public static void main(String[] arguments) throws Exception {
        Path files = Files.createDirectory(Path.of(arguments[0]));
        try (Members members = new Members(1, files, App.class).start()) {
            Orders orders = members.bean("n1", Orders.class);
            orders.place("k1", new Order("pen", 2, DUE, List.of("blue")));
            assertThatExceptionOfType(IllegalArgumentException.class)
                    .isThrownBy(() -> orders.place("k2", new Order("pen", 0, null, List.of())));
            members.bean("n1", RaftNode.class).snapshot().get();
            orders.place("k3", new Order("ink", 1, null, List.of()));
        }
        // They name the process, and are made anew.
        Files.delete(files.resolve("n1/member.lock"));
    }

    record Order(
            String sku,
            int amount,
            @org.jspecify.annotations.Nullable Instant due,
            List<String> notes) {}

    static class Orders {

        @ReplicatedState
        private final List<Order> orders = new ArrayList<>();

        @ReplicatedState
        private final Map<String, Integer> totals = new TreeMap<>();

        @ReplicatedCommand("orders.place")
        public int place(@IdempotencyKey String key, Order order) {
            if (order.amount() == 0) {
                throw new IllegalArgumentException("nothing ordered");
            }
            orders.add(order);
            totals.merge(order.sku(), order.amount(), Integer::sum);
            return orders.size();
        }

        @ReplicatedQuery
        public List<Order> all() {
            return List.copyOf(orders);
        }

        @ReplicatedQuery
        public int total(String sku) {
            return totals.getOrDefault(sku, 0);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {

        @Bean
        Orders orders() {
            return new Orders();
        }
    }

    /** Runs on a day before the recording. With the real date, its idempotency key would expire at the raise to level 4. */
    @Configuration(proxyBeanMethods = false)
    @Import(App.class)
    static class BeforeTheRecording implements MemberClock {

        private final long offset = Instant.parse("2026-12-01T00:00:00Z").toEpochMilli() - SYSTEM.wallMillis();

        @Bean
        RaftNode raftNode(RaftNodeSettings settings, StateMachine stateMachine) {
            RaftNode node = JRaftNodeProvider.parts().create(settings, stateMachine, this);
            node.limitFormatLevel(4);
            return node;
        }

        @Override
        public long wallMillis() {
            return SYSTEM.wallMillis() + offset;
        }

        @Override
        public long monotonicMicros() {
            return SYSTEM.monotonicMicros();
        }
    }
}
