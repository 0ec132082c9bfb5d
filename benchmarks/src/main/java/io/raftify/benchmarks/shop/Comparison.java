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

    /** Lets the previous system finish its background work. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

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
            sides.put(cell, new Side(cell.label(), load.withCpu(system::cpu)));
        }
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
            Side.interleave(List.copyOf(sides.values()), settings, PAUSE);
            for (ShopSystem system : systems) {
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
