package com.example.behavior;

import static com.example.behavior.Observations.happensWithin;
import static com.example.behavior.Observations.inBackground;
import static com.example.behavior.Observations.outcomeOf;
import static com.example.behavior.Observations.waitFor;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.TokensInheritanceStrategy;
import io.raftify.coordination.Lease;
import io.raftify.coordination.RaftLockRegistry;
import io.raftify.coordination.RaftLocks;
import io.raftify.coordination.RaftProxyManager;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.replication.StateWatch;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Locks, buckets and waits. */
final class CoordinationPrograms {

    private static final String ENABLED = "raftify.coordination.enabled=true";
    private static final String DRAIN = "a third of a shutdown's drain time";
    private static final String LONG_DRAIN = "spring.lifecycle.timeout-per-shutdown-phase=3m";
    private static final Duration LONG = Duration.ofMinutes(10);

    private CoordinationPrograms() {}

    @RaftClusterTest(
            classes = Applications.Boot.class,
            properties = {ENABLED, "raftify.election.timeout=3s"})
    static class Election {

        @Test
        void triesALock(RaftCluster cluster, TestReporter reporter) throws InterruptedException {
            RaftClusterNode leader = cluster.leader();
            RaftLocks locks = cluster.follower().bean(RaftLocks.class);
            locks.acquire("first", LONG, LONG).orElseThrow().close();
            cluster.pause(leader);
            try {
                reporter.publishEntry(
                        locks.acquire("job", LONG, Duration.ZERO).isPresent() ? "gets the lock" : "is refused");
            } catch (RaftException noQuorum) {
                reporter.publishEntry("gives up");
            }
        }
    }

    @Program(notices = "outlasts an election", onPreview4 = "gives up", onPreview5 = "gets the lock")
    static String zeroWaitForALockDuringAnElection(Applications applications) {
        return Observations.reportOf(Election.class);
    }

    /** Stands for a web server that drains a request. */
    static class Drain implements SmartLifecycle {

        private volatile CompletableFuture<?> request = new CompletableFuture<>();
        private volatile boolean running;
        private volatile boolean drained;

        String close(ConfigurableApplicationContext member, CompletableFuture<?> waiting) {
            request = waiting;
            member.close();
            return drained ? "the wait ends" : "the wait continues";
        }

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            drained = happensWithin(Duration.ofSeconds(5), request::isDone);
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return DEFAULT_PHASE - 1024;
        }
    }

    @Program(notices = DRAIN, onPreview4 = "the wait ends", onPreview5 = "the wait continues")
    static String shutdownDuringAWatch(Applications applications) {
        ConfigurableApplicationContext member = applications.member(List.of(Counter.class, Drain.class), LONG_DRAIN);
        Counter counter = member.getBean(Counter.class);
        return member.getBean(Drain.class)
                .close(member, member.getBean(StateWatch.class).until(counter::local, count -> count > 0, LONG));
    }

    @Program(notices = DRAIN, onPreview4 = "the wait ends", onPreview5 = "the wait continues")
    static String shutdownDuringAWaitForALock(Applications applications) throws InterruptedException {
        ConfigurableApplicationContext member = applications.member(List.of(Drain.class), ENABLED, LONG_DRAIN);
        RaftLocks locks = member.getBean(RaftLocks.class);
        try (Lease unused = locks.acquire("job", LONG, LONG).orElseThrow()) {
            long before = appliedIndex(member);
            CompletableFuture<String> waiter = inBackground(() -> outcomeOf(() -> locks.acquire("job", LONG, LONG)));
            waitFor(() -> appliedIndex(member) > before);
            return member.getBean(Drain.class).close(member, waiter);
        }
    }

    @Program(
            notices = "keeps its place in the queue",
            onPreview4 = "[second, first]",
            onPreview5 = "[first, second]",
            notRestored = "The lock is documented as fair, and was not.")
    static String interruptedWaiterForALock(Applications applications) throws InterruptedException {
        ApplicationContext member = applications.member(
                List.of(),
                ENABLED,
                "raftify.coordination.lock-registry.enabled=true",
                "raftify.coordination.lock-registry.ttl=10m");
        Lock lock = member.getBean(RaftLockRegistry.class).obtain("job");
        List<String> order = new CopyOnWriteArrayList<>();
        lock.lock();
        try {
            Thread first = queue("first", lock, order, member);
            queue("second", lock, order, member);
            first.interrupt();
            waitFor(() -> !first.isInterrupted() && first.getState() != Thread.State.RUNNABLE);
        } finally {
            lock.unlock();
        }
        waitFor(() -> order.size() == 2);
        return order.toString();
    }

    private static Thread queue(String name, Lock lock, List<String> order, ApplicationContext member) {
        long before = appliedIndex(member);
        Thread waiter = new Thread(() -> {
            lock.lock();
            try {
                order.add(name);
            } finally {
                lock.unlock();
            }
        });
        waiter.start();
        waitFor(() -> appliedIndex(member) > before && waiter.getState() != Thread.State.RUNNABLE);
        return waiter;
    }

    private static long appliedIndex(ApplicationContext member) {
        return member.getBean(RaftNode.class).status().appliedIndex();
    }

    @RaftClusterTest(
            nodes = 1,
            classes = Applications.Boot.class,
            properties = {ENABLED, "raftify.coordination.bucket4j.enabled=true"})
    static class IdleBucket {

        @Test
        void raisesALimit(RaftCluster cluster, TestReporter reporter) {
            Bucket bucket = cluster.leader().bean(RaftProxyManager.class).getProxy("customer", () -> perHour(5));
            bucket.replaceConfiguration(perHour(10), TokensInheritanceStrategy.RESET);
            cluster.advance(Duration.ofDays(1));
            reporter.publishEntry(bucket.getAvailableTokens() + " tokens");
        }

        private static BucketConfiguration perHour(int tokens) {
            return BucketConfiguration.builder()
                    .addLimit(limit -> limit.capacity(tokens).refillGreedy(tokens, Duration.ofHours(1)))
                    .build();
        }
    }

    @Program(
            notices = "no longer loses a replaced configuration",
            onPreview4 = "5 tokens",
            onPreview5 = "10 tokens",
            notRestored = "A limit that the application had raised was lost.")
    static String unusedBucketWithAReplacedLimit(Applications applications) {
        return Observations.reportOf(IdleBucket.class);
    }
}
