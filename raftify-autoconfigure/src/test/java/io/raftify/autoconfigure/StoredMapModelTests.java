package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.node.Role;
import io.raftify.replication.StoredIndex;
import io.raftify.replication.StoredMap;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.util.FileSystemUtils;

/**
 * Compares a stored map, its index and snapshots of both with a {@code TreeMap}, on three members that crash, lose their disks and
 * compact. {@code -Draftify.test.round-count} makes the series longer.
 */
@NullMarked
class StoredMapModelTests {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int KEYS = 6_000;

    record Order(String buyer, String note) {}

    record ByBuyer(String buyer) {}

    record Content(List<String> entries, List<String> byBuyer, int size) {

        static Content of(NavigableMap<Integer, Order> orders, Stream<Map.Entry<Integer, Order>> byBuyer) {
            return new Content(describe(orders.entrySet().stream()), describe(byBuyer), orders.size());
        }

        static Content of(NavigableMap<Integer, Order> model) {
            return of(
                    model,
                    model.entrySet().stream()
                            .sorted(Comparator.comparing(
                                    entry -> entry.getValue().buyer())));
        }

        private static List<String> describe(Stream<Map.Entry<Integer, Order>> entries) {
            return entries.map(entry -> entry.getKey() + "=" + entry.getValue().hashCode())
                    .toList();
        }
    }

    static class Shop {

        @ReplicatedState
        private final StoredMap<Integer, Order> orders = StoredMap.create();

        private final StoredIndex<ByBuyer, Integer, Order> byBuyer = orders.index(ByBuyer.class);

        @ReplicatedCommand(value = "change", atomic = true)
        public long change(@IdempotencyKey long seed, boolean fail) {
            long seen = changeAtRandom(orders, seed);
            if (fail) {
                throw new IllegalArgumentException();
            }
            return seen;
        }

        @ReplicatedQuery(snapshot = true)
        public Content content(Runnable first) {
            first.run();
            return Content.of(orders, byBuyer.ascending());
        }

        @ReplicatedQuery
        public List<Integer> of(String buyer) {
            return byBuyer.get(new ByBuyer(buyer)).map(Map.Entry::getKey).toList();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Shop.class)
    static class App {}

    /** A snapshot query that has started, and reads once it is resumed. */
    private record Report(
            String member, Content expected, CompletableFuture<Boolean> resume, CompletableFuture<Content> result) {}

    private final NavigableMap<Integer, Order> model = new TreeMap<>();
    private final List<Report> reports = new ArrayList<>();

    @TempDir
    Path directory;

    /** Returns a hash of what it read. */
    private static long changeAtRandom(NavigableMap<Integer, Order> orders, long seed) {
        Random random = new Random(seed);
        int kind = random.nextInt(40);
        long seen = 0;
        if (kind == 0) {
            orders.clear();
        } else if (kind < 10) {
            int from = random.nextInt(KEYS);
            NavigableMap<Integer, Order> range = orders.subMap(from, true, from + random.nextInt(KEYS / 2), false);
            NavigableMap<Integer, Order> queue = random.nextBoolean() ? range : range.descendingMap();
            while (!queue.isEmpty()) {
                seen = 31 * seen + queue.pollFirstEntry().hashCode();
            }
        }
        for (int left = random.nextInt(500); left > 0; left--) {
            int key = random.nextInt(KEYS);
            Order before = random.nextInt(5) == 0
                    ? orders.remove(key)
                    : orders.put(key, new Order(buyer(random), seed + "x".repeat(random.nextInt(400))));
            seen = 31 * seen + Objects.hashCode(before);
        }
        return seen;
    }

    /** Some names are too long for a row's key. */
    private static String buyer(Random random) {
        int number = random.nextInt(40);
        return "b".repeat(number % 10 == 0 ? 700 : 1) + number;
    }

