package io.raftify.cli;

import static io.raftify.cli.DataDirectories.migrateCluster;
import static io.raftify.cli.DataDirectories.succeeds;
import static io.raftify.cli.DataDirectories.unpack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftify.member.FreePorts;
import io.raftify.node.IdempotencyKeyReusedException;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.replication.CommandOutcomes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.util.FileSystemUtils;

/** Three members of preview 1: n1 has no snapshot, n2 an early one, n3 one that covers its whole log. */
@Tag("extended")
class MigratedClusterTests {

    private static final String NO_WEB = "--spring.main.web-application-type=none";

    @TempDir
    Path directory;

    private Path data;
    private String recordedState;

    @BeforeEach
    void migrate() throws IOException {
        Path old = unpack("ledger", directory.resolve("old"));
        recordedState = Files.readString(old.resolve("state.txt"));
        data = migrateCluster(old, directory.resolve("new"));
    }

    private LocalCluster start() {
        return new LocalCluster(
                LocalCluster.LedgerApplication.class, data, FreePorts.find(3), NO_WEB, "--raftify.format.max-level=4");
    }

    @Test
    void migrationPrintsTheStepForLevel4() {
        Path old = directory.resolve("old").resolve("n3");

        assertThat(succeeds("migrate", old, directory.resolve("again")).out()).contains("raftify.format.max-level=4");
        assertThat(succeeds("migrate", data.resolve("n3"), directory.resolve("other store"))
                        .out())
                .doesNotContain("max-level");
    }

    @Test
    void membersNeedTheLevelOnlyForTheirFirstStart() {
        try (LocalCluster cluster =
                new LocalCluster(LocalCluster.LedgerApplication.class, data, FreePorts.find(3), NO_WEB)) {
            for (String id : LocalCluster.IDS) {
                assertThatThrownBy(() -> cluster.member(id))
                        .as(id)
                        .hasStackTraceContaining("at format level 1")
                        .hasStackTraceContaining("raftify.format.max-level=4");
            }
        }

        try (LocalCluster cluster = start()) {
            assertState(cluster, recordedState);
            for (String id : LocalCluster.IDS) {
                RaftNode node = cluster.member(id).getBean(RaftNode.class);
                await().atMost(Duration.ofMinutes(1)).until(() -> node.formatLevel() == 4);
            }
        }

        try (LocalCluster cluster =
                new LocalCluster(LocalCluster.LedgerApplication.class, data, FreePorts.find(3), NO_WEB)) {
            assertRetriesChangeNothing(cluster);
        }
    }

    @Test
    void membersReachTheRecordedStateAndRecognizeOldCalls() throws Exception {
        try (LocalCluster cluster = start()) {
            assertState(cluster, recordedState);
            assertRetriesChangeNothing(cluster);

            CommandOutcomes outcomes = cluster.member("n1").getBean(CommandOutcomes.class);
            assertThat(outcomes.resolve("8-2")).asString().startsWith("8-2 14 ").isSubstringOf(recordedState);
            assertThatThrownBy(() -> outcomes.resolve("8-3")).isInstanceOf(ProposalRejectedException.class);
            assertThatThrownBy(() -> outcomes.resolve("9-1")).isInstanceOf(OutcomeUnknownException.class);

            Ledger ledger = cluster.member("n2").getBean(Ledger.class);
            assertThat(ledger.pay("expired", 1, Set.of())).isEqualTo(1116);
            assertThat(ledger.pay("expired", 1, Set.of())).isEqualTo(1116);
            assertState(cluster, ledger.state());
        }
    }

    @Test
    void membersWithAWrappedStateMachineRecognizeOldKeys() {
        try (LocalCluster cluster = new LocalCluster(
                WrappedApplication.class, data, FreePorts.find(3), NO_WEB, "--raftify.format.max-level=4")) {
            assertRetriesChangeNothing(cluster);
        }
    }

    /** Its wrapper forwards every method of {@link StateMachine}, and implements nothing else. */
    @Import(LocalCluster.LedgerApplication.class)
    static class WrappedApplication {

        @Bean
        RaftNode raftNode(RaftNodeSettings settings, StateMachine ofBeans) {
            return RaftNode.create(
                    settings, ProxyFactory.getProxy(StateMachine.class, new SingletonTargetSource(ofBeans)));
        }
    }

    @Tag("slow")
    @Test
    void oldKeysSurviveNewSnapshotsAndReachAnEmptyMember() throws Exception {
        try (LocalCluster cluster = start()) {
            assertRetriesChangeNothing(cluster);
            LocalCluster.IDS.forEach(
                    id -> cluster.member(id).getBean(RaftNode.class).snapshot().join());
        }
        FileSystemUtils.deleteRecursively(data.resolve("n2"));
        try (LocalCluster cluster = start()) {
            assertRetriesChangeNothing(cluster);
        }
    }

    @Tag("slow")
    @Test
    void memberThatCannotBeMigratedRejoinsEmpty() throws Exception {
        FileSystemUtils.deleteRecursively(data.resolve("n1"));
        try (LocalCluster cluster = start()) {
            assertRetriesChangeNothing(cluster);
        }
    }

    private void assertRetriesChangeNothing(LocalCluster cluster) {
        Ledger ledger = cluster.member("n3").getBean(Ledger.class);
        assertThat(ledger.pay("early", 10, Set.of("a", "b"))).isEqualTo(13);
        assertThat(ledger.pay("used-again", 2, Set.of())).isEqualTo(15);
        assertThat(ledger.pay("late", 100, Set.of("c"))).isEqualTo(115);
        for (String key : List.of("early", "late")) {
            assertThatThrownBy(() -> ledger.pay(key, 7, Set.of())).isInstanceOf(IdempotencyKeyReusedException.class);
            assertThatThrownBy(() -> ledger.pay(key + "-failure", -500, Set.of()))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("overdrawn by " + key + "-failure");
        }
        assertThatThrownBy(() -> ledger.hang("hung")).hasMessageContaining("gave it up");
        assertState(cluster, recordedState);
    }

    private static void assertState(LocalCluster cluster, String expected) {
        for (String id : LocalCluster.IDS) {
            assertThat(cluster.member(id).getBean(Ledger.class).state()).as(id).isEqualTo(expected);
        }
    }
}
