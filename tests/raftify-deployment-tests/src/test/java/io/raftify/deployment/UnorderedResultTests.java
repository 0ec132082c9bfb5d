package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A command returns {@code Set.of} and {@code Set.copyOf}, which iterate in another order in each JVM. */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class UnorderedResultTests {

    @Test
    void clusterServesAfterTheLossOfItsLeaderAndAfterCrashesOfAll() throws IOException {
        try (LedgerCluster cluster = new LedgerCluster("unordered-result", "raftify.election.timeout=2s")) {
            Build original = Build.compile(Set.of(), cluster.work);
            Build harmlessEdit = Build.compile(Set.of(Edit.NEW_COMMAND), cluster.work);
            cluster.start(original);

            Instance leader = cluster.leader();
            String first = answer(cluster, leader, "tag first");
            answer(cluster, leader, "tag second");
            leader.process.close();
            for (Instance survivor : cluster.members) {
                if (!survivor.equals(leader)) {
                    assertThat(answer(cluster, survivor, "tag first")).isEqualTo(first);
                }
            }

            killAllAndStart(cluster, original);
            String third = answer(cluster, leader, "tag third");
            // The query shows that every member has run the command.
            cluster.members.forEach(member -> answer(cluster, member, "READ NOTES"));

            killAllAndStart(cluster, harmlessEdit);
            for (Instance member : cluster.members) {
                assertThat(answer(cluster, member, "tag first")).isEqualTo(first);
                assertThat(answer(cluster, member, "tag third")).isEqualTo(third);
                assertThat(answer(cluster, member, "lines NOTES")).isEqualTo("first\nsecond\nthird");
            }
        }
    }

    private static void killAllAndStart(LedgerCluster cluster, Build build) {
        cluster.members.forEach(member -> member.process.kill());
        cluster.members.forEach(member -> member.process.awaitExit());
        cluster.members.forEach(member -> member.start(build));
        cluster.members.forEach(cluster::awaitReady);
    }

    /** Repeats a request until it gets an answer. */
    private static String answer(LedgerCluster cluster, Instance member, String request) {
        AtomicReference<Answer> last = new AtomicReference<>();
        cluster.await(member + " answers '" + request + "'", () -> {
            last.set(member.ask(request));
            return last.get().returned();
        });
        return last.get().text();
    }
}
