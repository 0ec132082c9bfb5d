package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.raftify.actuate.RaftHealthIndicator;
import io.raftify.actuate.Readiness;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.node.ClusterChange;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MDC;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.util.FileSystemUtils;

/** Meters, observations and logs of one real member. */
@NullMarked
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class MonitoringTests {

    private static final List<Observation.Context> observed = new CopyOnWriteArrayList<>();
    private static final List<String> traces = new CopyOnWriteArrayList<>();
    private static volatile boolean handlerFails;
    private static Members members;
    private static MeterRegistry registry;
    private static Notes notes;

    @BeforeAll
    static void start(@TempDir Path directory) {
        members = new Members(
                        1,
                        directory,
                        App.class,
                        "raftify.monitoring.slow-call-threshold=50ms",
                        "raftify.determinism.check=off")
                .start();
        lookUp();
    }

    private static void lookUp() {
        registry = members.bean("n1", MeterRegistry.class);
        notes = members.bean("n1", Notes.class);
    }

    @AfterAll
    static void stop() {
        members.close();
    }

    @BeforeEach
    void reset() {
        observed.clear();
        traces.clear();
        handlerFails = false;
    }

    @Test
    void callsAreChildrenOfTheCallersObservation() {
        Observation request = Observation.createNotStarted("request", members.bean("n1", ObservationRegistry.class));
        request.observe(() -> {
            notes.add("observed", "secret");
            notes.addLater("secret").join();
            notes.countLater().join();
            assertThatThrownBy(() -> notes.get(-1)).isInstanceOf(IndexOutOfBoundsException.class);
        });

        assertThat(observed)
                .allMatch(call -> request.equals(call.getParentObservation()))
                .noneMatch(call -> call.toString().contains("secret"))
                .map(call -> call.getName()
                        + call.getLowCardinalityKeyValues().stream()
                                .map(key -> key.getValue())
                                .toList())
                .containsExactly(
                        "raftify.command[notes.add, value]",
                        "raftify.command[notes.addLater, value]",
                        "raftify.query[value, notes.countLater]",
                        "raftify.query[exception, notes.get]");
        assertThat(observed.get(3).getError()).isInstanceOf(IndexOutOfBoundsException.class);
        assertThat(registry.get("raftify.queries")
                        .tags("query", "notes.get", "outcome", "exception")
                        .timer()
                        .count())
                .isOne();
        assertThat(registry.get("raftify.queries")
                        .tags("query", "notes.get", "outcome", "rejected")
                        .timer()
                        .count())
                .isZero();
        assertThat(registry.get("request").timer().count()).isOne();
        assertThat(registry.find("raftify.command").meters()).isEmpty();
    }

    @Test
    void failingHandlerDoesNotFailTheCall() {
        handlerFails = true;

        assertThat(notes.get(notes.add("handler", "kept"))).isEqualTo("kept");
        assertThat(observed).hasSize(2);
    }

    @Test
    void commandSeesOnlyItsOwnCallersValidTrace() {
        addInTrace("abc123", "first");
        notes.add("untraced", "text");
        addInTrace("forged\nline", "second");
        addInTrace("a".repeat(65), "third");

        assertThat(traces).containsExactly("abc123/span", "null/null", "null/null", "null/null");
    }

    @Test
    void retryInAnotherTraceIsAppliedOnce() {
        assertThat(addInTrace("one", "retried")).isEqualTo(addInTrace("two", "retried"));
        assertThat(traces).containsExactly("one/span");
    }

    private static int addInTrace(String trace, String key) {
        MDC.setContextMap(Map.of("traceId", trace, "spanId", "span"));
        try {
            return notes.add(key, "text");
        } finally {
            MDC.clear();
        }
    }

    @Test
    void slowCallNamesWhatItWaitedFor(CapturedOutput output) {
        // Repeated, because an earlier slow call may have used up this second's message.
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            notes.work("secret");
            assertThat(output.getAll())
                    .containsPattern(
                            "Slow command 'notes.work' took \\d+ ms \\(outcome value, leader n1\\): .*to commit and apply.* ms running 'notes.work'");
        });
        assertThat(output.getAll()).doesNotContain("secret");
    }

    @Test
    void slowQueryIsPointedToSnapshotsAndOneThatReadsASnapshotIsNotLogged(CapturedOutput output) {
        Runnable slowly = () -> await().pollDelay(Duration.ofMillis(200)).until(() -> true);
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            notes.scan(slowly);
            assertThat(output.getAll()).containsPattern("Slow query '[^']*scan' .*in the method.*snapshot = true");
        });

        notes.report(() -> await().pollDelay(Duration.ofMillis(1_100)).until(() -> true));

        assertThat(output.getAll()).doesNotContainPattern("Slow query '[^']*report' .*: \\d ms waiting for the state");
    }

    @Test
    void stepsAreTimedAndStateSizeSurvivesARestart() {
        notes.add("large", "x".repeat(50_000));
        members.bean("n1", RaftNode.class).snapshot().join();

        for (String step : List.of("log.fsync", "commit", "apply", "snapshot.capture", "snapshot.write")) {
            assertThat(registry.get("raftify." + step).timer().count()).as(step).isPositive();
        }
        double size = stateSize("notes");
        assertThat(size).isBetween(50_000.0, 51_000.0);
        assertThat(stateSize("other")).isBetween(1.0, 20.0);

        members.stop("n1");
        members.start("n1");
        members.leader();
        lookUp();

        assertThat(stateSize("notes")).isEqualTo(size);
        assertThat(registry.get("raftify.snapshot.install").timer().count()).isZero();
        assertThat(registry.get("raftify.leader.changes").functionCounter().count())
                .isZero();
    }

    private static double stateSize(String bean) {
        return registry.get("raftify.state.size").tag("bean", bean).gauge().value();
    }

    @Test
    @Tag("slow")
    void metersFollowTheCluster(@TempDir Path directory) {
        try (Members three = new Members(3, directory, App.class, "raftify.determinism.check=off").start()) {
            String survivor = three.follower();
            MeterRegistry meters = three.bean(survivor, MeterRegistry.class);
            awaitGauges(
                    meters,
                    Map.of("has.leader", 1, "ready", 1, "voters", 3, "failures.tolerated", 1, "peer.connected", 2));
            try (MDC.MDCCloseable unused = MDC.putCloseable("traceId", "everywhere")) {
                three.bean(survivor, Notes.class).add("key", "text");
            }
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(traces).hasSize(3).containsOnly("everywhere/null"));

            String former = three.leader();
            three.stop(former);
            awaitGauges(meters, Map.of("has.leader", 1, "failures.tolerated", 0, "peer.connected", 1));
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> meters.get("raftify.leader.changes")
                                    .functionCounter()
                                    .count()
                            > 0);

            for (int i = 0; i < 3; i++) {
                three.bean(survivor, Notes.class).addLater("text").join();
                three.ids()
                        .forEach(id -> three.bean(id, RaftNode.class).snapshot().join());
            }
            assertThat(meters.get("raftify.peer.lag")
                            .tag("peer", former)
                            .gauge()
                            .value())
                    .isPositive();
            MeterRegistry restarted = three.start(former).getBean(MeterRegistry.class);
            await().atMost(Duration.ofSeconds(60))
                    .until(() ->
                            restarted.get("raftify.snapshot.install").timer().count() > 0);

            three.bean(survivor, RaftNode.class)
                    .change(ClusterChange.remove(former), Duration.ofSeconds(60))
                    .join();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> meters.find("raftify.peer.lag").gauges().size() == 1);

            three.ids().stream().filter(id -> !id.equals(survivor)).forEach(three::stop);
            awaitGauges(
                    meters,
                    Map.of("has.leader", 0, "ready", 0, "voters", 2, "failures.tolerated", -1, "peer.connected", 0));
        }
    }

    @Test
    @Tag("slow")
    void impairedMembersDoNotCountAsTolerance(@TempDir Path directory, CapturedOutput output) throws IOException {
        try (Members three = new Members(3, directory, App.class, "raftify.determinism.check=off").start()) {
            three.bean("n1", Notes.class).add("key", "text");
            MeterRegistry meters = three.bean("n1", MeterRegistry.class);
            awaitGauges(meters, Map.of("failures.tolerated", 1, "warnings", 0));

            three.stop("n2");
            three.with("n2", List.of("raftify.storage.min-free-space=1000TB"));
            MeterRegistry full = three.start("n2").getBean(MeterRegistry.class);
            awaitFailuresTolerated(0, 2, meters, full);
            assertThat(output).containsPattern("n2 takes no more commands.*raftify.storage.min-free-space");
            three.bean("n1", Notes.class).addLater("not stored by n2").join();
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(
                            () -> assertThat(Readiness.of(three.status("n2")).reason())
                                    .contains("low on disk space", "raftify.storage.min-free-space"));
            three.stop("n3");
            awaitFailuresTolerated(-1, 1, meters, full);
            three.start("n3");

            three.stop("n2");
            three.with("n2", List.of());
            three.start("n2");
            awaitFailuresTolerated(1, 2, meters);

            // Without its disk, n2 does not vote until it has heard from n3.
            three.stop("n2");
            three.stop("n3");
            FileSystemUtils.deleteRecursively(directory.resolve("n2"));
            MeterRegistry rejoining = three.start("n2").getBean(MeterRegistry.class);
            awaitFailuresTolerated(-1, 1, meters, rejoining);
            assertThat(Readiness.of(three.status("n2")).reason()).contains("heard from n3", "lost its disk");
            for (String id : three.ids()) {
                assertThat(three.bean(id, RaftNode.class).readIndex(Duration.ofSeconds(30)))
                        .failsWithin(Duration.ofSeconds(60))
                        .withThrowableThat()
                        .withMessageContaining("reaches no majority");
            }

            three.start("n3");
            awaitFailuresTolerated(1, 2, meters, rejoining);
        }
    }

    @Test
    @Tag("slow")
    void emptyMemberOutsideTheClusterAsksToBeAdded(@TempDir Path directory) throws IOException {
        try (Members three = new Members(3, directory, App.class, "raftify.determinism.check=off").start()) {
            RaftNode n1 = three.bean("n1", RaftNode.class);
            three.bean("n1", Notes.class).add("key", "text");
            String address = n1.status().peers().stream()
                    .filter(peer -> peer.nodeId().equals("n3"))
                    .findFirst()
                    .orElseThrow()
                    .address();
            n1.change(ClusterChange.remove("n3"), Duration.ofSeconds(60)).join();
            three.stop("n3");
            FileSystemUtils.deleteRecursively(directory.resolve("n3"));

            MeterRegistry meters = three.start("n3").getBean(MeterRegistry.class);

            awaitGauges(meters, Map.of("warnings", 1));
            InternalNode outside = three.bean("n3", InternalNode.class);
            assertThat(new RaftHealthIndicator(outside, () -> null, () -> null, () -> null)
                            .health()
                            .getDetails()
                            .get("reason"))
                    .asString()
                    .contains("not a member", "raftify add n3");
            assertThat(meters.get("raftify.failures.tolerated").gauge().value()).isNaN();

            n1.change(ClusterChange.add("n3", PeerAddress.parse(address)), Duration.ofSeconds(60))
                    .join();
            awaitGauges(meters, Map.of("warnings", 0, "failures.tolerated", 1));
        }
    }

    @Test
    void restoredMemberHasAWarningUntilItIsRecoveredAndResumed(@TempDir Path directory) throws IOException {
        notes.add("restored", "text");
        RaftNode source = members.bean("n1", RaftNode.class);
        source.snapshot().join();
        Path backup = directory.resolve("backup.zip");
        try (OutputStream out = Files.newOutputStream(backup)) {
            source.backUp(out);
        }
        try (FileSystem zip = FileSystems.newFileSystem(backup)) {
            FileSystemUtils.copyRecursively(zip.getPath("/"), directory.resolve("n1"));
        }

        try (Members restored = new Members(1, directory, App.class, "raftify.determinism.check=off").start()) {
            MeterRegistry meters = restored.bean("n1", MeterRegistry.class);
            awaitGauges(meters, Map.of("warnings", 1));

            restored.bean("n1", RaftNode.class).recover().join();
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(
                            () -> assertThat(restored.bean("n1", RaftNode.class).warnings())
                                    .containsOnlyKeys("paused"));
            awaitGauges(meters, Map.of("warnings", 1, "ready", 0));

            restored.bean("n1", RaftNode.class)
                    .resume(false, Duration.ofMinutes(1))
                    .join();
            awaitGauges(meters, Map.of("warnings", 0, "ready", 1));
        }
    }

    private static void awaitFailuresTolerated(int failures, int connected, MeterRegistry... members) {
        for (MeterRegistry meters : members) {
            awaitGauges(meters, Map.of("peer.connected", connected));
            awaitGauges(meters, Map.of("failures.tolerated", failures, "peer.connected", connected));
        }
    }

    private static void awaitGauges(MeterRegistry meters, Map<String, Integer> sums) {
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() ->
                        sums.forEach((name, sum) -> assertThat(meters.get("raftify." + name).gauges().stream()
                                        .mapToDouble(Gauge::value)
                                        .sum())
                                .as(name)
                                .isEqualTo(sum.doubleValue())));
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class App {

        @Bean
        Notes notes() {
            return new Notes();
        }

        @Bean
        Other other() {
            return new Other();
        }

        @Bean
        ObservationHandler<Observation.Context> recorder() {
            return new ObservationHandler<>() {
                @Override
                public boolean supportsContext(Observation.Context context) {
                    return String.valueOf(context.getName()).startsWith("raftify.");
                }

                @Override
                public void onStop(Observation.Context context) {
                    observed.add(context);
                    if (handlerFails) {
                        throw new IllegalStateException("broken handler");
                    }
                }
            };
        }
    }

    static class Notes {

        @ReplicatedState
        private final List<String> texts = new ArrayList<>();

        @ReplicatedCommand("notes.add")
        public int add(@IdempotencyKey String key, String text) {
            traces.add(MDC.get("traceId") + "/" + MDC.get("spanId"));
            texts.add(text);
            return texts.size() - 1;
        }

        @ReplicatedCommand("notes.addLater")
        public CompletableFuture<Boolean> addLater(String text) {
            return CompletableFuture.completedFuture(texts.add(text));
        }

        @ReplicatedQuery
        public void scan(Runnable work) {
            work.run();
        }

        @ReplicatedQuery(snapshot = true)
        public void report(Runnable work) {
            work.run();
        }

        @ReplicatedCommand("notes.work")
        public void work(String argument) throws InterruptedException {
            Thread.sleep(60);
        }

        @ReplicatedQuery
        public String get(int index) {
            return texts.get(index);
        }

        @ReplicatedQuery
        public CompletableFuture<Integer> countLater() {
            return CompletableFuture.completedFuture(texts.size());
        }
    }

    static class Other {

        @ReplicatedState
        private long count;

        @ReplicatedCommand("other.next")
        public long next() {
            return ++count;
        }
    }
}