    @Tag("slow")
    @Test
    void membersMatchTheModel() throws IOException {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("StoredMapModelTests: -Draftify.test.seed=" + seed);
        Random random = new Random(seed);
        try (Members members = new Members(3, directory, App.class, "raftify.snapshot.bytes=256KB")) {
            members.start();
            for (int round = 0; round < Integer.getInteger("raftify.test.round-count", 12); round++) {
                String victim = anyOf(members, random);
                startReport(members, anyOf(members, random));
                change(members, random);
                CompletableFuture<?> compaction = random.nextBoolean() || round % 3 == 2
                        ? members.bean(anyOf(members, random), RaftNode.class).compact(PATIENCE)
                        : CompletableFuture.completedFuture(null);
                change(members, random);
                if (round % 3 == 2) {
                    // A compaction waits for the reports, which read the old file.
                    List.copyOf(reports).forEach(this::finish);
                    assertThat(compaction).succeedsWithin(PATIENCE);
                } else {
                    crash(members, victim, round % 3 == 1, random);
                }
                for (String id : members.ids()) {
                    compare(members.bean(id, Shop.class), random);
                }
            }
            List.copyOf(reports).forEach(this::finish);
        } finally {
            reports.forEach(report -> report.resume().complete(true));
        }
    }

    private static String anyOf(Members members, Random random) {
        return members.ids().get(random.nextInt(members.ids().size()));
    }

    private void change(Members members, Random random) {
        for (int left = 6; left > 0; left--) {
            Shop shop = members.bean(anyOf(members, random), Shop.class);
            long seed = random.nextLong();
            boolean fail = random.nextInt(5) == 0;
            Object outcome = untilAnswered(() -> {
                try {
                    return shop.change(seed, fail);
                } catch (IllegalArgumentException rolledBack) {
                    return "rolled back";
                }
            });
            assertThat(outcome).isEqualTo(fail ? "rolled back" : changeAtRandom(model, seed));
        }
    }

    private static <T> T untilAnswered(Callable<T> call) {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(RaftException.class)
                .until(call, Objects::nonNull);
    }

    private void crash(Members members, String victim, boolean loseDisk, Random random) throws IOException {
        reports.stream()
                .filter(report -> report.member().equals(victim))
                .toList()
                .forEach(this::finish);
        // Closed first, so that it takes no snapshot at shutdown and abandons its merge or compaction.
        members.bean(victim, RaftNode.class).close();
        members.stop(victim);
        change(members, random);
        if (loseDisk) {
            FileSystemUtils.deleteRecursively(directory.resolve(victim));
        }
        members.start(victim);
        await().atMost(PATIENCE).until(() -> members.status(victim).role() != Role.LEARNER);
    }

    private void startReport(Members members, String id) {
        Shop shop = members.bean(id, Shop.class);
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        CompletableFuture<Boolean> resume = new CompletableFuture<>();
        CompletableFuture<Content> result = CompletableFuture.supplyAsync(
                () -> {
                    untilAnswered(() -> shop.of(""));
                    return shop.content(() -> {
                        started.complete(true);
                        resume.join();
                    });
                },
                task -> new Thread(task).start());
        reports.add(new Report(id, Content.of(model), resume, result));
        assertThat(CompletableFuture.anyOf(started, result)).succeedsWithin(PATIENCE);
    }

    private void finish(Report report) {
        reports.remove(report);
        report.resume().complete(true);
        try {
            assertThat(report.result().join()).isEqualTo(report.expected());
        } catch (CompletionException failed) {
            assertThat(failed).hasMessageContaining("installed a snapshot");
        }
    }

    private void compare(Shop shop, Random random) {
        assertThat(untilAnswered(() -> shop.content(() -> {}))).isEqualTo(Content.of(model));
        String buyer = buyer(random);
        assertThat(untilAnswered(() -> shop.of(buyer)))
                .isEqualTo(model.keySet().stream()
                        .filter(key -> model.get(key).buyer().equals(buyer))
                        .toList());
    }
}
