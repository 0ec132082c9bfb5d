package io.raftify.compatibility;

import static io.raftify.compatibility.TillCluster.NEW_FEE;
import static io.raftify.compatibility.TillCluster.OLD_FEE;
import static io.raftify.compatibility.TillCluster.patiently;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.ClusterChange;
import io.raftify.node.RaftException;
import io.raftify.node.RaftNode;
import io.raftify.node.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import org.springframework.test.util.ReflectionTestUtils;

/**
 * Records the data directories of clusters whose members disagree, as a crash or a stop would leave them. In each, {@code content.txt}
 * holds the state from which callers were answered. A recording fails unless its files have what its name claims.
 *
 * <p>Preview 5 also wrote unverified states to snapshots. In its recordings, the snapshot of n3 therefore has the wrong amount.
 */
final class DisagreementRecorder {

    /** n3 runs the new fee. Its snapshot is a copy of the leader's state. */
    static final String STANDBY = "standby";

    /** n3 runs the new fee. It computes a wrong amount for the last command, and has not yet compared that with the leader's. */
    static final String DOUBT = "doubt";

    /** n3 has computed a wrong amount. n2 is down, so no majority has said who is right. */
    static final String DISPUTE = "dispute";

    /** n2 has returned, and the majority has found that n3 is wrong. */
    static final String DIVERGED = "diverged";

    /** The leader has disabled {@code till.issue}, and the others have its state. */
    static final String DISABLED = "disabled";

    /** No member has a snapshot. Only the notes and seals in the log, and the replay records, show what callers were told. */
    static final String LOGGED = "logged";

    /** n2 is down and n3 runs the new fee, so n1 has held its answer until a seal. */
    static final String HELD = "held";

    /** n2 and n3 run the new fee, which decides. Each member's newest snapshot has the switch in its summary. */
    static final String SWITCHED = "switched";

    /** All members have stopped gracefully. The log of n1 ends with a charge that nobody has run, as their proofs show. */
    static final String UNEXPOSED = "unexposed";

    private static final String[] ALL = LocalCluster.MEMBERS.toArray(String[]::new);

    private final Path baseline;
    private final Path work;
    private final TillCluster cluster;

    private DisagreementRecorder(Path baseline, Path work, TillCluster cluster) {
        this.baseline = baseline;
        this.work = work;
        this.cluster = cluster;
    }

    static void record(Path testClasses, Path work, Path baseline) throws Exception {
        Path jar = Archives.write(baseline.resolve(TillCluster.JAR), Archives.read(testClasses, TillCluster.CLASSES));
        Map<String, Scenario> scenarios = Map.of(
                STANDBY, DisagreementRecorder::standby,
                DOUBT, DisagreementRecorder::doubt,
                DISPUTE, DisagreementRecorder::disputeAndVerdict,
                DISABLED, DisagreementRecorder::disabledCommand,
                LOGGED, DisagreementRecorder::withoutSnapshots,
                HELD, DisagreementRecorder::held,
                SWITCHED, DisagreementRecorder::switched,
                UNEXPOSED, DisagreementRecorder::unexposed);
        for (Map.Entry<String, Scenario> scenario : new TreeMap<>(scenarios).entrySet()) {
            Path members = work.resolve(scenario.getKey());
            try (TillCluster cluster = new TillCluster(jar, members)) {
                DisagreementRecorder recorder = new DisagreementRecorder(baseline, members, cluster);
                recorder.begin();
                scenario.getValue().run(recorder);
            }
        }
    }

    private interface Scenario {
        void run(DisagreementRecorder recorder) throws IOException;
    }

    /** All members agree on one charge, and have stored that they share the fee. */
    private void begin() {
        cluster.start(OLD_FEE, ALL);
        LocalCluster.MEMBERS.forEach(cluster::till);
        lead();
        cluster.charge("n1", "agreed");
        cluster.assertAnswer(cluster.content("n1"), ALL);
        for (String id : ALL) {
            patiently("the shared settings").until(() -> Files.exists(work.resolve(id + "/replay/shared-settings")));
        }
        assertThat(cluster.node("n1").formatLevel()).isEqualTo(Release.latest().formatLevel());
    }

