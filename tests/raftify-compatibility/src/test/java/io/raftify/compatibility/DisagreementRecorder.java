package io.raftify.compatibility;

import static io.raftify.compatibility.TillCluster.NEW_FEE;
import static io.raftify.compatibility.TillCluster.OLD_FEE;
import static io.raftify.compatibility.TillCluster.patiently;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.ClusterChange;
import io.raftify.node.RaftNode;
import io.raftify.node.Role;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.springframework.test.util.ReflectionTestUtils;

/**
 * Records the data directories of clusters whose members disagree, as a crash would leave them. In each, n1 is the leader, and
 * {@code content.txt} holds the state from which callers were answered. A recording fails unless its files have what its name claims.
 */
final class DisagreementRecorder {

    /** n3 runs the new fee. Its snapshot is a copy of the leader's state, and its log has later commands. */
    static final String STANDBY = "standby";

    /** n3 runs the new fee. Its snapshot has a wrong amount, which it had not yet compared with the leader's. */
    static final String DOUBT = "doubt";

    /** The snapshot of n3 has a wrong amount. n2 is down, so no majority has said who is right. */
    static final String DISPUTE = "dispute";

    /** n2 has returned, and the majority has found that n3 is wrong. */
    static final String DIVERGED = "diverged";

    /** The leader has disabled {@code till.issue}, and has repaired the others. */
    static final String DISABLED = "disabled";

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
                DISABLED, DisagreementRecorder::disabledCommand);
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
        DataRecorder.snapshot(third);
        assertThat(cluster.charge("n3", "logged")).isEqualTo(OLD_FEE);
        cluster.assertAnswer(cluster.content("n1"), ALL);

        assertThat(third.deployment().standbys()).containsExactly("n3");
        Path saved = save(STANDBY);
        assertThat(dump(saved, "n3")).contains(charge("copied", OLD_FEE)).doesNotContain(charge("logged", OLD_FEE));
        assertThat(dump(saved, "n3")).as("the log after the snapshot").contains("\"logged\"");
    }

    /** The snapshot is requested while n3 is inside the command, so that it precedes the comparison of digests. */
    private void doubt() throws IOException {
        RaftNode third = deployOnThird();
        // A snapshot needs an entry after the previous one, and this retry changes nothing.
        cluster.charge("n3", "agreed");
        List<CompletableFuture<Long>> snapshot = new ArrayList<>();
        long command = chargeOnThird("unverified", () -> snapshot.add(third.snapshot()));
        assertThat(snapshot.get(0).join()).isGreaterThanOrEqualTo(command);

        Path saved = save(DOUBT);
        assertThat(dump(saved, "n3")).contains(charge("unverified", NEW_FEE));
        assertDoubts(saved, command, Doubt.OTHER_BUILD);
    }

    /** Calls the leader, runs the action while n3 is inside that command, and returns the command's index. */
    private long chargeOnThird(String order, Runnable action) {
        Semaphore turnstile = (Semaphore) requireNonNull(ReflectionTestUtils.getField(cluster.till("n3"), "turnstile"));
        turnstile.acquireUninterruptibly();
        try {
            cluster.call("n1", "chargeSilently", order);
            patiently("n3 runs the command").until(turnstile::hasQueuedThreads);
            action.run();
            return cluster.node("n3").applyingIndex();
        } finally {
            turnstile.release();
        }
    }

    private void disputeAndVerdict() throws IOException {
        RaftNode third = cluster.node("n3");
        cluster.stop("n2");
        ReflectionTestUtils.setField(cluster.till("n3"), "surcharge", 10L);
        long command = chargeOnThird("disputed", () -> {});
        patiently("the states differ").until(() -> third.warnings().containsKey("statesDiffer"));
        third.snapshot().join();
        DataRecorder.snapshot(cluster.node("n1"));

        Path saved = save(DISPUTE);
        assertThat(dump(saved, "n3")).contains(charge("disputed", OLD_FEE + 10));
        assertThat(saved.resolve("n3/diverged/not-serving.txt")).doesNotExist();
        assertDoubts(saved, command, Doubt.UNMATCHED);

        cluster.start(OLD_FEE, "n2");
        patiently("n3 stops serving")
                .until(() -> cluster.node("n1").divergedPeers().contains("n3"));
        cluster.assertAnswer(cluster.content("n1"), "n2");

        saved = save(DIVERGED);
        assertThat(dump(saved, "n3")).contains(charge("disputed", OLD_FEE + 10));
        assertThat(saved.resolve("n3/diverged/not-serving.txt")).content().contains("differs from that of");
    }

    private void disabledCommand() throws IOException {
        String number = cluster.call("n1", "issue", "first");
        for (String id : ALL) {
            patiently(id + " is repaired")
                    .until(() -> cluster.node(id).warnings().containsKey("commandsDisabled")
                            && cluster.call(id, "content").contains(number)
                            && Files.exists(work.resolve(id + "/diverged/disabled-commands")));
        }
        cluster.charge("n1", "later");
        cluster.assertAnswer(cluster.content("n1"), ALL);

        Path saved = save(DISABLED);
        for (String id : ALL) {
            assertThat(DataRecorder.text(saved, id + "/diverged/disabled-commands"))
                    .contains("till.issue");
            assertThat(dump(saved, id)).contains(number);
        }
        assertThat(saved.resolve("n3/repair/1/cause.txt")).content().contains("the leader chose");
    }

    /** Stores the directories in the baseline, and returns a copy of what was stored. */
    private Path save(String name) throws IOException {
        Path directory = Files.createDirectories(baseline.resolve(name));
        assertThat(cluster.node("n1").status().role()).isEqualTo(Role.LEADER);
        Files.writeString(directory.resolve("content.txt"), cluster.content("n1") + "\n");
        Path archive = directory.resolve("members.zip");
        // Two equal readings show that no member was writing.
        patiently("the files are at rest").ignoreExceptions().until(() -> {
            byte[] first = Files.readAllBytes(Archives.write(archive, DataRecorder.readMembers(work)));
            return Arrays.equals(first, Files.readAllBytes(Archives.write(archive, DataRecorder.readMembers(work))));
        });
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

    /** The positions of two numbers in the trailer of a snapshot, which begins with the index of the last command. */
    private enum Doubt {
        OTHER_BUILD(3),
        UNMATCHED(4);

        private static final int VERIFIED = 2;

        private final int position;

        Doubt(int position) {
            this.position = position;
        }
    }

    /** No public API shows a stored doubt, so this searches the snapshot of n3 for the trailer. */
    private static void assertDoubts(Path members, long command, Doubt doubt) throws IOException {
        List<byte[]> states =
                List.copyOf(Archives.read(members, name -> name.matches("n3/snapshots/snapshot_\\d+/state"))
                        .values());
        assertThat(states).hasSize(1);
        ByteBuffer state = ByteBuffer.wrap(states.get(0));
        assertThat(IntStream.rangeClosed(0, state.limit() - 5 * Long.BYTES))
                .as("the offsets of a trailer with a doubt about entry %s", command)
                .filteredOn(start -> {
                    long verified = state.getLong(start + Doubt.VERIFIED * Long.BYTES);
                    long doubted = state.getLong(start + doubt.position * Long.BYTES);
                    return state.getLong(start) == command && verified > 0 && verified < doubted && doubted == command;
                })
                .hasSize(1);
    }
}
