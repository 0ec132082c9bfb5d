package io.raftify.benchmarks.peers;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Side;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** The results of {@link PeerBenchmark} as Markdown, with a column for each system. */
final class PeerTable {

    private static final String NONE = "–";
    private static final ToDoubleFunction<Measurement> RATE = Measurement::throughput;
    private static final ToDoubleFunction<Measurement> MEDIAN = PeerTable::median;

    private record Cell(Peer peer, Job job) {}

    private final List<Peer> peers;
    private final Map<Cell, Side> sides = new HashMap<>();

    /** Ratios compare the first peer with the others. */
    PeerTable(List<Peer> peers) {
        this.peers = peers;
    }

    void add(Peer peer, Job job, Side side) {
        sides.put(new Cell(peer, job), side);
    }

    List<String> lines(Map<Peer, String> idleCpu) {
        Peer first = peers.get(0);
        List<String> lines = new ArrayList<>(List.of(row("", Peer::name), row("---", peer -> "---")));
        for (Job job : Job.values()) {
            lines.add(row(job.label, peer -> figure(peer, job, side -> side.spread("%,.0f", RATE))));
        }
        lines.add(row("One write, p50 in µs", peer -> figure(peer, Job.WRITE_1, side -> side.spread("%,.0f", MEDIAN))));
        lines.add(row("One read, p50 in µs", peer -> figure(peer, Job.READ_1, side -> side.spread("%,.0f", MEDIAN))));
        lines.add(row(
                "Writes beside the query ÷ alone",
                peer -> ratio(peer, Job.WRITE_BESIDE_QUERY, peer, Job.WRITE_64, RATE)));
        lines.add(row(
                "`LEADER_LEASE` ÷ `LOCAL`, p50", peer -> ratio(peer, Job.LEASE_READ, peer, Job.LOCAL_READ, MEDIAN)));
        lines.add(row("Idle CPU of the three servers, % of a core", peer -> idleCpu.getOrDefault(peer, NONE)));
        lines.addAll(List.of("", row(first.name() + " ÷", Peer::name), row("---", peer -> "---")));
        for (Job job : Job.commonAnd()) {
            lines.add(row(job.label, peer -> peer.equals(first) ? NONE : ratio(first, job, peer, job, RATE)));
        }
        lines.add(row("Writes ÷ puts, 64 callers", peer -> ratio(first, Job.WRITE_64, peer, Job.PUT_64, RATE)));
        return lines;
    }

    private static double median(Measurement round) {
        return round.micros(50);
    }

    private String row(String label, Function<Peer, String> cell) {
        return peers.stream().map(cell).collect(Collectors.joining(" | ", "| " + label + " | ", " |"));
    }

    private String figure(Peer peer, Job job, Function<Side, String> text) {
        Side side = sides.get(new Cell(peer, job));
        return side == null
                ? NONE
                : text.apply(side) + (side.failures() == 0 ? "" : ", " + side.failures() + " failed");
    }

    private String ratio(Peer peer, Job job, Peer otherPeer, Job otherJob, ToDoubleFunction<Measurement> figure) {
        Side other = sides.get(new Cell(otherPeer, otherJob));
        return other == null ? NONE : figure(peer, job, side -> side.over(other, figure));
    }
}
