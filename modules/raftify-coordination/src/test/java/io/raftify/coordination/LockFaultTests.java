package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.RaftException;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects faults into a lock's holder while callers on all members contend. Set {@code raftify.test.round-count} for more.
 *
 * <p>Each round kills, pauses or partitions one of three members in one JVM, or sets its clock an hour off. Each holder of a lock must get
 * a higher fencing token than the last, and a resource that checks tokens must reject a former holder.
 */
@Tag("slow")
@RaftClusterTest(
        classes = TestApplication.class,
        properties = {"raftify.election.timeout=500ms", "raftify.snapshot.entries=200"},
        timeout = "60s")
class LockFaultTests {

    private static final Duration TTL = Duration.ofSeconds(1);

    private enum Fault {
        KILL,
        PAUSE,
        PARTITION,
        CLOCK_AHEAD,
        CLOCK_BEHIND
    }

    /** A counter that is read and written in two steps, so that a stale holder would lose an update. */
    private static final class FencedCounter {

        private final List<String> violations = new CopyOnWriteArrayList<>();
        private final Set<Long> tokens = new HashSet<>();
        private @Nullable Lease holder;
        private long fence;
        private long value;
        private long accepted;

        synchronized long read(Lease lease) {
            if (!tokens.add(lease.token())) {
                violations.add(lease + " repeats a token");
            }
            if (lease.valid() && lease.token() <= fence) {
                violations.add(lease + " is valid after token " + fence);
            }
            if (lease.token() > fence) {
                if (holder != null && holder.valid()) {
                    violations.add(lease + " was granted while " + holder + " was valid");
                }
                holder = lease;
                fence = lease.token();
            }
            return value;
        }

        synchronized boolean write(Lease lease, long newValue) {
            if (lease.token() < fence) {
                return false;
            }
            value = newValue;
            if (value != ++accepted) {
                violations.add(lease + " lost an update");
            }
            return true;
        }

        synchronized long accepted() {
            return accepted;
        }
    }

    private final FencedCounter counter = new FencedCounter();
    private final Map<String, RaftLocks> locks = new ConcurrentHashMap<>();
    private final Semaphore turns = new Semaphore(0);

    @Test
    void tokensGrowAndStaleHoldersAreFenced(RaftCluster cluster) throws Exception {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("raftify.test.seed=" + seed);
        Random random = new Random(seed);
        TestApplication.awaitAdmission(cluster);
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> callers = new ArrayList<>();
        try {
            for (RaftClusterNode node : cluster.nodes()) {
                locks.put(node.id(), node.bean(RaftLocks.class));
                callers.add(threads.submit(() -> contend(node.id())));
                callers.add(threads.submit(() -> contend(node.id())));
            }
            List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
            for (int round = 0; round < Integer.getInteger("raftify.test.round-count", faults.size()); round++) {
                if (round % faults.size() == 0) {
                    Collections.shuffle(faults, random);
                }
                Fault fault = faults.get(round % faults.size());
                RaftClusterNode victim = random.nextBoolean() ? cluster.leader() : cluster.follower();
                inject(cluster, fault, victim);
                System.out.println("Round " + (round + 1) + ": " + fault + " on " + victim + ", " + counter.accepted()
                        + " writes");
                assertThat(counter.violations).isEmpty();
                assertThat(callers).noneMatch(Future::isDone);
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        await().atMost(MINUTE)
                .ignoreExceptionsInstanceOf(RaftException.class)
                .until(() -> cluster.leader().bean(LockTable.class).holders().isEmpty());
        cluster.awaitAgreement();
    }

    private void inject(RaftCluster cluster, Fault fault, RaftClusterNode victim) {
        try (Lease lease = await().atMost(MINUTE)
                .until(() -> acquire(victim.id()), Optional::isPresent)
                .orElseThrow()) {
            long read = counter.read(lease);
            turns.release(6);
            switch (fault) {
                case KILL -> cluster.kill(victim);
                case PAUSE -> cluster.pause(victim);
                case PARTITION -> cluster.cut(victim);
                case CLOCK_AHEAD -> cluster.skew(victim, Duration.ofHours(1));
                case CLOCK_BEHIND -> cluster.skew(victim, Duration.ofHours(-1));
            }
            if (fault == Fault.CLOCK_AHEAD || fault == Fault.CLOCK_BEHIND) {
                await().during(TTL.plusMillis(200)).atMost(MINUTE).until(counter.violations::isEmpty);
                counter.write(lease, read + 1);
                lease.close();
            }
            awaitWrites();
            assertThat(counter.write(lease, read + 1))
                    .as("write of a stale holder")
                    .isFalse();

            cluster.heal();
            cluster.resume(victim);
            cluster.skew(victim, Duration.ZERO);
            if (fault == Fault.KILL) {
                cluster.restart(victim);
                locks.put(victim.id(), victim.bean(RaftLocks.class));
            }
            awaitWrites();
            assertThat(lease.valid()).isFalse();
        }
    }

    private void awaitWrites() {
        long target = counter.accepted() + 10;
        await().pollInterval(Duration.ofMillis(20)).atMost(MINUTE).until(() -> {
            turns.drainPermits();
            turns.release(12);
            return counter.accepted() >= target;
        });
    }

    private boolean contend(String member) throws InterruptedException {
        while (true) {
            turns.acquire();
            Optional<Lease> acquired = acquire(member);
            if (acquired.isPresent()) {
                try (Lease lease = acquired.get()) {
                    counter.write(lease, counter.read(lease) + 1);
                }
            }
        }
    }

    private Optional<Lease> acquire(String member) throws InterruptedException {
        try {
            return Objects.requireNonNull(locks.get(member)).acquire("resource", TTL, Duration.ofSeconds(10));
        } catch (RaftException unavailable) {
            return Optional.empty();
        }
    }
}
