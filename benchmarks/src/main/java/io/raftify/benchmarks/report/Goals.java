package io.raftify.benchmarks.report;

import io.raftify.benchmarks.contender.Cell;
import io.raftify.benchmarks.contender.Contender;
import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.contender.Operation;
import io.raftify.benchmarks.process.Layout;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** What we hold ourselves to under load: ratios within a round, never absolute figures. */
final class Goals {

    /** @param figure what was measured, as text */
    record Goal(String what, String bar, String figure) {}

    private static final ToDoubleFunction<Measurement> P50 = measurement -> measurement.micros(50);
    private static final ToDoubleFunction<Measurement> RATE = Measurement::throughput;

    private static final Cell ONE_WRITE = new Cell(Operation.WRITE, 128, 1);
    private static final Cell MANY_WRITES = new Cell(Operation.WRITE, 128, 256);
    private static final Cell SMALL_WRITES = new Cell(Operation.WRITE, 16, 256);
    private static final Cell LARGE_WRITES = new Cell(Operation.WRITE, 10 << 10, 256);
    private static final Cell ONE_READ = new Cell(Operation.READ_ON_LEADER, 0, 1);

    private final Series series;

    Goals(Series series) {
        this.series = series;
    }

    List<Goal> goals() {
        return List.of(
                oneWrite(Contender.SOFAJRAFT, "≤ 0.8"),
                oneWrite(Contender.JGROUPS_RAFT, "≤ 1.1"),
                oneWrite(Contender.FLOOR, "≤ 2.0"),
                manyWrites(Contender.NODE, Contender.SOFAJRAFT, "≥ 1.2"),
                manyWrites(Contender.NODE, Contender.JGROUPS_RAFT, "≥ 1.0"),
                manyWrites(Contender.NODE, Contender.FLOOR, "≥ 0.35"),
                manyWrites(Contender.NODE_LMDB, Contender.NODE, "≥ 0.6"),
                manyWrites(Contender.NODE, Contender.NODE_BASELINE, "≥ 0.95"),
                manyWrites(Contender.BEAN, Contender.BEAN_BASELINE, "≥ 0.95"),
                manyWrites(Contender.BEAN, Contender.ZOOKEEPER, "≥ 5"),
                manyWrites(Contender.BEAN, Contender.NODE, "≥ 0.6"),
                manyWrites(Contender.BEAN_ASYNC, Contender.NODE, "≥ 0.6"),
                manyWrites(Contender.BEAN, Contender.NODE_THREADS, "≥ 0.6"),
                manyWrites(Contender.NODE_THREADS, Contender.NODE, "≥ 0.6"),
                manyWrites(Contender.BEAN_METERS, Contender.BEAN, "≥ 0.95"),
                manyWrites(Contender.BEAN_TRACER, Contender.BEAN, "≥ 0.95"),
                locks(new Cell(Operation.LOCK_SEPARATE, 0, 64), "≥ 3"),
                locks(new Cell(Operation.LOCK_CONTENDED, 0, 64), "≥ 1"),
                locks(new Cell(Operation.LOCK_SPREAD, 0, 63), "≥ 1"),
                goal(
                        "linearizable read on the leader, 1 in flight: p50 of RaftNode ÷ round trip",
                        "≤ 3",
                        row(ONE_READ, Contender.NODE),
                        P50,
                        row(ONE_READ, Contender.FLOOR),
                        P50),
                goal(
                        "writes of RaftNode, 256 in flight: bytes per second with 10 KiB ÷ with 16 B",
                        "≥ 100",
                        row(LARGE_WRITES, Contender.NODE),
                        large -> large.throughput() * LARGE_WRITES.payload(),
                        row(SMALL_WRITES, Contender.NODE),
                        small -> small.throughput() * SMALL_WRITES.payload()));
    }

    private Goal locks(Cell cell, String bar) {
        return goal(
                cell.text() + ": per second, RaftLocks ÷ Curator",
                bar,
                row(cell, Contender.BEAN),
                RATE,
                row(cell, Contender.ZOOKEEPER),
                RATE);
    }

    private Goal oneWrite(Contender other, String bar) {
        return goal(
                "write, 1 in flight: p50 of RaftNode ÷ " + other.text(),
                bar,
                row(ONE_WRITE, Contender.NODE),
                P50,
                row(ONE_WRITE, other),
                P50);
    }

    private Goal manyWrites(Contender ours, Contender other, String bar) {
        return goal(
                "write, 256 in flight: per second, " + ours.text() + " ÷ " + other.text(),
                bar,
                row(MANY_WRITES, ours),
                RATE,
                row(MANY_WRITES, other),
                RATE);
    }

    private Goal goal(
            String what,
            String bar,
            Series.Row ours,
            ToDoubleFunction<Measurement> of,
            Series.Row other,
            ToDoubleFunction<Measurement> by) {
        String figure = series.ratio(ours, of, other, by).map(Spread::ratio).orElse("not measured");
        List<String> forks = series.ratioByFork(ours, of, other, by).stream()
                .map(fork -> String.format(Locale.ROOT, "%.2f", fork.median()))
                .toList();
        return new Goal(what, bar, forks.size() > 1 ? figure + "; by fork " + String.join(", ", forks) : figure);
    }

    private static Series.Row row(Cell cell, Contender contender) {
        return new Series.Row(Layout.PROCESSES, cell, contender);
    }
}
