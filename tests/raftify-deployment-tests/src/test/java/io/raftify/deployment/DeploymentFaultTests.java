package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.deployment.Rollout.Moment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Deploys random edits forward and back, with a fault in every step. Members get calls whether they are ready or not. */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class DeploymentFaultTests {

    private static final List<Edit> VISIBLE =
            List.of(Edit.LIMIT, Edit.FEE, Edit.RESULT, Edit.SILENT_HEAP, Edit.SILENT_STORED, Edit.SETTING);
    private static final List<Moment> MOMENTS = List.of(Moment.STOPPING, Moment.JOINED, Moment.READY);

    private enum Fault {
        KILL,
        PAUSE,
        PARTITION
    }

    static LongStream seeds() {
        long first = Long.getLong("raftify.test.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("raftify.rounds", VISIBLE.size()));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyAnswerStaysTrueAndAllMembersServeAtTheEnd(long seed) throws IOException {
        // The first values of Random are alike for consecutive seeds.
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Edit visible = VISIBLE.get(Math.floorMod(seed, VISIBLE.size()));
        Set<Edit> edits = EnumSet.of(visible);
        // Any other edit would make another build by itself.
        for (int more = visible == Edit.SETTING ? 0 : random.nextInt(4); more > 0; more--) {
            edits.add(pick(List.of(Edit.values()), random));
        }
        String snapshots = "raftify.snapshot.entries=" + (random.nextBoolean() ? 200 : 100_000);
        try (LedgerCluster cluster = new LedgerCluster("seed-" + seed, snapshots)) {
            cluster.log(edits + ", " + snapshots);
            Build original = Build.compile(Set.of(), cluster.work);
            Build edited = Build.compile(edits, cluster.work);
            cluster.start(original, random.nextBoolean() ? original : edited);
            try (Traffic traffic = new Traffic(cluster, seed, Instance.Status::started)) {
                traffic.largePayments = true;
                traffic.awaitServing();
                traffic.probe(cluster.leader());
                deploy(cluster, traffic, edited, random);
                deploy(cluster, traffic, original, random);
                assertThat(traffic.finishAndVerify().periods(visible))
                        .as("whether %s applied", visible)
                        .startsWith(false, true)
                        .endsWith(false);
            }
        }
    }

    private static void deploy(LedgerCluster cluster, Traffic traffic, Build build, Random random) {
        List<Instance> order = new ArrayList<>(cluster.members);
        Collections.shuffle(order, random);
        List<Moment> planned =
                order.stream().map(member -> pick(MOMENTS, random)).toList();
        new Rollout(cluster, traffic).deploy(build, order, (step, moment, replaced) -> {
            if (moment == planned.get(step) || (step == Rollout.SWITCH && moment == Moment.JOINED)) {
                List<Instance> candidates = new ArrayList<>(order);
                if (moment == Moment.STOPPING) {
                    candidates.remove(replaced);
                }
                // Mostly short, because the steps of a switch follow each other within milliseconds.
                elapse(random.nextInt(1 << (5 + random.nextInt(7))));
                Instance victim = pick(candidates, random);
                Fault fault = pick(List.of(Fault.values()), random);
                cluster.log(fault + " of " + victim + " at " + moment + " of " + replaced + ": "
                        + replaced.status().reason());
                inject(cluster, fault, victim, 500 + random.nextInt(4_000));
            }
        });
    }

    private static void inject(LedgerCluster cluster, Fault fault, Instance victim, int millis) {
        switch (fault) {
            case KILL -> {
                victim.process.close();
                // With its previous build, because it may be the only member that has the deciding state.
                victim.start(victim.build());
            }
            case PAUSE -> {
                victim.process.pause();
                elapse(millis);
                victim.process.resume();
            }
            case PARTITION -> {
                cluster.isolated.add(victim.name);
                elapse(millis);
                cluster.isolated.clear();
            }
        }
    }

    private static void elapse(int millis) {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, millis, TimeUnit.MILLISECONDS)
                .join();
    }

    private static <T> T pick(List<T> options, Random random) {
        return options.get(random.nextInt(options.size()));
    }
}
