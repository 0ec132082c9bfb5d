package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.harness.Baseline;
import io.raftify.benchmarks.harness.PostgresServers;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Side;
import io.raftify.benchmarks.shop.app.RandomOrders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The entry point of {@code benchmarks/run-shop latency}, which measures how long one order of the job Place takes. Orders arrive at a
 * fixed rate, and each time counts from the planned arrival. The members have the default settings.
 */
public final class LatencyBenchmark {

    private static final String USAGE = """
            benchmarks/run-shop latency [options]
              --rounds N         measurements of each rate and caller (3)
              --seconds N        length of a measurement (10)
              --warm-up N        seconds of unmeasured load on all members; PostgreSQL gets a third (200)
              --callers N        threads that share the arrivals (64)
              --entries N        items, and customers (10000)
              --jvm OPTION       for the members, after -Xmx1g and G1; repeatable, and -D sets a property
              --work DIR         parent of the run's directory (benchmarks/target/shop)
            It needs PostgreSQL, and writes latency.md. If BENCHMARKS_BASELINE names a built checkout, that build is measured too.
            """;

    private static final String DEFAULTS = "--rounds 3 --seconds 10 --warm-up 200 --entries " + RandomOrders.FULL_SIZE
            + " --jvm -Xmx1g --jvm -XX:+UseG1GC --work benchmarks/target/shop";

    private static final List<Integer> RATES = List.of(100, 1_000);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private LatencyBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        Locale.setDefault(Locale.ROOT);
        if (List.of(arguments).contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        Settings settings = Settings.parse(DEFAULTS, arguments);
        Path programs = PostgresServers.programs()
                .orElseThrow(() -> new IllegalStateException("PostgreSQL is absent. Put its programs on the PATH."));
        Files.createDirectories(settings.work());
        ShopBenchmark.stopChildrenAtExit();

        PostgresShop postgres = new PostgresShop(programs, settings, Job.PLACE_BY_FUNCTION);
        Map<String, ArrivalShop> builds = new LinkedHashMap<>();
        builds.put("Bean", new ArrivalShop(null, settings));
        Baseline.fromEnvironment().ifPresent(baseline -> builds.put("Baseline", new ArrivalShop(baseline, settings)));
        try {
            postgres.start();
            postgres.warmUp();
            for (ArrivalShop shop : builds.values()) {
                shop.start();
                shop.warmUp();
            }
            List<Side> sides = sidesOf(builds, postgres);
            for (Side side : sides) {
                side.run("warm-up", settings.time().dividedBy(2));
            }
            Side.interleave(sides, settings, PAUSE);
            for (ArrivalShop shop : builds.values()) {
                shop.audit();
            }
            postgres.audit();
            report(sides).write(settings.work().resolve("latency.md"));
        } finally {
            for (ArrivalShop shop : builds.values()) {
                shop.close();
            }
            postgres.close();
        }
    }

    private static List<Side> sidesOf(Map<String, ArrivalShop> builds, PostgresShop postgres) {
        List<Side> sides = new ArrayList<>();
        for (int rate : RATES) {
            String arrivals = "%,d a second, ".formatted(rate);
            builds.forEach((name, shop) -> {
                sides.add(new Side(arrivals + name + " on the leader", time -> shop.paceOnLeader(rate, time)));
                sides.add(new Side(arrivals + name + " on a follower", time -> shop.paceOnFollower(rate, time)));
            });
            sides.add(new Side(arrivals + PostgresShop.NAME, time -> postgres.pace(Job.PLACE_BY_FUNCTION, rate, time)));
        }
        return sides;
    }

    private static Results report(List<Side> sides) {
        Results table = new Results();
        for (Side side : sides) {
            table.add(side.label() + ": median in ms", side.spread("%.1f", calls -> calls.micros(50) / 1e3));
            table.add(side.label() + ": p99 in ms", side.spread("%.1f", calls -> calls.micros(99) / 1e3));
            table.add(side.label() + ": failed calls", Long.toString(side.failures()));
        }
        return table;
    }
}
