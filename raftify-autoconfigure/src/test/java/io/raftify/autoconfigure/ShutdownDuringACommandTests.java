package io.raftify.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.autoconfigure.Inventories.Inventory;
import io.raftify.autoconfigure.Inventories.Original;
import io.raftify.autoconfigure.Inventories.Validating;
import io.raftify.replication.CommandInProgress;
import io.raftify.replication.ReplicatedStateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A graceful shutdown begins 1.6 s into a slow command. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ShutdownDuringACommandTests {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SLOW_QUANTITY = 7;

    private static volatile CompletableFuture<Boolean> released;

    @TempDir
    Path directory;

    private Members members;

    static class Slow extends Original {
        @Override
        int accepted(int quantity) {
            if (quantity == SLOW_QUANTITY) {
                released.join();
            }
            return quantity;
        }
    }

    @BeforeEach
    void create() {
        released = new CompletableFuture<>();
        members = new Members(1, directory, Inventories.App.class, "raftify.determinism.check=off");
    }

    @AfterEach
    void stop() {
        released.complete(true);
        members.close();
    }

    @Test
    void theSnapshotWaitsForTheCommandAndTheNextVersionServes(CapturedOutput output) {
        ReplicatedStateMachine machine = beginSlowCommand();
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(members::close, task -> new Thread(task).start());
        awaitRunningFor(machine, Duration.ofSeconds(4));
        released.complete(true);
        stopped.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();

        assertThat(output).contains("Wrote a snapshot").doesNotContain("No snapshot was written");
        Inventories.deploy(members, "n1", Validating.class);
        assertThat(members.start("n1").getBean(Inventory.class).available("pen"))
                .isEqualTo(500 + SLOW_QUANTITY);
    }

    @Test
    void aCommandThatOutlastsTheShutdownTimeoutIsNamed(CapturedOutput output) {
        beginSlowCommand("raftify.snapshot.shutdown-timeout=500ms");
        assertWarning(output, "the command 'inventory.add' takes longer than raftify.snapshot.shutdown-timeout");
    }

    @Test
    void aStuckCommandIsNotAwaited(CapturedOutput output) {
        beginSlowCommand("raftify.proposal.timeout=1500ms", "raftify.snapshot.shutdown-timeout=10m");
        assertWarning(output, "a command has been in progress for longer than raftify.proposal.timeout");
    }

    private void assertWarning(CapturedOutput output, String cause) {
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(members::close, task -> new Thread(task).start());
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(output).contains("No snapshot was written at shutdown: " + cause));
        released.complete(true);
        stopped.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }

    private ReplicatedStateMachine beginSlowCommand(String... properties) {
        Inventories.deploy(members, "n1", Slow.class, properties);
        Inventory inventory = members.start("n1").getBean(Inventory.class);
        inventory.add("pen", 500);
        var unused = CompletableFuture.supplyAsync(
                () -> inventory.add("pen", SLOW_QUANTITY), task -> new Thread(task).start());
        ReplicatedStateMachine machine = members.bean("n1", ReplicatedStateMachine.class);
        awaitRunningFor(machine, Duration.ofMillis(1_600));
        return machine;
    }

    private static void awaitRunningFor(ReplicatedStateMachine machine, Duration duration) {
        await().atMost(PATIENCE).until(() -> {
            CommandInProgress running = machine.inProgress();
            return running != null && running.duration().compareTo(duration) >= 0;
        });
    }
}
