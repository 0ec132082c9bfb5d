package io.raftify.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.actuate.Readiness;
import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LeaderEffect;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.leadership.LeaderOnly;
import io.raftify.leadership.Leadership;
import io.raftify.member.LoggedWarnings;
import io.raftify.member.progress.ProgressWatch;
import io.raftify.node.RaftNode;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.StreamedState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.Import;

/** Jobs, effects and backups that hold up the leader's commands until the test ends that. */
@NullMarked
@RaftClusterTest(
        timeout = "60s",
        properties = {"raftify.proposal.timeout=60s", "raftify.read.timeout=60s"})
@Import({WorkOnTheLeaderTests.Books.class, WorkOnTheLeaderTests.Archive.class, WorkOnTheLeaderTests.Office.class})
@Tag("slow")
class WorkOnTheLeaderTests {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** Longer than a leader's patience after one doubling. */
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(7);

    private static final String PATIENT = "raftify.election.step-aside-after=80s";
    private static final String SNAPSHOT_QUERY = "@ReplicatedQuery(snapshot = true)";
    private static final String PATIENCE = "raftify.election.step-aside-after";
    private static final String DRAIN_TIMEOUT = "raftify.effects.drain-timeout";

    /** The members that have started the report, in that order. */
    private static final List<String> runners = new CopyOnWriteArrayList<>();

    private static final List<Long> sentTokens = new CopyOnWriteArrayList<>();
    private static final AtomicInteger scans = new AtomicInteger();
    private static final AtomicInteger captures = new AtomicInteger();
    private static volatile CompletableFuture<Void> firstScanEnds = new CompletableFuture<>();
    private static volatile CompletableFuture<Void> restEnds = new CompletableFuture<>();
    private static volatile boolean capturesAreSlow;

    static class Books {

        @ReplicatedState
        private int count;

        @ReplicatedState
        private boolean reportDue;

        @ReplicatedCommand("books.increment")
        public int increment() {
            return ++count;
        }

        @ReplicatedCommand("books.setReportDue")
        public void setReportDue(boolean due) {
            reportDue = due;
        }

        @ReplicatedCommand("books.export")
        public void export(CommandContext context) {
            context.schedule("upload", "all", Duration.ZERO);
        }

        @ReplicatedQuery
        public boolean isReportDue() {
            return reportDue;
        }

        @ReplicatedQuery
        public int scan() {
            (scans.incrementAndGet() == 1 ? firstScanEnds : restEnds).join();
            return count;
        }
    }

    static class Archive implements StreamedState {

        private int size;

        @ReplicatedCommand("archive.add")
        public void add() {
            size++;
        }

        @Override
        public StateSnapshot snapshot() {
            if (capturesAreSlow) {
                captures.incrementAndGet();
                restEnds.join();
            }
            int captured = size;
            return out -> out.write(captured);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            size = in.read();
        }

        @Override
        public byte[] digest() {
            return new byte[] {(byte) size};
        }
    }

    static class Office {

        private final Books books;
        private final Leadership leadership;
        private final RaftNode node;

        Office(Books books, Leadership leadership, RaftNode node) {
            this.books = books;
            this.leadership = leadership;
            this.node = node;
        }

        @LeaderOnly
        public void sendWithToken() {
            report();
            leadership.token().ifPresent(sentTokens::add);
        }

        @LeaderOnly
        public void nightlyReport() {
            report();
        }

        @LeaderOnly
        public void poll() {
            if (books.isReportDue()) {
                report();
                books.setReportDue(false);
            }
        }

        @LeaderEffect(value = "upload", timeout = "5m")
        void upload(String key) {
            report();
            restEnds.join();
        }

        private void report() {
            runners.add(node.status().nodeId());
            var unused = books.scan();
        }
    }

    private final RaftCluster cluster;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(8);
    private LoggedWarnings warnings = new LoggedWarnings(ProgressWatch.class);

    WorkOnTheLeaderTests(RaftCluster cluster) {
        this.cluster = cluster;
    }

    @AfterEach
    void endTheWork() {
        threads.shutdownNow();
        capturesAreSlow = false;
        firstScanEnds.complete(null);
        restEnds.complete(null);
        warnings.close();
    }

    @Test
    void jobSendsWithItsTokenAfterALongQuery() throws Exception {
        RaftClusterNode leader = startOver();
        Future<?> job = startJob(leader, Office::sendWithToken);
        Future<Integer> waiting = startCommand();

        assertKeepsLeading(leader, waiting);
        firstScanEnds.complete(null);

        job.get(1, TimeUnit.MINUTES);
        assertThat(sentTokens).containsExactly(leader.status().term());
        assertThat(waiting.get(1, TimeUnit.MINUTES)).isEqualTo(2);
        assertThat(advice())
                .contains("scan", "Office.sendWithToken()", SNAPSHOT_QUERY)
                .doesNotContain(PATIENCE, DRAIN_TIMEOUT);
    }

