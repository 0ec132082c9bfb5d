package io.raftify.benchmarks;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.benchmarks.process.Ports;
import io.raftify.node.RaftNode;
import io.raftify.replication.PendingTimers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.util.FileSystemUtils;

/**
 * Measures command throughput with 100,000 pending timers and with none: three members in this JVM, with the default log, snapshots and
 * transport. Arguments: the number of rounds (6), the seconds per measurement (10), and {@code atomic} for an atomic command.
 */
public final class PendingTimersBenchmark {

    private static final int MEMBERS = 3;
    private static final int CALLERS = 64;
    private static final int TIMERS = 100_000;

    static class Workload {
        @ReplicatedState
        private long count;

        @ReplicatedCommand("workload.increment")
        public long increment() {
            return ++count;
        }

        @ReplicatedCommand("workload.timers")
        public void setTimers(boolean pending, @Nullable CommandContext context) {
            Objects.requireNonNull(context);
            for (int key = 0; key < TIMERS; key++) {
                if (pending) {
                    context.schedule("workload.expire", "key-" + key, Duration.ofDays(1));
                } else {
                    context.cancel("workload.expire", "key-" + key);
                }
            }
        }

        @ReplicatedTimer("workload.expire")
        void expire(String key) {
            count--;
        }

        @ReplicatedQuery
        public long count() {
            return count;
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import(Workload.class)
    static class Application {}

    private final ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
    private final List<ConfigurableApplicationContext> members = new CopyOnWriteArrayList<>();

    private PendingTimersBenchmark() {}

    public static void main(String[] arguments) throws IOException {
        int rounds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 6;
        Duration each = Duration.ofSeconds(arguments.length > 1 ? Integer.parseInt(arguments[1]) : 10);
        Path directory = Files.createTempDirectory("raftify-timers");
        PendingTimersBenchmark benchmark = new PendingTimersBenchmark();
        try {
            benchmark.start(directory, List.of(arguments).contains("atomic"));
            benchmark.compare(rounds, each);
        } finally {
            benchmark.threads.shutdownNow();
            benchmark.members.forEach(ConfigurableApplicationContext::close);
            FileSystemUtils.deleteRecursively(directory);
        }
    }

    private void start(Path directory, boolean atomic) throws IOException {

        Map<String, Object> shared = new HashMap<>(Map.of(
                "spring.main.banner-mode",
                "off",
                "logging.level.root",
                "error",
                "logging.level.io.raftify",
                "error",
                "raftify.proposal.atomic",
                atomic,
                "raftify.proposal.timeout",
                "60s",
                "raftify.read.timeout",
                "60s"));
        for (int member = 0; member < MEMBERS; member++) {
            shared.put("raftify.cluster.peers.n" + member, Ports.nextAddress());
        }
        inParallel(
                MEMBERS,
                member -> members.add(new SpringApplicationBuilder(Application.class)
                        .web(WebApplicationType.NONE)
                        .registerShutdownHook(false)
                        .properties(shared)
                        .run("--raftify.node-id=n" + member, "--raftify.data-dir=" + directory.resolve("n" + member))));
    }

    private void compare(int rounds, Duration each) {
        System.out.printf(
                "warm-up: %.0f/s, %.0f/s%n", measure(true, each.multipliedBy(2)), measure(false, each.multipliedBy(2)));
        double totalWithout = 0;
        double totalWith = 0;
        for (int round = 1; round <= rounds; round++) {
            // Alternating the order cancels out drift.
            boolean timersFirst = round % 2 == 0;
            double first = measure(timersFirst, each);
            double second = measure(!timersFirst, each);
            double with = timersFirst ? first : second;
            double without = timersFirst ? second : first;
            report("round " + round, without, with);
            totalWithout += without;
            totalWith += with;
        }
        report("mean", totalWithout / rounds, totalWith / rounds);
    }

    private static void report(String label, double without, double with) {
        System.out.printf(
                "%s: %.0f commands/s without timers, %.0f with %d, ratio %.3f%n",
                label, without, with, TIMERS, with / without);
    }

    private double measure(boolean timers, Duration duration) {
        members.get(0).getBean(Workload.class).setTimers(timers, null);
        // The query waits until the member has applied that command.
        members.forEach(member -> member.getBean(Workload.class).count());
        System.gc();
        ConfigurableApplicationContext leader = members.stream()
                .filter(member -> member.getBean(RaftNode.class).status().leading())
                .findFirst()
                .orElseThrow();
        if (leader.getBean(PendingTimers.class).size() != (timers ? TIMERS : 0)) {
            throw new IllegalStateException("The number of pending timers is wrong.");
        }
        Workload workload = leader.getBean(Workload.class);
        long before = workload.count();
        long start = System.nanoTime();
        inParallel(CALLERS, caller -> {
            while (System.nanoTime() - start < duration.toNanos()) {
                workload.increment();
            }
        });
        return (workload.count() - before) * 1e9 / (System.nanoTime() - start);
    }

    private void inParallel(int count, IntConsumer task) {
        CompletableFuture.allOf(IntStream.range(0, count)
                        .mapToObj(number -> CompletableFuture.runAsync(() -> task.accept(number), threads))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }
}