    private void lead() {
        RaftNode first = cluster.node("n1");
        patiently("n1 leads").ignoreExceptions().until(() -> {
            if (first.status().role() != Role.LEADER) {
                first.change(ClusterChange.lead("n1"), LocalCluster.TIMEOUT).join();
            }
            return first.status().role() == Role.LEADER;
        });
    }

    private RaftNode deployOnThird() {
        cluster.stop("n3");
        cluster.start(NEW_FEE, "n3");
        cluster.assertAnswer(cluster.content("n1"), "n3");
        RaftNode leader = cluster.node("n1");
        patiently("n3 counts as another build")
                .untilAsserted(() -> assertThat(leader.deployment().builds().get("n3"))
                        .isNotNull()
                        .isNotEqualTo(leader.deployment().deciding()));
        return cluster.node("n3");
    }

    private void standby() throws IOException {
        RaftNode third = deployOnThird();
        assertThat(cluster.charge("n3", "copied")).isEqualTo(OLD_FEE);
        patiently("n3 stands by").until(() -> third.deployment().standbys().contains("n3"));
        cluster.assertAnswer(cluster.content("n1"), "n3");
        assertThat(cluster.charge("n3", "logged")).isEqualTo(OLD_FEE);
        cluster.assertAnswer(cluster.content("n1"), ALL);
        DataRecorder.snapshot(third);

        assertThat(third.deployment().standbys()).containsExactly("n3");
        assertThat(dump(save(STANDBY), "n3")).contains(charge("copied", OLD_FEE), charge("logged", OLD_FEE));
    }

    /** The files are saved while n3 is inside the command, so that it has not compared its result. */
    private void doubt() throws IOException {
        deployOnThird();
        Semaphore turnstile = (Semaphore) requireNonNull(ReflectionTestUtils.getField(cluster.till("n3"), "turnstile"));
        turnstile.acquireUninterruptibly();
        try {
            cluster.call("n1", "chargeSilently", "unverified");
            patiently("n3 runs the command").until(turnstile::hasQueuedThreads);

            assertThat(dump(save(DOUBT), "n3")).contains(logged("unverified"));
        } finally {
            turnstile.release();
        }
    }

    private void disputeAndVerdict() throws IOException {
        cluster.stop("n3");
        cluster.start(List.of("--raftify.repair.from-leader=false"), OLD_FEE, "n3");
        cluster.assertAnswer(cluster.content("n1"), "n3");
        RaftNode third = cluster.node("n3");
        cluster.stop("n2");
        ReflectionTestUtils.setField(cluster.till("n3"), "surcharge", 10L);
        cluster.call("n1", "chargeSilently", "disputed");
        patiently("the states differ").until(() -> third.warnings().containsKey("statesDiffer"));

        Path saved = save(DISPUTE);
        assertThat(dump(saved, "n3")).contains(logged("disputed"));
        assertThat(saved.resolve("n3/diverged/not-serving.txt")).doesNotExist();

        cluster.start(OLD_FEE, "n2");
        patiently("n3 stops serving")
                .until(() -> ((Set<?>) InternalCalls.call(cluster.node("n1"), "divergedPeers")).contains("n3"));
        cluster.assertAnswer(cluster.content("n1"), "n2");

        assertThat(save(DIVERGED).resolve("n3/diverged/not-serving.txt"))
                .content()
                .contains("differs from that of");
    }

    private void disabledCommand() throws IOException {
        String number = cluster.call("n1", "issue", "first");
        for (String id : ALL) {
            patiently(id + " is repaired")
                    .until(() -> cluster.node(id).warnings().containsKey("commandsDisabled")
                            && cluster.call(id, "content").contains(number)
                            && Files.exists(work.resolve(id + "/diverged/disabled-commands")));
            DataRecorder.snapshot(cluster.node(id));
        }
        cluster.charge("n1", "later");
        cluster.assertAnswer(cluster.content("n1"), ALL);

        Path saved = save(DISABLED);
        for (String id : ALL) {
            assertThat(DataRecorder.text(saved, id + "/diverged/disabled-commands"))
                    .contains("till.issue");
            assertThat(dump(saved, id)).contains(number);
        }
    }

