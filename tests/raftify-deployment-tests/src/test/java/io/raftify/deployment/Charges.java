package io.raftify.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Changes the rows of the ledger's wallets. It repeats each call with its key until that is answered, so it knows the final state. */
final class Charges implements AutoCloseable {

    /** A row has about 1 KB. */
    static final int ROWS_PER_MEGABYTE = 1_000;

    private static final int STEADY_ROWS = 50;
    private static final Duration STEADY_PAUSE = Duration.ofMillis(50);
    private static final int BURST_ROWS = 500;

    /** The calls of the steady load that have failed, although their member was ready. */
    final Queue<String> failures = new ConcurrentLinkedQueue<>();

    private final LedgerCluster cluster;
    private final AtomicInteger keys = new AtomicInteger();
    private final AtomicLong cents = new AtomicLong();
    private final AtomicLong longestCall = new AtomicLong();
    private volatile Instance member;
    private volatile boolean running;
    private CompletableFuture<?> steady = CompletableFuture.completedFuture(null);

    Charges(LedgerCluster cluster, Instance member) {
        this.cluster = cluster;
        this.member = member;
    }

    /** Sends the next calls to another member. */
    void use(Instance next) {
        member = next;
    }

    /** Changes or creates the first rows of a map, as fast as the cluster can. */
    void burst(String map, int megabytes) {
        for (int from = 0; from < megabytes * ROWS_PER_MEGABYTE; from += BURST_ROWS) {
            charge(map, from, BURST_ROWS);
        }
        cluster.log(megabytes + " MB of the " + map + " map have changed");
    }

    /** Changes 1 MB of other rows each second, within the first megabytes of the first map. */
    void begin(int megabytes) {
        begin(megabytes, false);
    }

    /** Also changes 800 KB of keys each second, so that no member can list the changes of more than a few seconds. */
    void beginWithLongKeys(int megabytes) {
        begin(megabytes, true);
    }

    private void begin(int megabytes, boolean longKeys) {
        running = true;
        steady = CompletableFuture.runAsync(
                () -> {
                    for (long from = 0; running; from = (from + STEADY_ROWS) % ((long) megabytes * ROWS_PER_MEGABYTE)) {
                        long start = System.nanoTime();
                        int attempts = charge("first", from, STEADY_ROWS);
                        longestCall.accumulateAndGet(System.nanoTime() - start, Math::max);
                        if (attempts > 1) {
                            failures.add("the charge from row " + from + " took " + attempts + " attempts");
                        }
                        if (longKeys) {
                            member.ask("mark");
                        }
                        LockSupport.parkNanos(start + STEADY_PAUSE.toNanos() - System.nanoTime());
                    }
                },
                task -> new Thread(task, "charges").start());
    }

    /** Returns the number of attempts. */
    private int charge(String map, long from, int rows) {
        String request = "charge k" + keys.incrementAndGet() + " " + map + " " + from + " " + rows;
        AtomicInteger attempts = new AtomicInteger();
        cluster.await(request + " is answered", () -> {
            attempts.incrementAndGet();
            Answer answer = member.ask(request);
            if (answer.returned()) {
                cents.addAndGet(rows * Long.parseLong(answer.text()));
            } else {
                cluster.log(request + " has failed: " + answer.text());
            }
            return answer.returned();
        });
        return attempts.get();
    }

    /** Waits until the steady load has changed that much. */
    void awaitChanges(int megabytes) {
        int target = keys.get() + megabytes * ROWS_PER_MEGABYTE / STEADY_ROWS;
        cluster.await(megabytes + " MB have changed", () -> keys.get() >= target);
    }

    Duration longestCall() {
        return Duration.ofNanos(longestCall.get());
    }

    void stop() {
        running = false;
        steady.join();
    }

    /** Checks that all members have the same rows and indexes, with each answered charge and its timer exactly once. */
    void finishAndVerify() {
        stop();
        String expected = keys.get() + " " + keys.get() + " " + cents.get() + " ";
        for (Instance each : cluster.members) {
            cluster.await(
                    each + " has the state '" + expected + "'",
                    () -> each.ask("audit").text().startsWith(expected));
        }
        List<String> audits =
                cluster.members.stream().map(each -> each.require("audit")).toList();
        assertThat(audits).containsOnly(audits.get(0));
    }

    @Override
    public void close() {
        running = false;
    }
}