    /** A new leader looks once for a query that it has brought along. In most rounds, the job begins before that. */
    @RepeatedTest(3)
    void jobThatBeginsWithAnElectionSendsWithItsToken() throws Exception {
        RaftClusterNode former = startOver();
        for (RaftClusterNode node : cluster.nodes()) {
            if (!node.equals(former)) {
                Office office = node.bean(Office.class);
                var unused = threads.scheduleWithFixedDelay(office::sendWithToken, 0, 1, TimeUnit.MILLISECONDS);
            }
        }
        cluster.kill(former);
        awaitFirstScan();
        RaftClusterNode elected = cluster.node(runners.get(0));

        await().during(Duration.ofSeconds(2))
                .atMost(MINUTE)
                .failFast(() -> !elected.status().leading())
                .until(() -> scans.get() == 1);
        firstScanEnds.complete(null);

        await().atMost(MINUTE).until(() -> !sentTokens.isEmpty());
        assertThat(sentTokens).containsExactly(elected.status().term());
    }

    @Test
    void leaderStepsAsideForAnotherJobOfTheSameBean() throws Exception {
        RaftClusterNode leader = startOver();
        var unused = startJob(leader, Office::nightlyReport);

        assertThat(startCommand().get(1, TimeUnit.MINUTES)).isEqualTo(2);

        assertThat(leader.status().leading()).isFalse();
        assertThat(advice())
                .contains("scan", "Office.nightlyReport()", SNAPSHOT_QUERY, PATIENCE)
                .doesNotContain(DRAIN_TIMEOUT);
    }

    @Test
    void effectRunsAgainAfterItsLongQueryAndALineNamesTheRemedies() throws Exception {
        RaftClusterNode leader = startOver("raftify.effects.drain-timeout=1s");
        startEffect(leader);

        assertThat(startCommand().get(1, TimeUnit.MINUTES)).isEqualTo(2);
        firstScanEnds.complete(null);

        await().atMost(MINUTE).until(() -> runners.size() == 2);
        assertThat(advice()).contains("scan", "the effect 'upload'", SNAPSHOT_QUERY, PATIENCE, DRAIN_TIMEOUT);
    }

    @Test
    void effectRunsOnceWithALongerPatience() throws Exception {
        RaftClusterNode leader = startOver(PATIENT, "raftify.effects.drain-timeout=1s");
        startEffect(leader);
        Future<Integer> waiting = startCommand();

        assertKeepsLeading(leader, waiting);
        firstScanEnds.complete(null);

        assertThat(waiting.get(1, TimeUnit.MINUTES)).isEqualTo(2);
        assertThat(runners).containsExactly(leader.id());
    }

    @Test
    void pollingJobRunsOnTwoMembersWhileTheThirdAnswersQueries() throws Exception {
        RaftClusterNode first = startOver();
        startPolling(first);
        assertThat(startCommand().get(1, TimeUnit.MINUTES)).isEqualTo(2);
        await().atMost(MINUTE).until(() -> scans.get() == 2);
        RaftClusterNode second = cluster.node(runners.get(1));
        Books third = cluster.nodes().stream()
                .filter(node -> !runners.contains(node.id()))
                .map(node -> node.bean(Books.class))
                .findFirst()
                .orElseThrow();
        Future<Integer> waiting = threads.submit(third::increment);
        threads.execute(third::increment);
        assertKeepsLeading(second, waiting);

        // The record that the report is done has to reach the log behind the waiting commands, before a third leader
        // polls.
        threads.execute(() -> third.setReportDue(false));
        await().atMost(MINUTE).until(() -> !third.isReportDue());
        assertThat(second.status().leading()).isTrue();
        firstScanEnds.complete(null);

        assertThat(waiting.get(1, TimeUnit.MINUTES)).isIn(3, 4);
        assertThat(runners).containsExactly(first.id(), second.id());
    }

    @Test
    void pollingJobRunsOnceWithALongerPatience() throws Exception {
        RaftClusterNode leader = startOver(PATIENT);
        startPolling(leader);
        Future<Integer> waiting = startCommand();

        assertKeepsLeading(leader, waiting);
        firstScanEnds.complete(null);

        await().atMost(MINUTE).until(() -> !leader.bean(Books.class).isReportDue());
        assertThat(runners).containsExactly(leader.id());
    }

