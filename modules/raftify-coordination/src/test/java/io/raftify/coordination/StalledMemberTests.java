package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.raftify.actuate.Readiness;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.leadership.LeaderChanged;
import io.raftify.replication.observe.SlowCallLog;
import io.raftify.seam.InternalNode;
import io.raftify.test.ApplicationVersion;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.test.context.support.TestPropertySourceUtils;
import org.springframework.test.util.ReflectionTestUtils;

/** Applications of which one is stuck in a query or in its log output, until the test ends that. */
@Tag("slow")
@RaftClusterTest(
        classes = {
            TestApplication.class,
            StalledMemberTests.Counter.class,
            StalledMemberTests.Job.class,
            StalledMemberTests.SelfRepair.class
        },
        properties = {"raftify.proposal.timeout=60s", "raftify.read.timeout=60s", "raftify.determinism.check=warn"},
        timeout = "60s")
class StalledMemberTests {

    private static final Duration TTL = Duration.ofSeconds(5);

    /** Longer than a leader's patience after one doubling, and than a lease. */
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(7);

    private static volatile CompletableFuture<Void> entered = new CompletableFuture<>();
    private static volatile CompletableFuture<Void> released = new CompletableFuture<>();

    static class Counter {

        private static final org.slf4j.Logger log = LoggerFactory.getLogger(Counter.class);

        @ReplicatedState
        private int count;

        @ReplicatedState
        private String token = "";

        @ReplicatedCommand("increment")
        public int increment() {
            log.warn("Counting");
            return ++count;
        }

        @ReplicatedCommand("draw")
        public String draw() {
            token = UUID.randomUUID().toString();
            return token;
        }

        /** The analysis does not follow reflection, so this command has no finding. */
        @ReplicatedCommand("drawUnnoticed")
        public String drawUnnoticed() throws ReflectiveOperationException {
            token = UUID.class.getMethod("randomUUID").invoke(null).toString();
            return token;
        }

        @ReplicatedQuery
        public String token() {
            return token;
        }

        @ReplicatedQuery(ReadConsistency.LOCAL)
        public String localToken() {
            return token;
        }

        @ReplicatedQuery
        public int count() {
            return count;
        }

        @ReplicatedQuery
        public int report() {
            entered.complete(null);
            released.join();
            return count;
        }
    }

    /** Runs on the leader, as far as its events tell. */
    static class Job {

        volatile boolean runs;

        @EventListener
        void leaderChanged(LeaderChanged event) {
            runs = event.here();
        }
    }

    /** Restores the default that the kit turns off, so that a member with another random value copies the leader's. */
    static class SelfRepair implements BeanFactoryPostProcessor {

