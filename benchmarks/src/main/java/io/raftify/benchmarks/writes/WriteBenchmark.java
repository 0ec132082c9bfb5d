package io.raftify.benchmarks.writes;

import io.raftify.benchmarks.harness.Baseline;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.report.Spread;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/** The entry point of {@code benchmarks/run-writes}. */
public final class WriteBenchmark {

    private static final String USAGE = """
            benchmarks/run-writes [options]; BENCHMARKS_BASELINE can name a built checkout to compare with
              --writes N    in each round, from the leader and again from the client (100000)
              --entries N   counters (100000)
              --callers N   writes in flight (256)
              --rounds N    measured rounds (3)
              --warm-up N   seconds of unmeasured rounds on each cluster (120)
              --jfr         writes a flight recording for each member
              --jvm OPTION  for members and clients; repeatable, and -D sets a property
              --work DIR    parent of the run's directory (benchmarks/target/writes)
            """;

    private static final String DEFAULTS =
            "--entries 100000 --callers 256 --rounds 3 --warm-up 120 --work benchmarks/target/writes";

    private record Version(MeteredCluster cluster, List<Map<String, Double>> rounds) {

        double[] valuesOf(String figure) {
            return rounds.stream()
                    .mapToDouble(round -> Objects.requireNonNull(round.get(figure)))
                    .toArray();
        }
    }

    private final Settings settings;
    private final int writes;

    /** This checkout, and then the baseline if there is one. */
    private final List<Version> versions = new ArrayList<>();

    private WriteBenchmark(Settings settings, int writes) {
        this.settings = settings;
        this.writes = writes;
    }

    public static void main(String[] arguments) throws Exception {
        List<String> words = new ArrayList<>(List.of(DEFAULTS.split(" ", -1)));
        words.addAll(List.of(arguments));
        if (words.contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        int writes = 100_000;
        int option = words.indexOf("--writes");
        if (option >= 0) {
            String name = words.remove(option);
            writes = Settings.number(name, option < words.size() ? words.remove(option) : "");
        }
        Locale.setDefault(Locale.ROOT);
        HostProcess.killChildrenAtExit();
        new WriteBenchmark(Settings.parse(words.toArray(String[]::new)), writes).run();
    }

    private void run() throws Exception {
        Files.createDirectories(settings.work());
        Optional<Baseline> baseline = Baseline.fromEnvironment();
        try {
            startAndWarmUp("current", HostProcess.CLASS_PATH);
            if (baseline.isPresent()) {
                startAndWarmUp("baseline", baseline.get().replaceRaftifyIn(HostProcess.CLASS_PATH));
            }
            for (int round = 0; round < settings.rounds(); round++) {
                for (int i = 0; i < versions.size(); i++) {
                    Version version = versions.get((round + i) % versions.size());
                    version.rounds.add(version.cluster.round(writes));
                }
            }
            results().write(settings.work().resolve("results.md"));
        } finally {
            for (Version version : versions) {
                version.cluster.close();
            }
        }
    }

    private void startAndWarmUp(String name, String classPath) throws Exception {
        MeteredCluster cluster = new MeteredCluster(name, classPath, settings);
        versions.add(new Version(cluster, new ArrayList<>()));
        long began = System.nanoTime();
        while (System.nanoTime() - began < settings.warmUp().toNanos()) {
            cluster.round(Math.max(1, writes / 10));
        }
    }

    private Results results() {
        Results table = new Results();
        for (String figure : versions.get(0).rounds.get(0).keySet()) {
            double[] current = versions.get(0).valuesOf(figure);
            String text = Spread.text("%,.0f", current);
            if (versions.size() > 1) {
                double[] baseline = versions.get(1).valuesOf(figure);
                double[] ratios = IntStream.range(0, current.length)
                        .mapToDouble(round -> current[round] / baseline[round])
                        .toArray();
                text += "; baseline " + Spread.text("%,.0f", baseline) + "; ratio " + Spread.text(ratios);
            }
            table.add(figure, text);
        }
        return table;
    }
}
