package io.raftify.member.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.raftify.member.LoggedWarnings;
import io.raftify.member.dedup.LogTime;
import io.raftify.member.wire.MemberReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members exchange reports and share a log in simulated time. */
@NullMarked
class ClusterTimeTests {
    private static final long HOUR = 3_600_000;

    private final Map<String, Node> running = new TreeMap<>();
    private final Map<String, Long> skews = new HashMap<>();

    private final LogTime log = new LogTime();
    private Set<String> voters = Set.of("n1", "n2", "n3");
    private long realTime = 1_800_000_000_000L;

    private final class Node implements MemberClock {
        final String id;
        final long startedAt = realTime;
        final ClusterTime time;

        Node(String id) {
            this.id = id;
            this.time = new ClusterTime(id, this, () -> voters, log::latest);
        }

        @Override
        public long wallMillis() {
            return realTime + skews.getOrDefault(id, 0L);
        }

        @Override
        public long monotonicMicros() {
            // The origin is arbitrary, so values may be negative.
            return (realTime - startedAt - 5_000) * 1_000;
        }
    }

    private ClusterTime time(String id) {
        return running.get(id).time;
    }

    private void start(String... ids) {
        for (String id : ids) {
            running.put(id, new Node(id));
        }
        pass(1);
        running.values().forEach(node -> node.time.votersAreCurrent());
    }

    private MemberReport report(String id) {
        MemberReport.Builder report = MemberReport.newBuilder();
        time(id).describe(report);
        return report.build();
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            realTime += 1_000;
            for (Node node : running.values()) {
                node.time.update();
                for (String peer : running.keySet()) {
                    if (!peer.equals(node.id)) {
                        node.time.reported(peer, report(peer), node.time.requestTime());
                    }
                }
            }
        }
    }

    /** The time with which a command is applied. */
    private long command(String proposer, String leader) throws IOException {
        long proposed = time(proposer).proposalMillis();
        long appended = time(leader).appendMillis().orElse(proposed);
        long applied = log.advance(proposer, appended);
        running.values().forEach(node -> node.time.update());
        return applied;
    }

    private void assertCorrectWithEveryLeader() throws IOException {
        for (String leader : running.keySet()) {
            for (String proposer : running.keySet()) {
                assertThat(time(proposer).millis()).isCloseTo(realTime, within(1_000L));
                assertThat(command(proposer, leader)).isCloseTo(realTime, within(1_000L));
            }
            pass(2);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR, -HOUR, 9_000 * HOUR, Long.MAX_VALUE / 2, Long.MIN_VALUE / 2})
    void clockThatIsWrongAtStartupIsIgnored(long skew) throws IOException {
        skews.put("n1", skew);
        start("n1", "n2", "n3");
        assertCorrectWithEveryLeader();
        realTime += HOUR / 2;
        start("n1", "n2", "n3");
        assertCorrectWithEveryLeader();
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR, -HOUR})
    void clockThatJumpsIsIgnoredAlsoWhileAnotherMemberIsDown(long skew) throws IOException {
        start("n1", "n2", "n3");
        skews.put("n1", skew);
        assertCorrectWithEveryLeader();
        running.remove("n3");
        pass(600);
        start("n1");
        start("n2");
        pass(600);
        assertCorrectWithEveryLeader();
    }

    @ParameterizedTest
    @ValueSource(longs = {200, -200, -1_000})
    void driftingLeaderDoesNotDragTimeAlong(long driftPerSecond) throws IOException {
        start("n1", "n2");
        for (int second = 0; second < 100; second++) {
            skews.merge("n1", driftPerSecond, Long::sum);
            pass(1);
            assertThat(command("n1", "n1")).isCloseTo(realTime, within(1_000L));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void changingMinoritiesNeverMoveTime(int size) throws IOException {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<String> ids = new ArrayList<>(List.of("n1", "n2", "n3", "n4", "n5").subList(0, size));
        voters = Set.copyOf(ids);
        start(ids.toArray(String[]::new));
        for (int round = 0; round < 200; round++) {
            Collections.shuffle(ids, random);
            skews.clear();
            ids.subList(0, (size - 1) / 2).forEach(id -> skews.put(id, random.nextLong(-HOUR, HOUR)));
            if (random.nextBoolean()) {
                start(ids.get(random.nextInt(size)));
            } else {
                realTime++;
            }
            assertCorrectWithEveryLeader();
        }
    }

    @Test
    void learnersHaveNoSay() throws IOException {
        voters = Set.of("n1");
        skews.putAll(Map.of("n2", HOUR, "n3", HOUR));
        start("n1", "n2", "n3");
        assertCorrectWithEveryLeader();
    }

    @Test
    void timeFollowsAMajorityAndReturnsIfNothingWasWritten() throws IOException {
        start("n1", "n2", "n3");
        pass(1);
        skews.putAll(Map.of("n1", HOUR, "n2", HOUR));
        pass(2);
        assertThat(time("n3").millis()).isEqualTo(realTime + HOUR);
        skews.clear();
        pass(2);
        assertCorrectWithEveryLeader();
    }

    @Test
    void logThatIsAheadKeepsAdvancingAcrossRestartsUntilTheClocksReachIt() throws IOException {
        log.advance("n2", realTime + HOUR);
        start("n1", "n2", "n3");
        long first = command("n1", "n1");
        pass(100);
        assertThat(command("n2", "n2") - first).isEqualTo(99_000);
        pass(97);
        voters.forEach(this::start);
        assertThat(command("n3", "n3") - first).isEqualTo(198_000);
        start("n1", "n2", "n3");
        pass(100);
        assertThat(command("n1", "n1") - first).isEqualTo(297_000);
        realTime += 100 * HOUR;
        assertCorrectWithEveryLeader();
        assertThat(time("n1").lead()).isZero();
    }

    @Test
    void isolatedMemberDoesNotTrustItsClockAfterARestart() {
        long last = log.advance("n1", realTime);
        skews.put("n1", HOUR);
        start("n1");
        assertThat(time("n1").millis()).isEqualTo(last);
        assertThat(time("n1").skew()).isNull();
    }

    @Test
    void slowResponsesDoNotLookLikeSkew() {
        start("n1", "n2", "n3");
        long requestedAt = time("n1").requestTime();
        MemberReport report = report("n2");
        realTime += 900;
        time("n1").reported("n2", report, requestedAt);
        time("n1").reported("n3", report, requestedAt);
        assertThat(time("n1").skew()).isZero();
    }

    @Test
    void skewAndALogThatIsAheadAreEachLoggedOnce() {
        start("n1", "n2", "n3");
        ClockWarnings warnings = new ClockWarnings("n1", time("n1"));
        try (LoggedWarnings logged = new LoggedWarnings(ClockWarnings.class)) {
            for (int second = 0; second < 60; second++) {
                if (second == 10) {
                    assertThat(logged.lines()).isEmpty();
                    skews.put("n1", -HOUR);
                    log.advance("n2", realTime + HOUR);
                }
                pass(1);
                warnings.check();
            }
            assertThat(logged.lines())
                    .satisfiesExactly(
                            line -> assertThat(line).contains("n1 is 3600000 ms behind"),
                            line -> assertThat(line).contains("1 % slow"));
        }
    }
}
