package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Baseline;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.report.Spread;
import io.raftify.benchmarks.shop.app.RandomOrders;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of {@code benchmarks/run-shop endurance}, which places millions of orders of the job Place without a pause. The members
 * are new, and have the default settings. At the end, a follower is restarted, and every member is audited.
 */
public final class EnduranceBenchmark {

    private static final String USAGE = """
            benchmarks/run-shop endurance [options]
              --rounds N         millions of orders (5)
              --callers N        concurrent callers in the leader's process (64)
              --entries N        items, and customers (10000)
              --jvm OPTION       for the members, after -Xmx1g and G1; repeatable, and -D sets a property
              --work DIR         parent of the run's directory (benchmarks/target/shop)
            It writes endurance.md. If BENCHMARKS_BASELINE names a built checkout, that build runs afterwards.
            """;

    private static final String DEFAULTS = "--rounds 5 --seconds 5 --entries " + RandomOrders.FULL_SIZE
            + " --jvm -Xmx1g --jvm -XX:+UseG1GC --work benchmarks/target/shop";

    private static final int ORDERS_PER_ROUND = 1_000_000;
    private static final int RESTARTS = 3;

    private EnduranceBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        Locale.setDefault(Locale.ROOT);
        if (List.of(arguments).contains("--help")) {
            System.out.print(USAGE);
            return;
        }
        Settings settings = Settings.parse(DEFAULTS, arguments);
        Files.createDirectories(settings.work());
        ShopBenchmark.stopChildrenAtExit();

        Results table = new Results();
        measure("Bean", null, settings, table);
        Optional<Baseline> baseline = Baseline.fromEnvironment();
        if (baseline.isPresent()) {
            measure("Baseline", baseline.get(), settings, table);
        }
        table.write(settings.work().resolve("endurance.md"));
    }

    private static void measure(String name, @Nullable Baseline baseline, Settings settings, Results table)
            throws Exception {
        try (ArrivalShop shop = new ArrivalShop(baseline, settings)) {
            shop.start();
            long firstTerm = shop.term();
            long placed = 0;
            for (int round = 1; round <= settings.rounds(); round++) {
                Measurement calls = place(shop, (long) round * ORDERS_PER_ROUND - placed, settings);
                placed += calls.operations();
                table.add(
                        "%s, up to %,d orders".formatted(name, placed),
                        "%s, %d elections, %,.0f MB of surviving heap on the leader"
                                .formatted(Results.describe(calls), shop.term() - firstTerm, shop.usedHeap() / 1e6));
            }
            double[] restarts = new double[RESTARTS];
            for (int i = 0; i < RESTARTS; i++) {
                restarts[i] = shop.restartFollower();
            }
            table.add(name + ", seconds of a follower's restart", Spread.text("%.1f", restarts));
            shop.audit();
        }
    }

    /** Ends with the period in which the number of orders is reached. */
    private static Measurement place(ArrivalShop shop, long orders, Settings settings) throws Exception {
        Measurement all = shop.placeOnLeader(settings.time());
        while (all.operations() < orders) {
            Measurement next = shop.placeOnLeader(settings.time());
            if (next.operations() == 0) {
                throw new IllegalStateException("No order has succeeded in a whole period: " + next.note());
            }
            all = all.followedBy(next);
        }
        return all;
    }
}
