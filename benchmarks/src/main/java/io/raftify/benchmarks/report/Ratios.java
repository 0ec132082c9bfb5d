package io.raftify.benchmarks.report;

import io.raftify.benchmarks.contender.Cell;
import io.raftify.benchmarks.contender.Contender;
import io.raftify.benchmarks.contender.Layout;
import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.contender.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The ratios that a cell's own table lacks. Both sides of a ratio come from the same round. */
final class Ratios {

    private final Series series;
    private final Map<String, String> measured = new LinkedHashMap<>();

    Ratios(Series series) {
        this.series = series;
        Cell many = new Cell(Operation.WRITE, 128, 256);
        for (Contender other :
                List.of(Contender.BEAN_BASELINE, Contender.ZOOKEEPER, Contender.NODE, Contender.NODE_THREADS)) {
            rate(many, Contender.BEAN, other);
        }
        for (Contender variant : List.of(Contender.NODE_LMDB, Contender.NODE_THREADS, Contender.BEAN_ASYNC)) {
            rate(many, variant, Contender.NODE);
        }
        rate(many, Contender.BEAN_METERS, Contender.BEAN);
        rate(many, Contender.BEAN_TRACER, Contender.BEAN);
        rate(new Cell(Operation.LOCK_SEPARATE, 0, 64), Contender.BEAN, Contender.ZOOKEEPER);
        rate(new Cell(Operation.LOCK_CONTENDED, 0, 64), Contender.BEAN, Contender.ZOOKEEPER);
        rate(new Cell(Operation.LOCK_SPREAD, 0, 63), Contender.BEAN, Contender.ZOOKEEPER);
        add(
                "writes of RaftNode, 256 in flight: bytes per second with 10 KiB ÷ with 16 B",
                new Series.Row(Layout.PROCESSES, new Cell(Operation.WRITE, 10 << 10, 256), Contender.NODE),
                large -> large.throughput() * (10 << 10),
                new Series.Row(Layout.PROCESSES, new Cell(Operation.WRITE, 16, 256), Contender.NODE),
                small -> small.throughput() * 16);
    }

    /** The ratios whose two sides were measured, by description. */
    Map<String, String> measured() {
        return measured;
    }

    private void rate(Cell cell, Contender above, Contender below) {
        add(
                cell.text() + ": per second, " + above.text() + " ÷ " + below.text(),
                new Series.Row(Layout.PROCESSES, cell, above),
                Measurement::throughput,
                new Series.Row(Layout.PROCESSES, cell, below),
                Measurement::throughput);
    }

    private void add(
            String what,
            Series.Row above,
            ToDoubleFunction<Measurement> of,
            Series.Row below,
            ToDoubleFunction<Measurement> by) {
        List<String> forks = series.ratioByFork(above, of, below, by).stream()
                .map(fork -> String.format(Locale.ROOT, "%.2f", fork.median()))
                .toList();
        String byFork = forks.size() > 1 ? "; by fork " + String.join(", ", forks) : "";
        series.ratio(above, of, below, by).ifPresent(spread -> measured.put(what, spread.ratio() + byFork));
    }
}
