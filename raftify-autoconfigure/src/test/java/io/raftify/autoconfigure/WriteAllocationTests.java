package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.replication.StoredMap;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

/** Keeps the bytes that a write allocates from growing unnoticed. {@code benchmarks/run-writes} shows them for each process. */
@NullMarked
@Tag("extended")
class WriteAllocationTests {

    /** The sum over three members, with the JVM options of the tests. Lower it when a change saves bytes. */
    private static final long BYTES_PER_WRITE = 21_800;

    /** The same over three members and a client. */
    private static final long BYTES_PER_WRITE_OF_CLIENT = 31_600;

    /** The sum over three members for an order of five lines, which a command puts into a stored map and returns. */
    private static final long BYTES_PER_ORDER = 60_000;

    private static final String[] SERVICE = {
        "raftify.service.enabled=true", "spring.grpc.server.address=127.0.0.1", "spring.grpc.server.port=0"
    };

    private static final int MAX_ROUNDS = 20;
    private static final int WRITES_PER_ROUND = 1_000;

    @Test
    void writeAllocatesAtMostATenthMoreThanRecorded(@TempDir Path directory) {
        try (Members members = new Members(3, directory, Application.class, SERVICE).start()) {
            Counters ofLeader = members.bean(members.leader(), Counters.class);
            assertBytesPerWrite(() -> bytesPerCount(members, ofLeader), BYTES_PER_WRITE);
            try (ConfigurableApplicationContext client = startClient(members)) {
                Counters ofClient = client.getBean(Counters.class);
                assertBytesPerWrite(() -> bytesPerCount(members, ofClient), BYTES_PER_WRITE_OF_CLIENT);
            }
        }
    }

    @Test
    void orderAllocatesAtMostATenthMoreThanRecorded(@TempDir Path directory) {
        try (Members members = new Members(3, directory, ShopApplication.class).start()) {
            Orders ofLeader = members.bean(members.leader(), Orders.class);
            assertBytesPerWrite(() -> bytesPerOrder(members, ofLeader), BYTES_PER_ORDER);
        }
    }

    private static ConfigurableApplicationContext startClient(Members members) {
        int port = members.bean(members.leader(), GrpcServerLifecycle.class).getPort();
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .run(
                        "--spring.grpc.server.enabled=false",
                        "--raftify.client.members=127.0.0.1:" + port,
                        "--raftify.client.timeout=60s");
    }

    private static void assertBytesPerWrite(LongSupplier round, long recorded) {
        List<Long> rounds = new ArrayList<>();
        do {
            rounds.add(round.getAsLong());
        } while (rounds.size() < MAX_ROUNDS && Collections.min(rounds) > recorded);

        System.out.println("Bytes per write: " + rounds);
        // Class loading, snapshots and heartbeats only add bytes, so the lowest round is the most accurate.
        assertThat(Collections.min(rounds))
                .as("the lowest of %s", rounds)
                .isPositive()
                .isLessThan(recorded * 11 / 10);
    }

    private static long bytesPerCount(Members members, Counters caller) {
        long expected = caller.count("visits") + WRITES_PER_ROUND;
        return bytesPerWrite(
                number -> caller.add("visits"),
                () -> assertThat(members.ids())
                        .allMatch(id -> members.bean(id, Counters.class).count("visits") == expected));
    }

    private static long bytesPerOrder(Members members, Orders caller) {
        int expected = caller.size() + WRITES_PER_ROUND;
        List<Order> orders =
                Stream.generate(Order::random).limit(WRITES_PER_ROUND).toList();
        return bytesPerWrite(
                number -> caller.save(orders.get(number)),
                () -> assertThat(members.ids())
                        .allMatch(id -> members.bean(id, Orders.class).size() == expected));
    }

    /** The check waits until every member has applied the writes. */
    private static long bytesPerWrite(IntFunction<CompletableFuture<?>> write, Runnable check) {
        List<CompletableFuture<?>> writes = new ArrayList<>(WRITES_PER_ROUND);
        Map<Long, Long> before = bytesByThread();
        for (int i = 0; i < WRITES_PER_ROUND; i++) {
            writes.add(write.apply(i));
        }
        writes.forEach(CompletableFuture::join);
        check.run();
        long bytes = bytesByThread().entrySet().stream()
                .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
                .sum();
        return bytes / WRITES_PER_ROUND;
    }

    private static Map<Long, Long> bytesByThread() {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        Map<Long, Long> bytes = new HashMap<>();
        for (long thread : threads.getAllThreadIds()) {
            bytes.put(thread, threads.getThreadAllocatedBytes(thread));
        }
        // A thread that has just ended has the value -1.
        bytes.values().removeIf(allocated -> allocated < 0);
        return bytes;
    }

    @EnableAutoConfiguration
    @Import(Counters.class)
    static class Application {}

    static class Counters {

        @ReplicatedState
        private final Map<String, Long> counters = new HashMap<>();

        /** A smaller state gets a digest after each command while the rate is low, so the bytes would depend on the machine. */
        Counters() {
            for (int i = 0; i < 3_000; i++) {
                counters.put("unused-" + i, 0L);
            }
        }

        @ReplicatedCommand("counters.add")
        public CompletableFuture<Long> add(String name) {
            return CompletableFuture.completedFuture(counters.merge(name, 1L, Long::sum));
        }

        @ReplicatedQuery
        public long count(String name) {
            return counters.getOrDefault(name, 0L);
        }
    }

    @EnableAutoConfiguration
    @Import(Orders.class)
    static class ShopApplication {}

    record Line(int item, String title, int quantity, BigDecimal price) {}

    record Order(UUID id, Instant created, String address, List<Line> lines) {

        Order {
            lines = List.copyOf(lines);
        }

        static Order random() {
            List<Line> lines = IntStream.range(0, 5)
                    .mapToObj(item -> new Line(item, "Catalog item " + item, 2, BigDecimal.valueOf(199 + item, 2)))
                    .toList();
            return new Order(UUID.randomUUID(), Instant.now(), "12 Market Street, Springfield", lines);
        }
    }

    static class Orders {

        @ReplicatedState
        private final StoredMap<UUID, Order> orders = StoredMap.create();

        @ReplicatedCommand("orders.save")
        public CompletableFuture<Order> save(Order order) {
            orders.put(order.id(), order);
            return CompletableFuture.completedFuture(order);
        }

        @ReplicatedQuery
        public int size() {
            return orders.size();
        }
    }
}
