package io.raftify.benchmarks.startup;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Side;
import io.raftify.benchmarks.report.Spread;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The entry point of {@code benchmarks/run-startup}, which counts the calls in the first seconds of a new cluster. It compares members
 * without an AOT cache, with the cache of a training run that exits before its member starts, and with that of one that serves calls.
 */
public final class StartupBenchmark {

    private static final String USAGE = """
            benchmarks/run-startup [options]
              --seconds N   length of a measurement, which begins when all members serve (15)
              --rounds N    new clusters for each kind of cache (3)
              --callers N   concurrent callers, on all members together (64)
              --jvm OPTION  for the members, after -Xmx1g and -XX:TieredStopAtLevel=1; repeatable, and -D sets a property
              --work DIR    parent of the run's directory (benchmarks/target/startup)
            JAVA_HOME chooses the JDK.
            """;

    private static final String DEFAULTS =
            "--rounds 3 --jvm -Xmx1g --jvm -XX:TieredStopAtLevel=1 --work benchmarks/target/startup";

    /** One kind of cache, with the figures of each round. */
    private record Variant(Side calls, List<Double> secondsUntilServing) {}

    private StartupBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        if (List.of(arguments).contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        Locale.setDefault(Locale.ROOT);
        HostProcess.killChildrenAtExit();
        Settings settings = Settings.parse(Stream.concat(Stream.of(DEFAULTS.split(" ", -1)), Stream.of(arguments))
                .toArray(String[]::new));
        Files.createDirectories(settings.work());

        Variant none = variant("No cache", settings);
        Variant refresh = variant("Trained until the refresh", using(Training.untilRefresh(settings), settings));
        Variant serving = variant("Trained by serving", using(Training.serving(settings), settings));
        List<Variant> all = List.of(none, refresh, serving);
        Side.interleave(all.stream().map(Variant::calls).toList(), settings, Duration.ZERO);

        Results table = new Results();
        all.forEach(variant -> addFigures(table, variant));
        addRatio(table, refresh.calls(), none.calls());
        addRatio(table, serving.calls(), refresh.calls());
        table.add(
                "Conditions",
                "Java %s, %d cores, %d callers for %d s; median (range) of %d rounds."
                        .formatted(
                                Runtime.version(),
                                Runtime.getRuntime().availableProcessors(),
                                settings.callers(),
                                settings.time().toSeconds(),
                                settings.rounds()));
        table.write(settings.work().resolve("results.md"));
    }

    /** With this mode, a JVM that cannot use the cache fails, instead of starting without it. */
    private static Settings using(Path cache, Settings settings) {
        return settings.withJvmOption("-XX:AOTCache=" + cache).withJvmOption("-XX:AOTMode=on");
    }

    private static Variant variant(String label, Settings settings) {
        List<Double> secondsUntilServing = new ArrayList<>();
        Side calls = new Side(label, time -> {
            try (NewCluster cluster = new NewCluster("measured", settings)) {
                secondsUntilServing.add(cluster.start());
                return cluster.sell(time);
            }
        });
        return new Variant(calls, secondsUntilServing);
    }

    private static void addFigures(Results table, Variant variant) {
        Side calls = variant.calls();
        double[] seconds = variant.secondsUntilServing().stream()
                .mapToDouble(Double::doubleValue)
                .toArray();
        table.add(calls.label() + ", seconds until all members serve", Spread.text("%.1f", seconds));
        table.add(
                calls.label() + ", calls",
                calls.spread("%,.0f", Measurement::operations) + ", " + calls.failures() + " failed");
    }

    private static void addRatio(Results table, Side above, Side below) {
        table.add(above.label() + " ÷ " + below.label(), above.over(below, Measurement::operations));
    }
}
