package io.raftify.replication.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.NullMarked;

/** Runs a check for a series of seeds. {@code -Draftify.test.seed} sets the first, and {@code -Draftify.test.round-count} their number. */
@NullMarked
final class Seeds {

    private Seeds() {}

    static void check(int rounds, ThrowingConsumer<Long> check) {
        long first = Long.getLong("raftify.test.seed", 1);
        int count = Integer.getInteger("raftify.test.round-count", rounds);
        System.out.println("-Draftify.test.seed=" + first + " -Draftify.test.round-count=" + count);
        List<String> failures = new ArrayList<>();
        for (long seed = first; seed < first + count; seed++) {
            long current = seed;
            Throwable failure = catchThrowable(() -> check.acceptThrows(current));
            if (failure != null) {
                System.out.println("Seed " + seed + " failed:");
                failure.printStackTrace(System.out);
                failures.add("seed " + seed + ": "
                        + failure.toString().lines().findFirst().orElseThrow());
            }
        }
        assertThat(failures.stream().limit(8))
                .as("the first of %d failed seeds, whose steps are in the output", failures.size())
                .isEmpty();
    }
}
