package io.raftify.benchmarks.occasion;

import io.raftify.benchmarks.contender.Contender;
import io.raftify.benchmarks.process.ClassPaths;
import io.raftify.benchmarks.process.Cluster;
import io.raftify.benchmarks.process.Layout;
import io.raftify.benchmarks.process.MemberProcess;
import io.raftify.benchmarks.process.Request;
import io.raftify.benchmarks.report.Fact;
import io.raftify.benchmarks.report.Spread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** How long three members take from the first process to a leader, and what one of them takes when it has nothing to do. */
public final class Idle {

    /** Until the threads that only load needs have ended. */
    private static final int SETTLE_SECONDS = 35;

    private static final int ROUND_SECONDS = 5;

    private Idle() {}

    /** Starts each contender once in every round. */
    public static List<Fact> start(List<Contender> contenders, int rounds, ClassPaths classPaths, Path work)
            throws IOException {
        double[][] seconds = new double[contenders.size()][rounds];
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < contenders.size(); i++) {
                long begin = System.nanoTime();
                Cluster cluster =
                        new Cluster(classPaths, contenders.get(i), Layout.PROCESSES, work.resolve("start-" + round));
                seconds[i][round] = (System.nanoTime() - begin) / 1e9;
                cluster.close();
            }
        }
        return IntStream.range(0, contenders.size())
                .mapToObj(i -> new Fact(
                        "From the first process to a leader", contenders.get(i).text(), Spread.text(seconds[i]) + " s"))
                .toList();
    }

    /** Watches the leaders side by side, after load: in a new process, most of the time would be the JVM's compilers'. */
    public static List<Fact> rest(List<Cluster> clusters, int rounds) throws InterruptedException {
        List<MemberProcess> leaders =
                clusters.stream().map(each -> each.processOf(each.leader())).toList();
        TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        double[][] percent = new double[leaders.size()][rounds];
        for (int round = 0; round < rounds; round++) {
            long[] before = leaders.stream().mapToLong(MemberProcess::cpuNanos).toArray();
            TimeUnit.SECONDS.sleep(ROUND_SECONDS);
            for (int i = 0; i < leaders.size(); i++) {
                percent[i][round] = 100.0 * (leaders.get(i).cpuNanos() - before[i]) / (ROUND_SECONDS * 1e9);
            }
        }
        List<Fact> facts = new ArrayList<>();
        for (int i = 0; i < leaders.size(); i++) {
            Request.Usage usage =
                    (Request.Usage) Objects.requireNonNull(leaders.get(i).ask(new Request.Use()));
            facts.add(new Fact(
                    "The leader at rest",
                    clusters.get(i).contender().text(),
                    Spread.text(percent[i]) + " % of a core, " + usage.threads() + " threads, "
                            + (usage.heapBytes() >> 20) + " MiB heap after a collection"));
        }
        return facts;
    }
}
