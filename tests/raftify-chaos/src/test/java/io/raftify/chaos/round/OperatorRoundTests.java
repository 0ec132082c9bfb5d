package io.raftify.chaos.round;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.chaos.jvm.JvmCluster;
import io.raftify.chaos.process.Loopback;
import io.raftify.chaos.process.ProcessCluster;
import io.raftify.node.ClusterChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No operator action stops writes for longer than three election timeouts.
 *
 * <p>The test acts as an operator while the cluster is under load. At random, it transfers the leadership, takes snapshots, and removes,
 * demotes, promotes and restarts members. It also makes mistakes, such as naming an unknown or stopped member, wiping a disk, returning to
 * a former disk, removing every member and recovering a healthy cluster.
 *
 * <p>By default, the test repeats a round with an outage, and fails after three in a row. It takes these options:
 *
 * <ul>
 *   <li>With {@code -Dchaos.strict=true}, every outage fails the test.
 *   <li>{@code -Dchaos.operator.rounds} sets the rounds in one JVM, and {@code -Dchaos.operator-loopback.rounds} those with processes.
 *   <li>{@code -Dchaos.operator-single.rounds} and {@code -Dchaos.operator-pair.rounds} set the rounds for clusters of one and two members.
 *   <li>{@code -Dchaos.clusters} runs that many clusters at once in the JVM.
 * </ul>
 */
@Tag("slow")
class OperatorRoundTests {

    private static final Duration DEADLINE = Duration.ofSeconds(2);
    private static final Duration DEFAULT_ELECTION_TIMEOUT = Duration.ofSeconds(1);

    @TempDir
    Path directory;

    /** Rounds mostly wait, so {@code chaos.clusters} clusters can share them. */
    @Test
    void membersInOneJvmStayAvailable() throws Exception {
        Rounds all = Rounds.of("operator");
        int clusters = Integer.getInteger("chaos.clusters", 1);
        int each = (all.rounds() + clusters - 1) / clusters;
        List<Callable<Rounds>> shares = new ArrayList<>();
        for (long i = 0; i < clusters; i++) {
            Rounds share = new Rounds(all.rig(), all.firstSeed() + i * each, each, all.atLeast(), all.work());
            shares.add(() -> {
                share.play(seed -> confirmed(seed, this::playInThisJvm));
                return share;
            });
        }
        ExecutorService pool = Executors.newFixedThreadPool(clusters);
        try {
            for (Future<Rounds> share : pool.invokeAll(shares)) {
                share.get();
            }
        } finally {
            pool.shutdownNow();
        }
    }

    @Test
    void clustersOfOneAndTwoStayAvailable() throws IOException {
        Rounds.of("operator-single").play(seed -> confirmed(seed, same -> playInThisJvm(same, 1)));
        Rounds.of("operator-pair").play(seed -> confirmed(seed, same -> playInThisJvm(same, 2)));
    }

    @Test
    void processesStayAvailable() throws IOException {
        Leaders leaders = new Leaders();
        try (ProcessCluster cluster =
                new ProcessCluster(new Loopback(3, Files.createTempDirectory("chaos")), leaders)) {
            Rounds.of("operator-loopback")
                    .play(seed -> confirmed(seed, same -> new OperatorRound(cluster, same).play(leaders, DEADLINE)));
        }
    }

    @Test
    void outageIsMeasured() {
        try (JvmCluster cluster = new JvmCluster(2, directory, 1, new Leaders())) {
            cluster.reset(1);
            cluster.shutDown("n2");
            Clients clients = new Clients(cluster, Duration.ofMillis(100), 1);
            Availability availability = clients.startOnEachMember(100, new SplittableRandom(1));

            // Takes its whole timeout, since there is no quorum.
            assertThat(cluster.change("n1", ClusterChange.lead("n1"))).isFalse();
            clients.stop();
            availability.endOutage();

            assertThat(availability.longestOutage()).isGreaterThanOrEqualTo(MemberFaults.CHANGE);
        }
    }

    private Round.Outcome playInThisJvm(long seed) {
        return playInThisJvm(seed, seed % 4 == 0 ? 5 : 3);
    }

    private Round.Outcome playInThisJvm(long seed, int size) {
        Leaders leaders = new Leaders();
        try (JvmCluster cluster = new JvmCluster(
                size, directory.resolve(UUID.randomUUID().toString()), seed, leaders, DEFAULT_ELECTION_TIMEOUT)) {
            return new OperatorRound(cluster, seed).play(leaders, DEADLINE);
        }
    }

    /** A stalled disk also stops writes, so an outage counts only if its seed repeats it, unless {@code chaos.strict} is set. */
    private static Round.Outcome confirmed(long seed, LongFunction<Round.Outcome> round) {
        Round.Outcome outcome = round.apply(seed);
        for (int retries = Boolean.getBoolean("chaos.strict") ? 0 : 2;
                retries > 0 && isOnlyAnOutage(outcome);
                retries--) {
            System.out.println("repeating " + outcome);
            outcome = round.apply(seed);
        }
        return outcome;
    }

    private static boolean isOnlyAnOutage(Round.Outcome outcome) {
        return outcome.offences().size() == 1 && outcome.offences().get(0).startsWith(OperatorRound.OUTAGE);
    }
}
