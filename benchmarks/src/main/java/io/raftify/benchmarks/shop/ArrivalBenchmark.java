package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.harness.Baseline;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.shop.app.RandomOrders;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of {@code benchmarks/run-shop arrivals}, which offers Place as futures on all members, at one fixed rate after another.
 *
 * <p>The rates of successes count only the answers that come while orders arrive. The totals also count later answers. The callers share
 * the processors with the members, so they can fall behind: the offered load is what they have really sent. The run fails unless the data
 * on every member agrees with the totals.
 */
public final class ArrivalBenchmark {

    private static final String USAGE = """
            benchmarks/run-shop arrivals [options]
              --short            a smoke test with a tiny shop and two low rates; its figures mean nothing
              --rates A,B        orders a second, for all members together (500,1000,2000,3000,4500,6000)
              --seconds N        length of each rate, at least 5 (20)
              --warm-up N        seconds of unmeasured load from callers that wait (200)
              --callers N        concurrent callers of the warm-up (64)
              --entries N        items, and customers (10000)
              --jfr              writes a flight recording for each member and rate
              --jvm OPTION       for the members, after -Xmx1g and G1; repeatable, and -D sets a property
              --work DIR         parent of the run's directory (benchmarks/target/shop)
            It writes arrivals.md and arrivals.svg. If BENCHMARKS_BASELINE names a built checkout, that build runs afterward.
            """;

    private static final String DEFAULTS = "--rates 500,1000,2000,3000,4500,6000 --seconds 20 --warm-up 200 --entries "
            + RandomOrders.FULL_SIZE + " --jvm -Xmx1g --jvm -XX:+UseG1GC --work benchmarks/target/shop";
    private static final String SHORT = "--rates 30,150 --seconds 5 --warm-up 1 --entries 50 --callers 6";

    private final Settings settings;
    private final List<Integer> rates;
    private final List<String> report = new ArrayList<>();
    private final Map<String, List<ArrivalCounts>> builds = new LinkedHashMap<>();

    private ArrivalBenchmark(Settings settings, List<Integer> rates) {
        if (settings.time().toSeconds() < ArrivalCounts.WINDOW_SECONDS) {
            throw new IllegalArgumentException("--seconds needs at least " + ArrivalCounts.WINDOW_SECONDS + ".");
        }
        this.settings = settings;
        this.rates = rates;
    }

    public static void main(String[] arguments) throws Exception {
        Locale.setDefault(Locale.ROOT);
        if (List.of(arguments).contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        HostProcess.killChildrenAtExit();
        parse(new ArrayList<>(List.of(arguments))).run();
    }

    private static ArrivalBenchmark parse(List<String> words) {
        if (words.remove("--short")) {
            words.addAll(0, List.of(SHORT.split(" ", -1)));
        }
        words.addAll(0, List.of(DEFAULTS.split(" ", -1)));

        List<Integer> rates = List.of();
        for (int at = words.indexOf("--rates"); at >= 0; at = words.indexOf("--rates")) {
            words.remove(at);
            String value = at < words.size() ? words.remove(at) : "";
            rates = Stream.of(value.split(",", -1))
                    .map(rate -> Settings.number("--rates", rate))
                    .toList();
        }
        return new ArrivalBenchmark(Settings.parse(words.toArray(String[]::new)), rates);
    }

    private void run() throws Exception {
        Optional<Baseline> baseline = Baseline.fromEnvironment();
        Files.createDirectories(settings.work());
        print("Java %s, %d cores, %,d items and customers; %d s for each rate, after a warm-up of %d s."
                .formatted(
                        Runtime.version(),
                        Runtime.getRuntime().availableProcessors(),
                        settings.entries(),
                        settings.time().toSeconds(),
                        settings.warmUp().toSeconds()));
        print("");
        print("| Build | Offered/s | Successes/s | In the worst 5 s | Succeeded | Refused | Unknown | Not sent |");
        print("|---|--:|--:|--:|--:|--:|--:|--:|");

        measure("This build", null);
        if (baseline.isPresent()) {
            measure("Baseline", baseline.get());
        }
        System.out.println("The data adds up. The table and the plot are in " + settings.work());
    }

    /** Writes the files after each build, because an overload can crash the next one. */
    private void measure(String name, @Nullable Baseline baseline) throws Exception {
        List<ArrivalCounts> loads = new ArrayList<>();
        try (ArrivalShop shop = new ArrivalShop(baseline, settings)) {
            shop.start();
            shop.warmUp();
            for (int rate : rates) {
                ArrivalCounts counts = shop.offer(rate);
                loads.add(counts);
                print(row(name, counts));
            }
            shop.audit();
        }
        builds.put(name, loads);
        Files.write(settings.work().resolve("arrivals.md"), report);
        Files.writeString(settings.work().resolve("arrivals.svg"), ArrivalPlot.draw(builds));
    }

    private static String row(String name, ArrivalCounts counts) {
        return "| %s | %,.0f | %,.0f | %,.0f | %s | %s | %s | %,d |"
                .formatted(
                        name,
                        counts.offeredRate(),
                        counts.successRate(),
                        counts.worstRate(),
                        share(counts.succeeded(), counts),
                        share(counts.refused(), counts),
                        share(counts.unknown(), counts),
                        counts.unsent());
    }

    private static String share(long calls, ArrivalCounts counts) {
        return "%,d (%.1f%%)".formatted(calls, 100.0 * calls / counts.sent());
    }

    private void print(String line) {
        report.add(line);
        System.out.println(line);
    }
}
