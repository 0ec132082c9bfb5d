package io.raftify.benchmarks.occasion;

import io.raftify.benchmarks.contender.Contender;
import io.raftify.benchmarks.contender.Layout;
import io.raftify.benchmarks.harness.ChildJvm;
import io.raftify.benchmarks.harness.ClassPaths;
import io.raftify.benchmarks.harness.Cluster;
import io.raftify.benchmarks.harness.MemberMain;
import io.raftify.benchmarks.report.Spread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.util.FileSystemUtils;

/** The longest call on either follower while the leader fails. Started by {@code benchmarks/run-failover}. */
public final class LongestCall {

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration WARM_UP = Duration.ofSeconds(6);
    private static final Duration BEFORE_FAILURE = Duration.ofMillis(500);
    private static final Duration MEASURED = Duration.ofSeconds(2);

    private enum Failure {
        KILL("kill -9"),
        FREEZE("silent host (SIGSTOP)"),
        KILL_WITH_LEASES("kill -9, leases in use");

        private final String text;

        Failure(String text) {
            this.text = text;
        }
    }

    private LongestCall() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        int repeats = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 5;
        Contender contender = arguments.length > 1 ? Contender.of(arguments[1]) : Contender.NODE;
        Path module = Path.of("benchmarks").toAbsolutePath();
        for (Failure failure : Failure.values()) {
            double[] ratios = new double[repeats];
            for (int i = 0; i < repeats; i++) {
                Path work = Files.createTempDirectory(module.resolve("target"), "failover");
                try (Cluster cluster = new Cluster(new ClassPaths(module), contender, Layout.PROCESSES, work)) {
                    ratios[i] = (double) measure(cluster, failure) / ELECTION_TIMEOUT.toNanos();
                }
                FileSystemUtils.deleteRecursively(work);
            }
            System.out.println(failure.text + ": longest call / election timeout: " + Spread.text(ratios));
        }
    }

    private static long measure(Cluster cluster, Failure failure) throws IOException, InterruptedException {
        boolean leases = failure == Failure.KILL_WITH_LEASES;
        call(cluster, cluster.processOf(cluster.leader()), WARM_UP, leases).forEach(CompletableFuture::join);
        ChildJvm<MemberMain> leader = cluster.processOf(cluster.leader());
        List<CompletableFuture<Long>> longest = call(cluster, leader, MEASURED, leases);
        Thread.sleep(BEFORE_FAILURE.toMillis());
        if (failure != Failure.FREEZE) {
            leader.process().destroyForcibly();
        } else if (new ProcessBuilder(
                                "sh", "-c", "kill -STOP " + leader.process().pid())
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("The leader could not be stopped");
        }
        return longest.stream().mapToLong(CompletableFuture::join).max().orElseThrow();
    }

    @SuppressWarnings("ReferenceEquality")
    private static List<CompletableFuture<Long>> call(
            Cluster cluster, ChildJvm<MemberMain> leader, Duration time, boolean leases) {
        return cluster.processes().stream()
                .filter(process -> process != leader)
                .map(process -> CompletableFuture.supplyAsync(
                        () -> process.call(main -> main.longestCall(time, leases)), task -> new Thread(task).start()))
                .toList();
    }
}
