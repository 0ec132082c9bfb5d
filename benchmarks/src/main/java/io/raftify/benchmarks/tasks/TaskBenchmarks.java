package io.raftify.benchmarks.tasks;

import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The entry point of {@code benchmarks/run-tasks}. */
public final class TaskBenchmarks {

    private static final String USAGE = """
            benchmarks/run-tasks timers|effects [options]
              --entries N        timers: entries of the stored map, each with a pending timer (10000000)
              --expiring N       timers: how many of them become due at the end (200000)
              --callers N        timers: concurrent callers (64)
              --concurrency A,B  effects: the configured concurrencies (16,64,256,512)
              --rounds N         measurements of each workload (3)
              --seconds N        length of a measurement (timers 8, effects 3)
              --warm-up N        seconds of unmeasured load on each cluster (timers 130, effects 5)
              --jvm OPTION       for the members, after -Xmx256m; repeatable, and -D sets a property
              --work DIR         parent of the run's directory (benchmarks/target/tasks)
            """;

    /** A benchmark with its options. */
    interface Benchmark {
        void run(Results table) throws Exception;
    }

    private record Invocation(Settings settings, Benchmark benchmark) {}

    private TaskBenchmarks() {}

    public static void main(String[] arguments) throws Exception {
        if (List.of(arguments).contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        Invocation invocation;
        try {
            invocation = parse(arguments);
        } catch (IllegalArgumentException invalid) {
            System.err.print(invalid.getMessage() + "\n" + USAGE);
            System.exit(2);
            return;
        }
        Locale.setDefault(Locale.ROOT);
        HostProcess.killChildrenAtExit();
        Files.createDirectories(invocation.settings().work());
        Results table = new Results();
        table.add(
                "Setup",
                "Java %s, %d cores, %s"
                        .formatted(Runtime.version(), Runtime.getRuntime().availableProcessors(), List.of(arguments)));
        try {
            invocation.benchmark().run(table);
        } finally {
            table.write(invocation.settings().work().resolve("results.md"));
        }
    }

    private static Invocation parse(String[] arguments) {
        if (arguments.length == 0 || !List.of("timers", "effects").contains(arguments[0])) {
            throw new IllegalArgumentException("The first argument must be timers or effects.");
        }
        boolean timers = arguments[0].equals("timers");
        List<String> shared = new ArrayList<>(List.of("--rounds", "3", "--work", "benchmarks/target/tasks"));
        shared.addAll(List.of("--seconds", timers ? "8" : "3", "--warm-up", timers ? "130" : "5"));
        int expiring = 200_000;
        List<Integer> concurrencies = List.of(16, 64, 256, 512);
        for (int i = 1; i < arguments.length; i += 2) {
            String option = arguments[i];
            if (i + 1 == arguments.length) {
                throw new IllegalArgumentException(option + " needs a value.");
            }
            String value = arguments[i + 1];
            switch (option) {
                case "--expiring" -> expiring = Settings.number(option, value);
                case "--concurrency" ->
                    concurrencies = Arrays.stream(value.split(",", -1))
                            .map(each -> Settings.number(option, each))
                            .toList();
                case "--entries", "--callers", "--rounds", "--seconds", "--warm-up", "--jvm", "--work" ->
                    shared.addAll(List.of(option, value));
                default -> throw new IllegalArgumentException("Unknown option " + option + ".");
            }
        }
        Settings settings = Settings.parse(shared.toArray(String[]::new));
        return new Invocation(
                settings,
                timers
                        ? new PendingTimersBenchmark(settings, Math.min(expiring, settings.entries()))
                        : new EffectsBenchmark(settings, concurrencies));
    }
}
