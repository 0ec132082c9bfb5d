package io.raftify.chaos.process;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.raftify.chaos.round.Await;
import io.raftify.chaos.round.Fault;
import io.raftify.chaos.round.Leaders;
import io.raftify.chaos.round.Round;
import io.raftify.chaos.round.Rounds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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
            beginWithTableFiles(cluster);
            Round.Plan plan = new Round.Plan(
                    faults.apply(cluster), 8, callsPerSecond, Loopback.DEADLINE, shortestFault, longestFault);
            Set<String> kinds = new TreeSet<>();
            Rounds.of(rig).play(seed -> {
                Round.Outcome outcome = new Round(seed, plan, round).play(cluster, leaders);
                if (!hosts.clients().isEmpty()) {
                    kinds.addAll(callsOfClients(hosts.clients(), outcome));
                }
                return outcome;
            });
            if (!kinds.isEmpty()) {
                assertThat(kinds).contains("commands RETURNED", "queries RETURNED");
            }
        }
    }

    /** Prints how many calls of each kind and outcome went through clients, and returns those kinds. */
    private static Set<String> callsOfClients(List<String> clients, Round.Outcome outcome) {
        Map<String, Long> counts = outcome.history().calls().stream()
                .filter(call -> clients.contains(call.member()))
                .collect(groupingBy(
                        call -> (call.action().verb().isRead() ? "queries " : "commands ") + call.fate(),
                        TreeMap::new,
                        counting()));
        System.out.println("seed " + outcome.seed() + ", through clients: " + counts);
        return counts.keySet();
    }

    /** A short run may take no snapshot, and would then keep its stored map in the heap throughout. */
    private static void beginWithTableFiles(ProcessCluster cluster) {
        cluster.reset(-1);
        for (String member : cluster.members()) {
            Path tables = cluster.process(member).data().resolve("tables");
            Await.until(
                    "a table file on " + member,
                    Duration.ofMinutes(2),
                    () -> cluster.snapshot(member) && Files.exists(tables) ? null : "see " + cluster.logs());
        }
    }
}
