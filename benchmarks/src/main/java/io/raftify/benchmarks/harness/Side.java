package io.raftify.benchmarks.harness;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.report.Spread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** One load on one system, with its result in each round. */
public record Side(String label, Load load, List<Measurement> rounds) {

    public interface Load {
        Measurement run(Duration time) throws Exception;

        /** Adds to each measurement how far the given processor time has advanced. */
        default Load withCpu(Supplier<Duration> cpu) {
            return time -> {
                Duration before = cpu.get();
                Measurement result = run(time);
                return result.withCpu(cpu.get().minus(before).toNanos(), result.seconds());
            };
        }
    }

    public Side(String label, Load load) {
        this(label, load, new ArrayList<>());
    }

    /** Measures each side once in a round, and reverses their order after each round. */
    public static void interleave(List<Side> all, Settings settings, Duration pause) throws Exception {
        interleave(all, settings.rounds(), settings.time(), pause);
    }

    public static void interleave(List<Side> all, int rounds, Duration time, Duration pause) throws Exception {
        List<Side> sides = new ArrayList<>(all);
        for (int round = 1; round <= rounds; round++) {
            for (Side side : sides) {
                Thread.sleep(pause.toMillis());
                side.rounds.add(side.run("round " + round, time));
            }
            Collections.reverse(sides);
        }
    }

    public Measurement run(String round, Duration time) throws Exception {
        Measurement result = load.run(time);
        System.out.printf("%s, %s: %s%n", round, label, Results.describe(result));
        return result;
    }

    public long failures() {
        return rounds.stream().mapToLong(Measurement::failures).sum();
    }

    public String spread(String format, ToDoubleFunction<Measurement> figure) {
        return Spread.text(format, rounds.stream().mapToDouble(figure).toArray());
    }

    /** The ratio to another side. Both figures of a ratio come from the same round. */
    public String over(Side other, ToDoubleFunction<Measurement> figure) {
        return Spread.text(
                "%.2f",
                IntStream.range(0, rounds.size())
                        .mapToDouble(
                                i -> figure.applyAsDouble(rounds.get(i)) / figure.applyAsDouble(other.rounds.get(i)))
                        .toArray());
    }
}
