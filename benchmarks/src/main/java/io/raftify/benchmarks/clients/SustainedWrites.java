package io.raftify.benchmarks.clients;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Side;
import java.time.Duration;
import java.util.List;

/** Runs one load alone: until any keys expire as fast as they come, and again after a pause in which half of them have expired. */
record SustainedWrites(Settings settings, Duration retention, int members, Results table) {

    void measure(Side load) throws Exception {
        Side leadIn = new Side(load.label() + ", lead-in", load.load());
        Side steady = new Side(load.label() + ", steady", load.load());
        Side resumed = new Side(load.label() + ", after a pause", load.load());
        // Counted over all rounds, because checkpoints write long after the calls.
        double before = DeviceWrites.bytes(settings.work());
        for (int round = 1; round <= settings.rounds(); round++) {
            leadIn.rounds().add(leadIn.run("round " + round, retention));
            steady.rounds().add(steady.run("round " + round, settings.time()));
            Thread.sleep(retention.toMillis() / 2);
            resumed.rounds().add(resumed.run("round " + round, settings.time()));
        }
        double bytes = DeviceWrites.bytes(settings.work()) - before;
        List<Side> all = List.of(leadIn, steady, resumed);
        long writes = all.stream()
                .flatMap(side -> side.rounds().stream())
                .mapToLong(Measurement::operations)
                .sum();
        long failures = all.stream().mapToLong(Side::failures).sum();
        table.add(
                "Thousand calls/s: " + steady.label(),
                steady.spread("%.2f", round -> round.throughput() / 1e3) + ", " + failures + " failed");
        table.add("Throughput: " + resumed.label() + " / steady", resumed.over(steady, Measurement::throughput));
        table.add(
                "Disk bytes per write and member: " + load.label(),
                Double.isNaN(bytes) ? "the device has no counter" : "%,.0f".formatted(bytes / writes / members));
    }
}