        @Override
        public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
            TestPropertySourceUtils.addInlinedPropertiesToEnvironment(
                    beans.getBean(ConfigurableEnvironment.class), "raftify.repair.from-leader=true");
        }
    }

    /** Blocks every line of one member's threads and every report of a slow call, like a standard output that nobody reads. */
    private static final class BlockedOutput extends UnsynchronizedAppenderBase<ILoggingEvent> {

        private volatile @Nullable String member;

        @Override
        protected void append(ILoggingEvent line) {
            boolean blocks = line.getThreadName().startsWith("raftify-" + member + "-")
                    || line.getLoggerName().equals(SlowCallLog.class.getName());
            if (member != null && blocks) {
                released.join();
            }
        }
    }

    private final RaftCluster cluster;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    private final CompletableFuture<Void> mayAppend = new CompletableFuture<>();
    private final BlockedOutput output = new BlockedOutput();

    StalledMemberTests(RaftCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void startOver() {
        entered = new CompletableFuture<>();
        released = new CompletableFuture<>();
        // Each test begins with the first patience, and with one build.
        cluster.startOver(ApplicationVersion.current());
        TestApplication.awaitAdmission(cluster);
        assertThat(counter(cluster.leader()).increment()).isEqualTo(1);
        cluster.awaitAgreement();
        output.start();
        root.addAppender(output);
    }

    @AfterEach
    void endTheFault() {
        released.complete(null);
        mayAppend.complete(null);
        root.detachAppender(output);
        threads.shutdownNow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void othersServeDuringALongQueryWhichStillReturns(boolean onLeader) throws Exception {
        RaftClusterNode sick = onLeader ? cluster.leader() : cluster.follower();
        try (Lease lease = acquire(sick)) {
            Future<Integer> report = startReport(sick);

            assertOthersServe(sick, lease);

            released.complete(null);
            assertThat(report.get(1, TimeUnit.MINUTES)).isEqualTo(1);
            assertServesAgain(sick, lease);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void othersServeWhileTheLogOutputOfAMemberBlocks(boolean onLeader) throws Exception {
        RaftClusterNode sick = onLeader ? cluster.leader() : cluster.follower();
        try (Lease lease = acquire(sick)) {
            output.member = sick.id();

            assertOthersServe(sick, lease);

            released.complete(null);
            assertServesAgain(sick, lease);
        }
    }

    @Test
    void voterOfTheDecidingBuildSucceedsDuringADeployment() {
        RaftClusterNode sick = cluster.leader();
        List<RaftClusterNode> followers = others(sick);
        cluster.deploy(revision(2), followers.get(1));
        var unused = startReport(sick);

        assertThat(counter(followers.get(1)).increment()).isEqualTo(2);

        assertThat(followers.get(0).status().leading()).isTrue();
    }

    @Test
    void leaderWaitsIfNoOtherBuildHasAMajority() throws Exception {
        RaftClusterNode sick = cluster.leader();
        List<RaftClusterNode> followers = others(sick);
        cluster.deploy(revision(2), followers.get(0));
        cluster.deploy(revision(3), followers.get(1));
        assertThat(counter(sick).increment()).isEqualTo(2);

        assertThat(resultAfterWaiting(sick, counter(followers.get(0))::increment))
                .isEqualTo(3);
    }

    @Test
    void newBuildTakesOverTheHeldCommandsOfTheLastOldMember() throws Exception {
        RaftClusterNode sick = cluster.leader();
        List<RaftClusterNode> followers = others(sick);
        cluster.deploy(revision(2), followers.get(0));
        cluster.deploy(revision(3), followers.get(1));
        assertThat(counter(sick).increment()).isEqualTo(2);
        Future<Integer> report = startReport(sick);
        Future<Integer> held = threads.submit(counter(followers.get(0))::increment);

        Future<?> deployed = threads.submit(() -> cluster.deploy(revision(2), followers.get(1)));

        assertThat(held.get(1, TimeUnit.MINUTES)).isEqualTo(3);
        assertThat(counter(followers.get(0)).count()).isEqualTo(3);
        released.complete(null);
        assertThat(report.get(1, TimeUnit.MINUTES)).isEqualTo(2);
        deployed.get(1, TimeUnit.MINUTES);
        sick.awaitReady();
        assertThat(counter(sick).count()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void othersAgreeOnARandomValueThatTheStalledMemberHasNotReached(boolean onLeader) throws Exception {
        RaftClusterNode sick = onLeader ? cluster.leader() : cluster.follower();
        var unused = startReport(sick);

        String token = counter(others(sick).get(0)).draw();

        await().atMost(MINUTE).until(() -> !Readiness.of(sick.status()).ready());
        others(sick).forEach(healthy -> assertThat(counter(healthy).token()).isEqualTo(token));
        released.complete(null);
        assertThat(counter(sick).token()).isEqualTo(token);
    }

    @Test
    void queryThatWaitsOnTheFormerLeaderDoesNotSeeItsOwnRandomValue() throws Exception {
        RaftClusterNode sick = cluster.leader();
        Future<String> drawn = startBehindReport(sick, counter(cluster.follower())::draw);
        Future<String> linearizable = threads.submit(counter(sick)::token);
        Future<String> local = threads.submit(counter(sick)::localToken);

        String token = drawn.get(1, TimeUnit.MINUTES);
        released.complete(null);

        assertThat(linearizable.get(1, TimeUnit.MINUTES)).isEqualTo(token);
        assertThat(local.get(1, TimeUnit.MINUTES)).isIn("", token);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leaderWaitsIfItHasAnsweredWithAValueThatTheOthersLack(boolean withFinding) throws Exception {
        RaftClusterNode sick = cluster.leader();
        Counter counter = counter(sick);
        String token = answerLast(sick, withFinding ? counter::draw : counter::drawUnnoticed);

        Future<Integer> next = threads.submit(counter::increment);
        assertKeepsLeading(sick, next);
        mayAppend.complete(null);

        assertThat(next.get(1, TimeUnit.MINUTES)).isEqualTo(2);
        cluster.nodes().forEach(node -> assertThat(counter(node).token()).isEqualTo(token));
    }

    @Test
    void leaderThatCannotAppendStepsAsideIfTheOthersHaveItsLastAnswer() throws Exception {
        RaftClusterNode sick = cluster.leader();
        assertThat(answerLast(sick, counter(sick)::increment)).isEqualTo(2);

        Future<Integer> next = threads.submit(counter(sick)::increment);
        await().atMost(MINUTE)
                .until(() ->
                        others(sick).stream().anyMatch(node -> node.status().leading()));
        mayAppend.complete(null);

        assertThat(next.get(1, TimeUnit.MINUTES)).isEqualTo(3);
    }

    /** The leader answers the command, but appends nothing after it. So the log has neither a note nor a seal for that answer. */
    private <T> T answerLast(RaftClusterNode leader, Callable<T> command) throws Exception {
        Object admission = admissionOf(leader);
        Future<T> call = startBehindReport(leader, command);
        threads.execute(() -> {
            synchronized (admission) {
                released.complete(null);
                mayAppend.join();
            }
        });
        return call.get(1, TimeUnit.MINUTES);
    }

    /** The object whose monitor a leader needs for each append. */
    private static Object admissionOf(RaftClusterNode node) {
        Object runs = Objects.requireNonNull(ReflectionTestUtils.getField(node.bean(InternalNode.class), "runs"));
        Object part = Objects.requireNonNull(ReflectionTestUtils.invokeMethod(runs, "running"));
        for (String field : List.of("calls", "intake", "next", "log")) {
            part = Objects.requireNonNull(ReflectionTestUtils.getField(part, field));
        }
        return part;
    }

    private static void awaitIdleLog(RaftClusterNode leader) {
        AtomicLong before = new AtomicLong();
        await().during(Duration.ofSeconds(1)).atMost(MINUTE).until(() -> {
            long last = leader.status().lastIndex();
            return before.getAndSet(last) == last;
        });
    }

    /** Returns once the leader's apply thread waits for a report, with that command in hand. */
    private <T> Future<T> startBehindReport(RaftClusterNode leader, Callable<T> command) {
        awaitIdleLog(leader);
        InternalNode node = leader.bean(InternalNode.class);
        long before = node.applyingIndex();
        var unused = startReport(leader);
        Future<T> call = threads.submit(command);
        await().atMost(MINUTE).until(() -> node.applyingIndex() > before);
        return call;
    }

    private static void assertKeepsLeading(RaftClusterNode leader, Future<?> call) {
        await().during(LONG_ENOUGH)
                .atMost(MINUTE)
                .failFast("the leader has stepped aside", () -> !leader.status().leading())
                .until(() -> !call.isDone());
    }

    private <T> T resultAfterWaiting(RaftClusterNode leader, Callable<T> command) throws Exception {
        var unused = startReport(leader);
        Future<T> call = threads.submit(command);
        assertKeepsLeading(leader, call);
        released.complete(null);
        return call.get(1, TimeUnit.MINUTES);
    }

    private void assertOthersServe(RaftClusterNode sick, Lease lease) throws Exception {
        List<Future<Integer>> calls = cluster.nodes().stream()
                .map(node -> threads.submit(counter(node)::increment))
                .toList();
        List<Integer> results = new ArrayList<>();
        for (Future<Integer> call : calls) {
            results.add(call.get(1, TimeUnit.MINUTES));
        }
        assertThat(results).containsExactlyInAnyOrder(2, 3, 4);

        await().atMost(MINUTE).untilAsserted(() -> {
            assertThat(Readiness.of(sick.status()).ready()).isFalse();
            assertThat(sick.bean(Job.class).runs).isFalse();
            assertThat(others(sick))
                    .filteredOn(node -> node.bean(Job.class).runs)
                    .hasSize(1);
            for (RaftClusterNode healthy : others(sick)) {
                assertThat(counter(healthy).count()).isEqualTo(4);
                assertThat(Readiness.of(healthy.status()).ready()).isTrue();
                assertThat(healthy.bean(InternalNode.class).stalledMembers()).containsOnlyKeys(sick.id());
            }
        });
        await().during(LONG_ENOUGH)
                .atMost(MINUTE)
                .failFast("the lease was lost", () -> !lease.valid())
                .until(lease::valid);
    }

    private void assertServesAgain(RaftClusterNode sick, Lease lease) {
        sick.awaitReady();
        assertThat(counter(sick).count()).isEqualTo(4);
        assertThat(lease.valid()).isTrue();
        assertThat(sick.bean(Job.class).runs).isFalse();
    }

    private Future<Integer> startReport(RaftClusterNode node) {
        Future<Integer> report = threads.submit(counter(node)::report);
        entered.orTimeout(1, TimeUnit.MINUTES).join();
        return report;
    }

    private static Lease acquire(RaftClusterNode node) throws InterruptedException {
        return node.bean(RaftLocks.class).acquire("lock", TTL, MINUTE).orElseThrow();
    }

    private static ApplicationVersion revision(int revision) {
        return ApplicationVersion.current().withProperties("raftify.deployment.revision=" + revision);
    }

    private static Counter counter(RaftClusterNode node) {
        return node.bean(Counter.class);
    }

    private List<RaftClusterNode> others(RaftClusterNode node) {
        return cluster.nodes().stream().filter(other -> !other.equals(node)).toList();
    }
}
