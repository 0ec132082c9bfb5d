package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.ClusterChange;
import io.raftify.node.ClusterClock;
import io.raftify.node.RaftException;
import io.raftify.replication.PendingTimers;
import io.raftify.replication.ReplicatedBeans;
import io.raftify.seam.InternalNode;
import io.raftify.test.TaskWorkload.Shop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.springframework.util.FileSystemUtils;

/** Runs {@link TaskWorkload} under load, injects one fault per round, and checks what the {@link TaskReceiver} has got. */
@NullMarked
final class TaskRounds implements AutoCloseable {

    enum Fault {
        TRANSFER,
        STOP,
        KILL,
        PARTITION,
        PAUSE,
        LOST_DISK,
        KILL_ALL;

        boolean isGraceful() {
            return this == TRANSFER || this == STOP;
        }
    }

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final String HELD = "held";
    private static final int ITEMS = 5;

    private final RaftCluster cluster;
    private final TaskReceiver receiver;
    private final Random random = new Random(TaskReceiver.SEED);
    private final Random loadRandom = new Random(random.nextLong());
    private final ScheduledExecutorService background = Executors.newScheduledThreadPool(2);
    private final List<String> letters = new ArrayList<>();
    private final Future<?> load;
    private volatile boolean loaded;
    private volatile boolean ticking;

    TaskRounds(RaftCluster cluster, TaskReceiver receiver) {
        System.out.println("raftify.test.seed=" + TaskReceiver.SEED);
        this.cluster = cluster;
        this.receiver = receiver;
        this.load = background.scheduleWithFixedDelay(this::call, 0, 10, TimeUnit.MILLISECONDS);
        // Cluster time runs ten times as fast, for the retries and the recurring tasks.
        var unused = background.scheduleWithFixedDelay(this::tick, 0, 50, TimeUnit.MILLISECONDS);
    }

    /** Injects every fault once, in a random order, and then random ones up to {@code raftify.test.round-count}. */
    void runEveryFault() throws IOException {
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        Collections.shuffle(faults, random);
        for (int round = 0; round < Integer.getInteger("raftify.test.round-count", faults.size()); round++) {
            run(faults.get(round < faults.size() ? round : random.nextInt(faults.size())));
        }
    }

    void run(Fault fault) throws IOException {
        System.out.println("TaskRounds: " + fault);
        receiver.setGraceful(fault.isGraceful());
        ticking = true;
        writeLetter();
        int events = receiver.events().size();
        loaded = true;
        await().until(() -> receiver.events().size() > events);
        await().untilAsserted(this::checkDeadLetters);
        // The fault meets a run that has read a price, and whose key has changed since.
        TaskReceiver.Hold hold = receiver.holdNextRun(HELD);
        retry(() -> shop().raise(HELD, Duration.ZERO, null));
        await().until(hold.reached()::isDone);
        long price = retry(() -> shop().raise(HELD, Duration.ZERO, null));
        writeLetter();

        inject(fault, hold, price);
        cluster.restore();
        loaded = false;
        check();
    }

    private void inject(Fault fault, TaskReceiver.Hold hold, long price) throws IOException {
        RaftClusterNode leader = cluster.leader();
        if (fault.isGraceful()) {
            // Long enough for a successor to start the same key, if it did not wait.
            var unused = hold.released().completeOnTimeout(true, 1, TimeUnit.SECONDS);
        }
        switch (fault) {
            case TRANSFER -> transferTo(cluster.follower());
            case STOP -> cluster.stop(leader);
            case KILL -> cluster.kill(leader);
            case PARTITION -> cluster.cut(leader);
            case PAUSE -> cluster.pause(leader);
            case LOST_DISK -> replaceDisk(leader);
            case KILL_ALL -> {
                cluster.kill(cluster.nodes().toArray(RaftClusterNode[]::new));
                cluster.advance(TaskWorkload.PERIOD.multipliedBy(15));
                cluster.restore();
            }
        }
        cluster.advance(TaskWorkload.PERIOD.multipliedBy(1 + random.nextInt(4)));
        // A former leader that is still running delivers its stale price after the new one.
        await().until(() -> receiver.prices().getOrDefault(HELD, 0L) >= price);
        hold.released().complete(true);
    }

    /** The member installs a snapshot, and then runs the tasks from its tables. */
    private void replaceDisk(RaftClusterNode victim) throws IOException {
        Path data = Path.of(victim.context().getEnvironment().getRequiredProperty("raftify.data-dir"));
        cluster.kill(victim);
        FileSystemUtils.deleteRecursively(data);
        for (RaftClusterNode other : cluster.nodes()) {
            if (other.running()) {
                await().alias("a compacted log on " + other)
                        .until(() -> other.status().firstIndex() > 1);
            }
        }
        cluster.restore();
        transferTo(victim);
    }

