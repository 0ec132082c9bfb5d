package io.raftify.benchmarks.stored;

import io.raftify.benchmarks.harness.BeanCluster;
import io.raftify.benchmarks.harness.Host;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Results;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Workload;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Fills a single member and reports its costs at 0, 1, 10, 50 and 100 % of the entries. */
final class Growth {

    private Growth() {}

    static void run(Settings settings, BeanCluster cluster, Results table) throws Exception {
        cluster.start(1);
        for (int percent : List.of(0, 1, 10, 50, 100)) {
            int entries = (int) ((long) settings.entries() * percent / 100);
            String label = "%,d entries: ".formatted(entries);
            cluster.growTo(entries);
            if (entries > 0) {
                Workload workload = new Workload(Workload.Write.READ_MODIFY_WRITE, false, settings.callers());
                cluster.measure(workload, settings.time());
                table.add(
                        label + workload.label(),
                        Results.describe(
                                cluster.measure(workload, settings.time().multipliedBy(2))));
            }
            HostProcess member = cluster.leader();
            table.add(
                    label + "memory",
                    "live heap %,d MB%s".formatted(member.call(Host::liveHeap) / 1_000_000, resident(member)));
            table.add(label + "start to first answer", "%.1f s".formatted(cluster.restart(true)));
            table.add(label + "files", fileSizes(cluster.directory(0)));
        }
    }

    /** Linux separates private memory from mapped files, which the kernel can reclaim. */
    private static String resident(HostProcess member) throws IOException {
        Path status = Path.of("/proc", Long.toString(member.process().pid()), "status");
        if (Files.notExists(status)) {
            return "";
        }
        return Files.readAllLines(status).stream()
                .filter(line -> line.matches("(RssAnon|RssFile|VmPTE):.*"))
                .map(line -> ", " + line.replaceAll(":\\s+", " "))
                .collect(Collectors.joining());
    }

    private static String fileSizes(Path directory) {
        return Stream.of(Objects.requireNonNull(directory.toFile().listFiles()))
                .sorted()
                .filter(file -> file.isDirectory() || file.length() >= 1_000_000)
                .map(file -> "%s %,d MB".formatted(file.getName(), size(file) / 1_000_000))
                .collect(Collectors.joining(", "));
    }

    /** Unlike {@link Files#walk}, tolerates files that the member deletes meanwhile. */
    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(Growth::size).sum();
    }
}