    @Test
    void pollingJobStaysOnTheLeaderWhileOnlyOneFollowerAnswersQueries() throws Exception {
        RaftClusterNode leader = startOver();
        RaftClusterNode busy = cluster.follower();
        var unused = threads.submit(busy.bean(Books.class)::scan);
        awaitFirstScan();
        startPolling(leader);
        await().atMost(MINUTE).until(() -> scans.get() == 2);
        runners.add(busy.id());
        Future<Integer> waiting = threads.submit(leader.bean(Books.class)::increment);

        assertKeepsLeading(leader, waiting);
        firstScanEnds.complete(null);

        assertThat(waiting.get(1, TimeUnit.MINUTES)).isEqualTo(2);
        assertThat(leader.status().leading()).isFalse();
    }

    @Test
    void leaderStaysWhileItCapturesTheStateForAScheduledBackup(@TempDir Path backups) throws Exception {
        RaftClusterNode leader = startOver(
                "raftify.backup.location=" + backups.toString().replace('\\', '/'), "raftify.backup.interval=1s");
        capturesAreSlow = true;
        awaitCapture();
        Future<Integer> waiting = startCommand();

        assertKeepsLeading(leader, waiting);
        assertThat(captures).hasValue(1);
        restEnds.complete(null);

        assertThat(waiting.get(1, TimeUnit.MINUTES)).isGreaterThan(1);
        // The backups have to end before their directory is deleted.
        cluster.startOver(ApplicationVersion.current());
    }

    @Test
    void leaderStepsAsideDuringTheCaptureOfAnotherSnapshot() throws Exception {
        RaftClusterNode leader = startOver();
        capturesAreSlow = true;
        var unused = leader.bean(RaftNode.class).snapshot();
        await().atMost(MINUTE).until(() -> captures.get() == 1);

        assertThat(startCommand().get(1, TimeUnit.MINUTES)).isEqualTo(2);

        assertThat(leader.status().leading()).isFalse();
    }

    /** Each test begins with the first patience. Returns the leader. */
    private RaftClusterNode startOver(String... properties) {
        cluster.startOver(ApplicationVersion.current().withProperties(properties));
        // Until it has stopped, a member of the previous test can report that test's query.
        warnings.close();
        warnings = new LoggedWarnings(ProgressWatch.class);
        runners.clear();
        sentTokens.clear();
        scans.set(0);
        captures.set(0);
        firstScanEnds = new CompletableFuture<>();
        restEnds = new CompletableFuture<>();
        assertThat(cluster.leader().bean(Books.class).increment()).isEqualTo(1);
        cluster.awaitAgreement();
        return cluster.leader();
    }

    private Future<?> startJob(RaftClusterNode leader, Consumer<Office> job) {
        Future<?> started = threads.submit(() -> job.accept(leader.bean(Office.class)));
        awaitFirstScan();
        return started;
    }

    private void startEffect(RaftClusterNode leader) {
        var unused = threads.submit(() -> leader.bean(Books.class).export(null));
        awaitFirstScan();
    }

    private void startPolling(RaftClusterNode leader) {
        for (RaftClusterNode node : cluster.nodes()) {
            Office office = node.bean(Office.class);
            office.poll();
            var unused = threads.scheduleWithFixedDelay(office::poll, 0, 200, TimeUnit.MILLISECONDS);
        }
        var unused = threads.submit(() -> leader.bean(Books.class).setReportDue(true));
        awaitFirstScan();
    }

    private static void awaitFirstScan() {
        await().pollInterval(Duration.ofMillis(5)).atMost(MINUTE).until(() -> scans.get() >= 1);
    }

    private Future<Integer> startCommand() {
        return threads.submit(cluster.follower().bean(Books.class)::increment);
    }

    /** An unchanged state needs no capture, so a command comes first. A capture that begins at once can hold that command up too. */
    private void awaitCapture() {
        var unused = startCommand();
        await().atMost(MINUTE).until(() -> captures.get() > 0);
    }

    /** Meanwhile the members that run no report are ready, and answer queries. */
    private void assertKeepsLeading(RaftClusterNode leader, Future<?> waiting) {
        List<RaftClusterNode> free = cluster.nodes().stream()
                .filter(node -> !node.equals(leader) && !runners.contains(node.id()))
                .toList();
        assertThat(free).isNotEmpty();
        await().during(LONG_ENOUGH)
                .atMost(MINUTE)
                .failFast(() -> {
                    assertThat(leader.status().leading()).as("the leader stays").isTrue();
                    assertThat(free)
                            .allMatch(node -> Readiness.of(node.status()).ready());
                })
                .until(() -> {
                    free.forEach(node -> node.bean(Books.class).isReportDue());
                    return !waiting.isDone();
                });
    }

    /** The one line that names a job or an effect. */
    private String advice() {
        List<String> lines = await().atMost(MINUTE)
                .until(
                        () -> warnings.lines().stream()
                                .filter(line -> line.contains("has held up"))
                                .toList(),
                        found -> !found.isEmpty());
        assertThat(lines).hasSize(1);
        return lines.get(0);
    }
}