    private void transferTo(RaftClusterNode successor) {
        retry(() -> node(cluster.leader())
                .changeIfNeeded(ClusterChange.lead(successor.id()), CALL_TIMEOUT)
                .join());
    }

    private void writeLetter() {
        String letter = "letter " + letters.size();
        letters.add(letter);
        retry(() -> {
            shop().write(letter, null);
            return true;
        });
    }

    private void tick() {
        if (ticking) {
            cluster.advance(Duration.ofMillis(450));
        }
    }

    private void call() {
        if (!loaded) {
            return;
        }
        RaftClusterNode node =
                cluster.nodes().get(loadRandom.nextInt(cluster.nodes().size()));
        Shop shop;
        try {
            shop = node.bean(Shop.class);
        } catch (IllegalStateException stopped) {
            return;
        }
        try {
            shop.raise("item " + loadRandom.nextInt(ITEMS), delay(), null);
            if (loadRandom.nextInt(6) == 0) {
                shop.emit(Stream.generate(this::delay).limit(4).toList(), null);
            }
        } catch (RaftException unavailable) {
            // The expected values come from the replicated state, so the outcome does not matter.
        }
    }

    private Duration delay() {
        return Duration.ofMillis(loadRandom.nextInt(4) == 0 ? loadRandom.nextInt(3_000) : 0);
    }

    private void check() {
        Instant end = cluster.leader().bean(ClusterClock.class).instant();
        await().untilAsserted(() -> {
            assertThat(receiver.running()).noneMatch(run -> run.key().equals(HELD));
            assertThat(receiver.prices()).isEqualTo(shop().prices());
            assertThat(receiver.events()).isEqualTo(shop().events());
            checkDeadLetters();
            TaskWorkload.CATCHING_UP.forEach(task -> checkSeries(task, end));
            TaskWorkload.SKIPPING.forEach(task -> checkSeries(task, end));
        });
        ticking = false;
        cluster.awaitTimers();
        await().until(() -> receiver.running().isEmpty());
        cluster.awaitAgreement();
        assertThat(FieldSight.of(cluster.leader().bean(ReplicatedBeans.class)))
                .as("the digests that were compared")
                .anyMatch(field -> field.beanClass().equals("TimerTable"));
        assertThat(receiver.violations()).isEmpty();
        assertThat(load).as("the load").isNotDone();
    }

    private void checkSeries(String task, Instant end) {
        List<Instant> runs = receiver.runs(task);
        assertThat(runs).as("the runs of %s", task).anyMatch(end::isBefore);
        long period = TaskWorkload.PERIOD.toMillis();
        long origin = task.contains("cron") ? 0 : runs.get(0).toEpochMilli();
        assertThat(runs).as("the runs of %s", task).allMatch(run -> (run.toEpochMilli() - origin) % period == 0);
        if (TaskWorkload.CATCHING_UP.contains(task)) {
            assertThat(runs)
                    .as("the runs of %s", task)
                    .containsAll(Stream.iterate(runs.get(0), end::isAfter, run -> run.plusMillis(period))
                            .toList());
        }
    }

    private void checkDeadLetters() {
        for (RaftClusterNode node : cluster.nodes()) {
            assertThat(node.bean(PendingTimers.class).deadLetters(TaskWorkload.LETTER, PendingTimers.MAX_LISTED))
                    .as("the dead letters on %s", node)
                    .allSatisfy(dead -> {
                        assertThat(dead.row().failures()).isEqualTo(2);
                        assertThat(dead.lastError())
                                .contains("rejected " + dead.row().key());
                    })
                    .extracting(dead -> dead.row().key())
                    .containsExactlyInAnyOrderElementsOf(letters);
        }
    }

    /** Checks that the dead letters of all rounds can still be delivered. */
    void retryDeadLetters() {
        receiver.acceptLetters(true);
        retry(() -> cluster.follower().bean(PendingTimers.class).retryDeadLetters(TaskWorkload.LETTER));
        await().untilAsserted(() -> assertThat(receiver.letters()).containsExactlyInAnyOrderElementsOf(letters));
        cluster.awaitTimers();
        letters.clear();
        receiver.acceptLetters(false);
        await().untilAsserted(this::checkDeadLetters);
        assertThat(receiver.violations()).isEmpty();
    }

    private Shop shop() {
        return cluster.leader().bean(Shop.class);
    }

    private static InternalNode node(RaftClusterNode member) {
        return member.bean(InternalNode.class);
    }

    private <T> T retry(Callable<T> call) {
        return await().until(call, result -> true);
    }

    private ConditionFactory await() {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(25))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .ignoreExceptionsMatching(
                        failure -> (failure instanceof CompletionException ? failure.getCause() : failure)
                                instanceof RaftException)
                .failFast(() -> assertThat(receiver.violations()).isEmpty());
    }

    @Override
    public void close() {
        background.shutdownNow();
    }
}
