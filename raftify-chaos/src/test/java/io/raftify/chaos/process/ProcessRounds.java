package io.raftify.chaos.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.raftify.chaos.round.Fault;
import io.raftify.chaos.round.Leaders;
import io.raftify.chaos.round.Round;
import io.raftify.chaos.round.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What the rigs have in common whose members are processes. */
record ProcessRounds(int callsPerSecond, Duration shortestFault, Duration longestFault, Duration round) {

    /** Faults of up to so long, in rounds that leave killed members the time to come back: they are whole applications. */
    static ProcessRounds of(Duration longestFault) {
        return new ProcessRounds(600, Duration.ofMillis(200), longestFault, Duration.ofSeconds(15));
    }

    /** Skips a test whose machine lacks something, not without a word. */
    static void need(String rig, @Nullable String missing) {
        if (missing != null) {
            System.err.println(rig.toUpperCase(Locale.ROOT) + " WAS NOT RUN: " + missing);
            abort(rig + " was not run: " + missing);
        }
    }

    /** @param rig its name in properties and in the output */
    void play(String rig, Hosts hosts, Function<ProcessCluster, List<Fault>> faults) throws IOException {
        Leaders leaders = new Leaders();
        try (ProcessCluster cluster = new ProcessCluster(hosts, leaders)) {
            Round.Plan plan = new Round.Plan(
                    faults.apply(cluster), 8, callsPerSecond, Loopback.DEADLINE, shortestFault, longestFault);
            Rounds.of(rig).play(seed -> new Round(seed, plan, round).play(cluster, leaders));
            // At format level 1, or without LMDB, the stored map would have been in the heap.
            assertThat(cluster.members())
                    .anySatisfy(
                            member -> assertThat(cluster.process(member).data().resolve("tables"))
                                    .isDirectoryContaining("glob:**.lmdb"));
        }
    }
}
