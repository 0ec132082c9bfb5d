package io.raftify.member.dedup;

import static io.raftify.member.TestCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftify.internal.KeptChangesPart;
import io.raftify.member.Ledger;
import io.raftify.member.TestCluster;
import io.raftify.member.common.FormatLevel;
import io.raftify.member.wire.Entry;
import io.raftify.node.FormatStatus;
import io.raftify.node.InvalidSettingException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.UnsupportedEntryException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class FormatLevelTests {

    @Test
    void newClusterStartsAtTheHighestLevelWithoutAnExtraEntry(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(3, directory).startAll()) {
            assertThat(cluster.leader().node.formatStatus().upgradePending()).isFalse();
            cluster.follower().write("first");
            cluster.awaitAgreement("first");
            for (TestCluster.Member member : cluster.running()) {
                assertThat(member.node.formatStatus()).isEqualTo(new FormatStatus(5, 5, false, List.of(), List.of()));
                assertThat(member.logged()).allMatch(entry -> entry.isEmpty() || entry.contains("first"));
            }
            assertThat(cluster.follower().node.upgradeFormat(DEADLINE).join()).isFalse();
        }
    }

    @Test
    void limitBelowTheLowestLevelIsRefused(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            cluster.beforeStart(member -> member.node.limitFormatLevel(3));

            assertThatThrownBy(() -> cluster.start("n1"))
                    .isInstanceOf(InvalidSettingException.class)
                    .hasMessageContainingAll("is 3", "raftify.format.max-level=4");
        }
    }

    @Test
    @Tag("slow")
    void upgradeNeedsEveryMemberAndSurvivesRestarts(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(3, directory)
                .beforeStart(member -> member.node.limitFormatLevel(member.name.equals("n3") ? 4 : 5))
                .startAll()) {
            TestCluster.Member n2 = cluster.member("n2");
            n2.write("mixed");
            await().atMost(DEADLINE)
                    .until(n2.node::formatStatus, new FormatStatus(4, 5, true, List.of("n3"), List.of())::equals);
            assertThat(n2.node.operatorWarnings().get("upgradePending"))
                    .contains(
                            "format level 4, so it lacks these features: atomic by default, dead letters of timers, abstract exception fields, named journal positions, exact unmodifiable collections, digests without sharing.",
                            "level 5 yet: n3",
                            "raftify upgrade");
            await().atMost(DEADLINE).untilAsserted(() -> assertRejected(n2, "n3 supports only level 4"));
            cluster.stop("n3");
            assertRejected(n2, "n3 does not answer");

            cluster.beforeStart(member -> {}).start("n3");
            await().atMost(DEADLINE)
                    .until(n2.node::formatStatus, new FormatStatus(4, 5, true, List.of(), List.of())::equals);
            n2.write("deployed");
            restartAll(cluster);
            cluster.follower().write("restarted");
            cluster.awaitAgreement("restarted");
            assertThat(cluster.running()).allMatch(member -> member.node.formatLevel() == 4);

            await().atMost(DEADLINE)
                    .ignoreExceptions()
                    .until(() -> cluster.follower().node.upgradeFormat(DEADLINE).join());
            cluster.leader().node.snapshot().join();
            restartAll(cluster);
            for (TestCluster.Member member : cluster.running()) {
                assertThat(member.read()).containsExactly("mixed", "deployed", "restarted");
                assertThat(member.node.formatLevel()).isEqualTo(5);
                assertThat(member.node.warnings()).doesNotContainKey("upgradePending");
            }
        }
    }

    @Test
    @Tag("slow")
    void keptChangesOfAnyMemberNeedAConfirmation(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(3, directory)
                .beforeStart(member -> member.node.limitFormatLevel(4))
                .startAll()) {
            cluster.leader().write("old");
            restartAll(cluster.beforeStart(member -> {}));
            TestCluster.Member n1 = cluster.member("n1");
            await().atMost(DEADLINE)
                    .until(n1.node::formatStatus, new FormatStatus(4, 5, true, List.of(), List.of())::equals);

            cluster.member("n3").node.announce(KeptChangesPart.NAME, KeptChangesPart.write(List.of("a", "b")));
            assertRejected(n1, "on n3: b");
            n1.node.announce(KeptChangesPart.NAME, KeptChangesPart.write(List.of("a")));
            assertThat(n1.node.formatStatus().keptChanges()).containsExactly("a", "on n3: b");
            assertThat(n1.node.operatorWarnings().get("upgradePending")).contains("First review the commands");

            assertThat(n1.node.upgradeFormat(DEADLINE, true).join()).isTrue();
            assertThat(n1.node.formatStatus()).isEqualTo(new FormatStatus(5, 5, false, List.of(), List.of()));
        }
    }

    @Test
    @Tag("slow")
    void memberLimitedToALevelHoldsTheClusterThere(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(3, directory)
                .withHighestLevel(6)
                .beforeStart(member -> member.node.limitFormatLevel(member.name.equals("n3") ? 5 : 6))
                .startAll()) {
            TestCluster.Member n2 = cluster.member("n2");
            n2.write("mixed");
            await().atMost(DEADLINE).untilAsserted(() -> assertRejected(n2, "n3 supports only level 5"));
            await().atMost(DEADLINE)
                    .until(n2.node::formatStatus, new FormatStatus(5, 6, true, List.of("n3"), List.of())::equals);
            await().atMost(DEADLINE)
                    .until(
                            cluster.member("n3").node::formatStatus,
                            new FormatStatus(5, 5, false, List.of(), List.of())::equals);

            cluster.stop("n3");
            cluster.beforeStart(member -> {}).start("n3");
            await().atMost(DEADLINE).ignoreExceptions().untilAsserted(() -> {
                n2.node.upgradeFormat(DEADLINE).join();
                assertThat(cluster.running()).allMatch(member -> member.node.formatLevel() == 6);
            });
        }
    }

    @Test
    @Tag("slow")
    void newClusterStartsAtTheHighestLevelWithoutALateFounder(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.of(
                3,
                directory,
                settings -> settings.storageType("memory")
                        .dataDir(null)
                        .electionTimeout(TestCluster.PATIENT_ELECTION_TIMEOUT))) {
            cluster.start("n1");
            cluster.start("n2").write("early");
            assertThat(cluster.leader().node.formatLevel()).isEqualTo(5);

            cluster.start("n3").write("complete");
            cluster.awaitAgreement("complete");
            assertThat(cluster.running()).allMatch(member -> member.node.formatLevel() == 5);
        }
    }

    @Test
    void unsupportedLevelIsRejectedBeforeAnythingChanges() throws IOException {
        Ledger ledger = new Ledger();
        ExactlyOnce state = new ExactlyOnce(ledger);
        assertThatThrownBy(() -> state.apply(1, 1, entry(6)))
                .isInstanceOf(UnsupportedEntryException.class)
                .hasMessageContaining("needs format level 6");
        assertThat(ledger.lines()).isEmpty();
        assertThat(state.logTime()).isZero();

        state.apply(1, 1, entry(2));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        state.snapshot().writeTo(snapshot);
        FormatLevel limited = new FormatLevel(1);
        assertThatThrownBy(() -> limited.restore(() -> new ByteArrayInputStream(snapshot.toByteArray()), rest -> {}))
                .isInstanceOf(UnsupportedEntryException.class);
        assertThat(limited.current()).isEqualTo(1);
    }

    @Test
    void malformedPrefixIsRejected() {
        long seed = Long.getLong("raftify.test.seed", 1);
        Random random = new Random(seed);
        FormatLevel level = new FormatLevel(2);
        for (int round = 0; round < 200; round++) {
            byte[] bytes = new byte[1 + random.nextInt(12)];
            random.nextBytes(bytes);
            bytes[0] |= Byte.MIN_VALUE;
            assertThatThrownBy(() -> level.restore(() -> new ByteArrayInputStream(bytes), rest -> {}), "seed %d", seed)
                    .isInstanceOf(IOException.class);
        }
        assertThat(level.current()).isEqualTo(1);
    }

    private static ByteBuffer entry(int level) {
        Entry entry = Entry.newBuilder()
                .setProposedAtMillis(1_000)
                .setSequence(1)
                .setCommand(ByteString.copyFromUtf8("line"))
                .build();
        return ByteBuffer.wrap(FormatLevel.stamp(entry.toByteArray(), level, false));
    }

    private static void assertRejected(TestCluster.Member member, String cause) {
        assertThatThrownBy(() -> member.node.upgradeFormat(DEADLINE).join())
                .hasCauseInstanceOf(ProposalRejectedException.class)
                .hasMessageContaining(cause);
    }

    private static void restartAll(TestCluster cluster) {
        cluster.names().forEach(cluster::stop);
        cluster.startAll();
    }
}
