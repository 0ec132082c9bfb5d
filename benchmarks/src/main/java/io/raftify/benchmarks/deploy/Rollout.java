package io.raftify.benchmarks.deploy;

import io.raftify.benchmarks.contender.Measurement;
import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.Host;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.HdrHistogram.Histogram;

/**
 * Replaces three members in turn, the leader last, while the other two share a fixed rate of commands.
 *
 * @param secondsUntilReady receives, for each replaced member, the time from its shutdown until it is ready
 */
record Rollout(BeanCluster cluster, Settings settings, int perSecond, Cost cost, List<Double> secondsUntilReady) {

    /** Which command the callers use. */
    enum Cost {
        CHEAP,
        COSTLY
    }

    static final int LARGEST_AMOUNT = 100;

    /** A query counts toward the time of the command that it follows. */
    private static final int COMMANDS_PER_QUERY = 10;

    /** The calls of the whole rollout. */
    Measurement to(Payments build) throws Exception {
        int leader = cluster.members().indexOf(cluster.leader());
        Histogram latencies = new Histogram(3);
        long failures = 0;
        String note = null;
        double seconds = 0;
        for (int step = 1; step <= 3; step++) {
            int replaced = (leader + step) % 3;
            List<HostProcess> others = new ArrayList<>(cluster.members());
            others.remove(replaced);
            others.forEach(this::startCallers);
            double replacing = cluster.replace(replaced, build.getClass());
            secondsUntilReady.add(replacing);
            seconds += replacing + settings.time().toSeconds();
            warmUp(cluster.members().get(replaced));
            Thread.sleep(settings.time().toMillis());
            for (HostProcess member : others) {
                Measurement calls = member.call(host -> host.stopCallersAfter(Duration.ZERO));
                System.out.printf(
                        "%s, step %d, n%d ready after %.1f s, calls on n%d: %s%n",
                        cluster.name(),
                        step,
                        replaced,
                        replacing,
                        cluster.members().indexOf(member),
                        Results.describe(calls));
                latencies.add(calls.latencies());
                failures += calls.failures();
                note = calls.note() != null ? calls.note() : note;
            }
        }
        for (HostProcess member : cluster.members()) {
            Timing.requireEqual(
                    "The charge after the rollout",
                    (long) LARGEST_AMOUNT + build.fee(LARGEST_AMOUNT),
                    member.<Integer>call(host -> host.bean(Payments.class).pay(0, LARGEST_AMOUNT)));
        }
        return new Measurement(latencies, seconds, latencies.getTotalCount(), failures, 0, note);
    }

    /** The first call of a process loads classes, which is no cost of the switch. */
    static void warmUp(HostProcess member) {
        member.run(host -> host.bean(Payments.class).pay(0, 1));
    }

    private void startCallers(HostProcess member) {
        int callers = settings.callers();
        int entries = settings.entries();
        int share = Math.max(1, perSecond / 2);
        // The task is serialized, so it must not refer to this record.
        Cost chosen = cost;
        member.run(host -> {
            Runnable pay = payments(host, entries, chosen);
            Payments payments = host.bean(Payments.class);
            host.startPacedCallers(callers, share, () -> {
                pay.run();
                if (ThreadLocalRandom.current().nextInt(COMMANDS_PER_QUERY) == 0) {
                    payments.balance(0);
                }
            });
        });
    }

    static Runnable payments(Host host, int entries, Cost cost) {
        Payments payments = host.bean(Payments.class);
        return () -> {
            int id = ThreadLocalRandom.current().nextInt(entries);
            int amount = 1 + ThreadLocalRandom.current().nextInt(LARGEST_AMOUNT);
            switch (cost) {
                case CHEAP -> payments.pay(id, amount);
                case COSTLY -> payments.paySlowly(id, amount);
            }
        };
    }
}
