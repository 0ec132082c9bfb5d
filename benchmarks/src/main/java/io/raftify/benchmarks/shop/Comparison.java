package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Side;
import io.raftify.benchmarks.report.Spread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/** Systems that are measured in the same rounds. All of them stay up, and one is under load at a time. */
final class Comparison {

    /** A job on the system of this name. */
    record Cell(String system, Job job) {

        String label() {
            return system + ": " + job.label;
        }
    }

    private record Ratio(Cell above, Cell below) {}

    /** A system counts as idle if it uses less processor time than this in a second. Heartbeats alone need about half of it. */
    private static final Duration IDLE_CPU = Duration.ofMillis(300);

    private static final int MAX_SECONDS_UNTIL_IDLE = 30;

    private final Settings settings;
    private final List<ShopSystem> systems = new ArrayList<>();
    private final List<Ratio> ratios = new ArrayList<>();
    private final Map<Cell, Side> sides = new LinkedHashMap<>();

    Comparison(Settings settings) {
        this.settings = settings;
    }

    void add(ShopSystem system) {
        systems.add(system);
        for (Job job : system.jobs()) {
            Cell cell = new Cell(system.name(), job);
            Side.Load load = time -> system.run(job, time);
            sides.put(cell, new Side(cell.label(), time -> {
                awaitIdle();
                return load.withCpu(system::cpu).run(time);
            }));
        }
    }

    /** Keeps the background work of one system, such as a vacuum, out of the next system's round. */
    private void awaitIdle() throws InterruptedException {
        for (int second = 0; second < MAX_SECONDS_UNTIL_IDLE; second++) {
            Map<ShopSystem, Duration> limits = new LinkedHashMap<>();
            systems.forEach(system -> limits.put(system, system.cpu().plus(IDLE_CPU)));
            TimeUnit.SECONDS.sleep(1);
            if (systems.stream().allMatch(system -> system.cpu().compareTo(limits.get(system)) < 0)) {
                return;
            }
        }
        System.out.println("A system is still busy without callers, so the next round may be too slow.");
    }

    /** Reports the ratio of two rates, if both are measured. */
    void compare(Cell above, Cell below) {
        ratios.add(new Ratio(above, below));
    }

    /** Adds the figures only if the data of every system adds up. */
    void run(Results table) throws Exception {
        try {
            for (ShopSystem system : systems) {
                system.start();
                system.warmUp();
            }
            Side.interleave(List.copyOf(sides.values()), settings, Duration.ZERO);
            for (ShopSystem system : systems) {
                system.afterRounds();
                audit(system);
            }
        } finally {
            for (ShopSystem system : systems) {
                system.close();
            }
        }
        addFigures(table);
    }

    private static void audit(ShopSystem system) throws Exception {
        try {
            system.audit();
        } catch (IllegalStateException failure) {
            throw new IllegalStateException(
                    "The audit of " + system.name() + " for " + system.jobs() + " failed.", failure);
        }
    }

    private void addFigures(Results table) {
        for (Side side : sides.values()) {
            String failed = side.failures() == 0 ? "" : ", " + side.failures() + " failed";
            table.add(side.label() + ", calls/s", side.spread("%,.0f", Measurement::throughput) + failed);
            table.add(
                    side.label() + ", CPU ms of all processes", side.spread("%.2f", round -> round.cpuMicros() / 1e3));
        }
        for (ShopSystem system : systems) {
            if (system instanceof BeanShop bean) {
                addAllocations(table, bean);
            } else if (system instanceof PostgresShop postgres) {
                addPoolSizes(table, postgres);
            }
        }
        for (Ratio ratio : ratios) {
            Side above = sides.get(ratio.above());
            Side below = sides.get(ratio.below());
            if (above != null && below != null) {
                table.add(above.label() + " ÷ " + below.label(), above.over(below, Measurement::throughput));
            }
        }
    }

    private static void addPoolSizes(Results table, PostgresShop postgres) {
        for (Job job : postgres.jobs()) {
            table.add(new Cell(postgres.name(), job).label() + ", connections", String.valueOf(postgres.poolSize(job)));
        }
    }

    private static void addAllocations(Results table, BeanShop bean) {
        for (Job job : bean.jobs()) {
            String label = new Cell(bean.name(), job).label() + ", KB allocated on ";
            table.add(label + "the leader", kilobytes(bean.allocations(job), BeanShop.Allocation::leader));
            if (!job.reads()) {
                table.add(label + "a follower", kilobytes(bean.allocations(job), BeanShop.Allocation::follower));
            }
        }
    }

    private static String kilobytes(List<BeanShop.Allocation> rounds, ToDoubleFunction<BeanShop.Allocation> bytes) {
        return Spread.text(
                "%.1f",
                rounds.stream().mapToDouble(bytes).map(each -> each / 1e3).toArray());
    }
}
