package io.raftify.replication.agreement.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Performs seeded runs, and shrinks the first one that fails. */
final class Simulation {

    /** A failed run. Its setup and steps reproduce it without the seed. */
    record Failure(long seed, String message, Setup setup, List<Step> steps) {

        /** Leaves out steps for as long as the run still fails in the same way. */
        Failure shrink() {
            List<Step> shortest = steps;
            int before;
            do {
                before = shortest.size();
                for (int chunk = Math.max(1, shortest.size() / 2); chunk > 0; chunk /= 2) {
                    for (int from = shortest.size() - chunk; from >= 0; from -= chunk) {
                        List<Step> candidate = new ArrayList<>(shortest);
                        candidate.subList(from, from + chunk).clear();
                        if (message.equals(replay(setup, candidate, null))) {
                            shortest = candidate;
                        }
                    }
                }
            } while (shortest.size() < before);
            return new Failure(seed, message, setup, shortest);
        }

        /** Every event and action of the run. */
        String story() {
            StringBuilder story = new StringBuilder();
            replay(setup, steps, story);
            return story.toString();
        }

        @Override
        public String toString() {
            return message + "\nSeed " + seed + ", " + setup + "\n" + steps;
        }
    }

    /** The runs that the cores share at a time. It limits the work that follows a failure. */
    private static final int BATCH = 10_000;

    /** For each situation, the number of runs that have reached it. */
    private final Map<Reached, Long> reached = Collections.synchronizedMap(new EnumMap<>(Reached.class));

    Map<Reached, Long> reached() {
        return reached;
    }

    /** Returns the first failure among the runs with these seeds; null if all pass. */
    @Nullable Failure run(long firstSeed, int runs) {
        for (long seed = firstSeed; seed < firstSeed + runs; seed++) {
            Failure failure = run(seed);
            if (failure != null) {
                return failure;
            }
        }
        return null;
    }

    /** Gives the same result as {@link #run(long, int)}, but uses all cores. */
    @Nullable Failure runInParallel(long firstSeed, int runs) {
        long end = firstSeed + runs;
        for (long from = firstSeed; from < end; from += BATCH) {
            Optional<Failure> failure = LongStream.range(from, Math.min(from + BATCH, end))
                    .parallel()
                    .mapToObj(this::run)
                    .filter(Objects::nonNull)
                    .findFirst();
            if (failure.isPresent()) {
                return failure.get();
            }
        }
        return null;
    }

    /** For a caller in another class loader: the seed and the message of the first failure; null if all runs pass. */
    static Map.@Nullable Entry<Long, String> firstFailure(long firstSeed, int runs) {
        Failure failure = new Simulation().run(firstSeed, runs);
        return failure == null ? null : Map.entry(failure.seed(), failure.message());
    }

    private @Nullable Failure run(long seed) {
        Plan plan = new Plan(seed);
        Cluster cluster = start(plan.setup(), null);
        List<Step> steps = new ArrayList<>();
        try {
            while (steps.size() < plan.length()) {
                Step step = plan.next(cluster);
                steps.add(step);
                cluster.perform(step);
            }
            new Healing(cluster).run();
        } catch (RuntimeException failure) {
            return new Failure(seed, describe(failure), plan.setup(), steps);
        }
        for (Reached situation : Reached.values()) {
            reached.merge(situation, cluster.times(situation) > 0 ? 1L : 0L, Long::sum);
        }
        return null;
    }

    /** Returns the message of the failure; null if the run passes. */
    static @Nullable String replay(Setup setup, List<Step> steps, @Nullable StringBuilder story) {
        try {
            Cluster cluster = start(setup, story);
            steps.forEach(cluster::perform);
            new Healing(cluster).run();
            return null;
        } catch (RuntimeException failure) {
            return describe(failure);
        }
    }

    /** The first member has no large copy. Each further one begins with two more, so that some have more than three in a row. */
    private static Cluster start(Setup setup, @Nullable StringBuilder story) {
        Cluster cluster = new Cluster(setup, story);
        cluster.members().forEach(member -> member.makeCopiesLarge(2 * member.number(), 0));
        return cluster;
    }

    private static String describe(RuntimeException failure) {
        return failure instanceof Violation ? String.valueOf(failure.getMessage()) : failure.toString();
    }
}
