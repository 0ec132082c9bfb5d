package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A member with a heap of 256 MB returns with a new build, after it has missed commands that write 300 MB of rows. */
@Tag("slow")
@Timeout(600)
class MissedRowsTests {

    private static final int COMMANDS = 6_000;
    private static final int COMMANDS_PER_REQUEST = 100;
    private static final int ROW_BYTES = 50_000;

    @Test
    void buildWithTheSameResultsBecomesReady() throws IOException {
        returnWith(Edit.REFACTORING, "stopped", MissedRowsTests::stop);
    }

    @Test
    void buildThatChangesResultsBecomesReady() throws IOException {
        returnWith(Edit.RESULT, "stopped", MissedRowsTests::stop);
    }

    /** No transfer paces this member, so it passes over the whole log before it applies an entry. */
    @Test
    void memberThatHasStoredTheCommandsBecomesReady() throws IOException {
        returnWith(Edit.REFACTORING, "in-query", member -> member.require("begin-query"));
    }

    private static void stop(Instance member) {
        member.drainAndTerminate();
        member.process.awaitExit();
    }

    private static void returnWith(Edit edit, String name, Consumer<Instance> holdUp) throws IOException {
        try (LedgerCluster cluster = new LedgerCluster(
                "missed-rows-" + name + "-" + edit,
                "ledger.history=true",
                "ledger.bulk=true",
                "ledger.history-padding=" + ROW_BYTES)) {
            Build next = Build.compile(Set.of(edit), cluster.work);
            cluster.start(Build.compile(Set.of(), cluster.work));
            cluster.members.forEach(member -> member.require("work false"));
            Instance leader = cluster.leader();
            Instance returning = cluster.members.stream()
                    .filter(member -> !member.equals(leader))
                    .findFirst()
                    .orElseThrow();
            leader.require("history " + COMMANDS_PER_REQUEST);
            holdUp.accept(returning);
            for (int written = 0; written < COMMANDS; written += COMMANDS_PER_REQUEST) {
                leader.require("history " + COMMANDS_PER_REQUEST);
            }
            cluster.log(returning + " has missed " + COMMANDS + " commands");

            returning.process.close();
            returning.start(next);

            cluster.await(
                    returning + " answers", () -> returning.ask("work false").returned());
            cluster.await(returning + " is ready", () -> {
                assertThat(returning.process.log()).content().doesNotContain("OutOfMemoryError");
                return returning.status().ready();
            });
            cluster.log(returning + " is ready");
            int total = COMMANDS + COMMANDS_PER_REQUEST;
            assertThat(returning.require("history-sizes")).isEqualTo(total + " " + total);
        }
    }
}
