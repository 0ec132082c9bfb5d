package io.raftify.member.progress;

import io.raftify.member.progress.ModelCluster.Member;
import io.raftify.member.progress.ModelCluster.Rule;
import io.raftify.testing.TestRounds;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs a scenario on several random {@link ModelCluster}s, and names the seed of one that fails. */
final class ModelRounds {

    private static final long SEED = Long.getLong("raftify.test.seed", 1);
    private static final int ROUNDS = Integer.getInteger("raftify.test.round-count", TestRounds.of(2, 10));

    private ModelRounds() {}

    static void rounds(List<Integer> sizes, Consumer<ModelCluster> scenario) {
        rounds(sizes, null, scenario);
    }

    /** @param patience null for the default */
    static void rounds(List<Integer> sizes, @Nullable Duration patience, Consumer<ModelCluster> scenario) {
        for (long seed = SEED; seed < SEED + ROUNDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int size = sizes.get(random.nextInt(sizes.size()));
            long timeout = List.of(300, 1_000, 1_000, 3_000).get(random.nextInt(4));
            ModelCluster cluster = new ModelCluster(random.nextLong(), size, timeout, Rule.CURRENT, patience);
            try {
                cluster.run(1_000 + random.nextLong(1_000));
                scenario.accept(cluster);
            } catch (AssertionError failed) {
                throw new AssertionError("-Draftify.test.seed=" + seed + ": " + failed.getMessage(), failed);
            }
        }
    }

    static void assertServe(List<Member> members) {
        for (Member member : members) {
            if (!member.serves()) {
                throw new AssertionError(member.name + " is not ready: " + member.assessment);
            }
        }
    }
}
