package io.raftify.benchmarks.peers;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.Callers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** A load of {@link PeerBenchmark}. A write adds one to a random counter and returns the new value. */
enum Job {
    WRITE_1("Writes/s, 1 caller", 1, true),
    WRITE_256("Writes/s, 256 in flight", 256, true),
    PUT_64("Puts/s, 64 callers", 64, false),
    WRITE_64("Writes/s, 64 callers", 64, true),
    WRITE_BESIDE_QUERY("Writes/s, 64 callers, beside a repeated 10 ms query", 64, true),
    READ_1("Reads/s, 1 caller", 1, false),
    LEASE_READ("`LEADER_LEASE` queries/s, 1 caller", 1, false),
    LOCAL_READ("`LOCAL` queries/s, 1 caller", 1, false);

    final String label;
    final int inFlight;
    final boolean adds;

    Job(String label, int inFlight, boolean adds) {
        this.label = label;
        this.inFlight = inFlight;
        this.adds = adds;
    }

    static List<Job> commonAnd(Job... more) {
        return Stream.concat(Stream.of(WRITE_1, WRITE_256, WRITE_64, READ_1), Stream.of(more))
                .toList();
    }

    Measurement run(
            int keys, Duration time, LongConsumer add, LongFunction<CompletableFuture<?>> addLater, LongConsumer read)
            throws InterruptedException {
        return this == WRITE_256
                ? Callers.withFutures(inFlight, keys, time, addLater)
                : Callers.onRandomKeys(inFlight, keys, time, adds ? add : read);
    }
}
