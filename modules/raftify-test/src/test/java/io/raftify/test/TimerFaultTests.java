package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.annotation.ReplicatedTimer;
import io.raftify.replication.EventDelivery;
import io.raftify.replication.Resync;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

/**
 * Timers, effects and events on three members. Set {@code raftify.test.round-count} for a longer random series.
 *
 * <p>Each round kills, pauses or partitions one member, or sets its clock an hour off. Every timer must fire once, and every effect must
 * run at least once.
 */
@NullMarked
@RaftClusterTest(
        timeout = "120s",
        properties = {"raftify.proposal.timeout=120s", "raftify.read.timeout=120s", "raftify.snapshot.entries=100"})
@Import({TimerFaultTests.Alarms.class, TimerFaultTests.Outside.class})
@Tag("extended")
class TimerFaultTests {

    private static final Duration TEN_MINUTES = Duration.ofMinutes(10);
    private static final int BATCH = 20;

    /** The ids of the attempts, by key. */
    private static final Map<String, Set<String>> attempted = new ConcurrentHashMap<>();

    private static final Set<String> performed = ConcurrentHashMap.newKeySet();
    private static final List<String> eventErrors = new CopyOnWriteArrayList<>();

    private enum Fault {
        KILL,
        PAUSE,
        PARTITION,
        CLOCK_AHEAD,
        CLOCK_BEHIND,
        KILL_ALL
    }

    record Rang(long number) {}

    static class Alarms {
        @ReplicatedState
        private final Map<String, Instant> due = new TreeMap<>();

        @ReplicatedState
        private final List<String> errors = new ArrayList<>();

        @ReplicatedState
        private long fired;

        @ReplicatedCommand("alarms.set")
        public void set(Map<String, Duration> delays, CommandContext context) {
            delays.forEach((key, delay) -> {
                context.schedule("alarms.ring", key, delay);
                due.put(key, context.time().plus(delay));
            });
        }

        @ReplicatedTimer("alarms.ring")
        void ring(String key, CommandContext context) {
            Instant deadline = due.remove(key);
            if (deadline == null || context.time().isBefore(deadline)) {
                errors.add(key + (deadline == null ? " fired twice" : " fired early"));
            }
            context.publish(new Rang(++fired));
            context.schedule("alarms.report", key, Duration.ZERO);
        }

        @ReplicatedQuery
        public Set<String> pending() {
            return Set.copyOf(due.keySet());
        }

        @ReplicatedQuery
        public List<String> errors() {
            return List.copyOf(errors);
        }
    }

    static class Outside {
        final AtomicInteger events = new AtomicInteger();
        private long last;
        private boolean gapSignalled;

        @LeaderEffect("alarms.report")
        void report(String key, Attempt attempt) {
            boolean first = attempted
                    .computeIfAbsent(key, each -> ConcurrentHashMap.newKeySet())
                    .add(attempt.id());
            if (first && key.endsWith("/7")) {
                throw new IllegalStateException("injected");
            }
            performed.add(key);
        }

        @EventListener
        void rang(Rang event) {
            if (event.number() <= last || (event.number() != last + 1 && !gapSignalled)) {
                eventErrors.add(event + " followed " + last);
            }
            last = event.number();
            gapSignalled = false;
            events.incrementAndGet();
        }

        @EventListener(Resync.class)
        void resync() {
            gapSignalled = true;
        }
    }

    @Test
    void tenMinuteTimerFiresOnTheNextLeaderAndReplayRepeatsNothing(RaftCluster cluster) {
        RaftClusterNode first = cluster.leader();
        first.bean(Alarms.class).set(Map.of("now", Duration.ZERO, "later", TEN_MINUTES), null);
        cluster.awaitTimers();
        assertThat(performed).contains("now").doesNotContain("later");

        cluster.kill(first);
        cluster.advance(TEN_MINUTES.plusSeconds(2));
        cluster.awaitTimers();
        assertThat(performed).contains("later");

        performed.clear();
        cluster.restart(first);
        first.awaitReady();
        first.bean(Alarms.class).set(Map.of("after", Duration.ZERO), null);
        cluster.awaitTimers();
        cluster.awaitAgreement();
        await().until(() -> first.bean(EventDelivery.class).queued() == 0);
        await().untilAsserted(() -> assertThat(first.bean(Outside.class).events).hasValue(1));
        assertThat(performed).containsExactly("after");
        assertThat(first.bean(Alarms.class).errors()).isEmpty();
    }

    @Test
    @Tag("slow")
    void everyTimerFiresOnceAndEveryEffectRunsUnderFaults(RaftCluster cluster) {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("raftify.test.seed=" + seed);
        Random random = new Random(seed);
        Fault[] faults = Fault.values();
        for (int round = 0; round < Integer.getInteger("raftify.test.round-count", 2 * faults.length); round++) {
            Fault fault = faults[round < faults.length ? round : random.nextInt(faults.length)];
            System.out.println("TimerFaultTests: round " + round + ", " + fault);
            round(cluster, "round " + round, fault, random);
        }
    }

    private static void round(RaftCluster cluster, String name, Fault fault, Random random) {
        Map<String, Duration> soon = new TreeMap<>();
        IntStream.range(0, BATCH).forEach(each -> soon.put(name + "/" + each, Duration.ofMillis(random.nextInt(200))));
        RaftClusterNode victim = random.nextInt(4) == 0 ? cluster.follower() : cluster.leader();
        int progress = performed.size() + random.nextInt(BATCH / 2);
        alarms(cluster).set(Map.of(name + " before", TEN_MINUTES), null);
        alarms(cluster).set(soon, null);
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(1))
                .until(() -> performed.size() >= progress);

        inject(cluster, fault, victim);
        await().atMost(Duration.ofMinutes(2)).until(() -> performed.containsAll(soon.keySet()));
        alarms(cluster).set(Map.of(name + " during", TEN_MINUTES), null);
        cluster.restore();
        cluster.awaitTimers();
        assertThat(alarms(cluster).pending()).containsExactlyInAnyOrder(name + " before", name + " during");

        cluster.advance(TEN_MINUTES.plusMinutes(1));
        cluster.awaitTimers();
        cluster.awaitAgreement();
        assertThat(performed).contains(name + " before", name + " during");
        assertThat(alarms(cluster).pending()).isEmpty();
        assertThat(alarms(cluster).errors()).isEmpty();
        assertThat(attempted.values()).allMatch(ids -> ids.size() == 1);
        assertThat(eventErrors).isEmpty();
    }

    private static void inject(RaftCluster cluster, Fault fault, RaftClusterNode victim) {
        switch (fault) {
            case KILL -> cluster.kill(victim);
            case PAUSE -> cluster.pause(victim);
            case PARTITION -> cluster.cut(victim);
            case CLOCK_AHEAD -> cluster.skew(victim, Duration.ofHours(1));
            case CLOCK_BEHIND -> cluster.skew(victim, Duration.ofHours(-1));
            case KILL_ALL -> {
                cluster.kill(cluster.nodes().toArray(RaftClusterNode[]::new));
                cluster.restore();
            }
        }
    }

    private static Alarms alarms(RaftCluster cluster) {
        return cluster.leader().bean(Alarms.class);
    }
}
