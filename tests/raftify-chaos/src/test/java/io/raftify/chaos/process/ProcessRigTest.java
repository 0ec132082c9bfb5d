package io.raftify.chaos.process;

import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rig (b): processes on loopback, killed and paused. */
@Tag("slow")
class ProcessRigTest {

    @Test
    void killed_and_paused_members_lose_nothing_and_lie_to_nobody() throws Exception {
        ProcessRounds.of(Duration.ofMillis(3000))
                .play(
                        "loopback",
                        new Loopback(3, Files.createTempDirectory("chaos")),
                        cluster -> new ProcessFaults(cluster).all());
    }

    @Test
    void callsThroughClientProcessesAreLinearizable() throws Exception {
        Hosts hosts = new LoopbackWithClients(Files.createTempDirectory("chaos"));
        new ProcessRounds(600, Duration.ofMillis(200), Duration.ofSeconds(3), Duration.ofSeconds(45))
                .play("clients", hosts, cluster -> List.of(new ProcessFaults(cluster).withClients(hosts.clients())));
    }

    @Test
    void storedMapAndIndexSurviveKillsDuringCompaction() throws Exception {
        ProcessRounds.of(Duration.ofMillis(3000))
                .play(
                        "compaction",
                        new Loopback(3, Files.createTempDirectory("chaos")),
                        cluster -> List.of(new ProcessFaults(cluster).killedWhileCompacting()));
    }
}