    private void withoutSnapshots() throws IOException {
        cluster.charge("n1", "logged");
        cluster.assertAnswer(cluster.content("n1"), ALL);

        Path saved = save(LOGGED);
        for (String id : ALL) {
            assertThat(dump(saved, id)).contains(logged("agreed"), logged("logged"));
            assertThat(DataRecorder.text(saved, id + "/replay/\\d+\\.v1")).isNotEmpty();
        }
    }

    private void held() throws IOException {
        deployOnThird();
        cluster.stop("n2");
        assertThat(cluster.charge("n1", "held")).isEqualTo(OLD_FEE);
        cluster.assertAnswer(cluster.content("n1"), "n3");

        assertThat(dump(save(HELD), "n2")).doesNotContain("held");
    }

    private void switched() throws IOException {
        RaftNode third = deployOnThird();
        cluster.stop("n2");
        cluster.start(NEW_FEE, "n2");
        patiently("the new fee decides")
                .untilAsserted(() -> assertThat(third.deployment().deciding())
                        .isEqualTo(third.deployment().builds().get("n3")));
        assertThat(cluster.charge("n3", "switched")).isEqualTo(NEW_FEE);
        cluster.assertAnswer(cluster.content("n3"), ALL);
        for (String id : ALL) {
            DataRecorder.snapshot(cluster.node(id));
        }

        Path saved = save(SWITCHED);
        for (String id : ALL) {
            assertThat(dump(saved, id)).contains(charge("agreed", OLD_FEE), charge("switched", NEW_FEE));
        }
    }

    private void unexposed() throws IOException {
        String content = cluster.content("n1");
        RaftNode first = cluster.node("n1");
        Object till = cluster.till("n1");
        cluster.stop("n3");
        cluster.stop("n2");
        long lastIndex = first.status().lastIndex();
        CompletableFuture<?> call =
                CompletableFuture.runAsync(() -> ReflectionTestUtils.invokeMethod(till, "charge", "in-flight"));
        patiently("n1 appends the charge").until(() -> first.status().lastIndex() > lastIndex);
        cluster.stop("n1");
        assertThat(call)
                .failsWithin(LocalCluster.TIMEOUT)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(RaftException.class);

        Path saved = save(UNEXPOSED, content);
        assertThat(dump(saved, "n1")).contains(logged("in-flight"));
        for (String id : ALL) {
            assertThat(saved.resolve(id).resolve(DataRecorder.PROOF_FILE)).isNotEmptyFile();
        }
    }

    private Path save(String name) throws IOException {
        return save(name, cluster.content("n1"));
    }

    /** Stores the directories in the baseline, and returns a copy of what was stored. */
    private Path save(String name, String content) throws IOException {
        Path directory = Files.createDirectories(baseline.resolve(name));
        Files.writeString(directory.resolve("content.txt"), content + "\n");
        Path archive = DataRecorder.saveAtRest(work, directory.resolve("members.zip"));
        Path copy = work.resolveSibling(name + "-saved");
        Archives.extract(archive, copy);
        for (String id : ALL) {
            assertThat(CliFacts.run("verify", copy.resolve(id).toString())).isNotEmpty();
        }
        return copy;
    }

    private static String dump(Path members, String id) {
        return CliFacts.run("dump", "--commands", members.resolve(id).toString());
    }

    private static String charge(String order, long amount) {
        return "\"key\":\"" + order + "\",\"value\":" + amount + "}";
    }

    /** A command in the log after the snapshot. */
    private static String logged(String order) {
        return "\"arguments\":[\"" + order + "\"]";
    }
}
