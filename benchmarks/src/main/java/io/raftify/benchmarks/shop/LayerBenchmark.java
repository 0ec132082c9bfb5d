package io.raftify.benchmarks.shop;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/** The entry point of {@code benchmarks/run-shop layer}, which runs the shop's part of {@code SpringLayerBenchmark}. */
public final class LayerBenchmark {

    private static final String USAGE = """
            benchmarks/run-shop layer [--short] [BENCHMARK...] [JMH options]
              BENCHMARK          shopEntryApplied (the default), shopCommandCalledAndApplied or shopPage
              --short            a smoke test: 2 s of warm-up and 1 s of measurement, instead of 30 s and 15 s
              -p command=A,B     any of PLACE, PLACE_LARGE, CHECKOUT, SAVE, SAVE_LARGE, SAVE_KOTLIN, SAVE_MUTABLE (all)
              -p customers=N     how many customers shopPage reads (100 and 10000)
              -wi N, -i N        iterations of the warm-up (10) and of the measurement (5)
              -prof jfr          writes a flight recording
            Gives the time and the allocated bytes of one operation, on a member that answers at once. That member stores
            no idempotency keys, and computes no hashes or digests. The Kotlin order is saved in a stored map, and the
            mutable one in a heap map. A large order has 50 lines and a null field, and was parsed from JSON.
            """;

    private LayerBenchmark() {}

    public static void main(String[] arguments) throws CommandLineOptionException, RunnerException {
        Locale.setDefault(Locale.ROOT);
        List<String> words = new ArrayList<>(List.of(arguments));
        if (words.contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        boolean brief = words.remove("--short");
        CommandLineOptions given = new CommandLineOptions(words.toArray(String[]::new));
        TimeValue time = TimeValue.seconds(brief ? 1 : 3);
        ChainedOptionsBuilder options = new OptionsBuilder()
                .parent(given)
                .forks(given.getForkCount().orElse(1))
                .warmupIterations(given.getWarmupIterations().orElse(brief ? 2 : 10))
                .warmupTime(given.getWarmupTime().orElse(time))
                .measurementIterations(given.getMeasurementIterations().orElse(brief ? 1 : 5))
                .measurementTime(given.getMeasurementTime().orElse(time))
                .addProfiler(ThreadAllocation.class)
                .shouldFailOnError(true);
        if (given.getIncludes().isEmpty()) {
            options.include("SpringLayerBenchmark\\.shopEntryApplied");
        }
        new Runner(options.build()).run();
    }
}
