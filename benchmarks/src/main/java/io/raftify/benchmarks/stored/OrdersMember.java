package io.raftify.benchmarks.stored;

import io.raftify.benchmarks.harness.ChildJvm;
import io.raftify.benchmarks.harness.Host;
import io.raftify.benchmarks.harness.HostProcess;
import io.raftify.benchmarks.harness.Ports;
import io.raftify.benchmarks.harness.Settings;
import io.raftify.benchmarks.harness.Sized;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

/** A cluster of one member with an {@link Orders} or {@link Customers} bean, on a data directory of its own that closing deletes. */
final class OrdersMember implements AutoCloseable {

    private final Settings settings;
    private final Path directory;
    private @Nullable HostProcess process;

    /** @param original the data directory to copy; null for an empty one */
    OrdersMember(Settings settings, @Nullable Path original) throws IOException {
        this.settings = settings;
        this.directory = settings.work().resolve("orders");
        if (original != null) {
            copy(original, directory);
        }
    }

    /** Leaves the copy in the page cache, and syncs it so that no write-back disturbs a measurement. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path copy = Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
                if (Files.isRegularFile(copy)) {
                    try (FileChannel channel = FileChannel.open(copy, StandardOpenOption.WRITE)) {
                        channel.force(true);
                    }
                }
            }
        }
    }

    /** Replaces the running version, if any. Returns the nanoseconds from process start until the member serves. */
    long start(Class<? extends Sized> version) throws Exception {
        stop();
        long started = System.nanoTime();
        process = new HostProcess(
                settings.jvmOptions(),
                List.of(
                        version.getName(),
                        "--raftify.node-id=n0",
                        "--raftify.data-dir=" + directory,
                        "--raftify.cluster.peers.n0=" + Ports.nextAddress(),
                        "--raftify.proposal.timeout=5m",
                        "--raftify.read.timeout=5m",
                        "--raftify.snapshot.shutdown-timeout=5m"),
                Path.of(directory + ".log"));
        process.awaitServing();
        return System.nanoTime() - started;
    }

    private void stop() {
        if (process != null) {
            process.run(Host::shutDown);
            process.kill();
            process = null;
        }
    }

    <T> T call(ChildJvm.Task<Host, T> task) {
        return Objects.requireNonNull(process).call(task);
    }

    void run(ChildJvm.Action<Host> action) {
        Objects.requireNonNull(process).run(action);
    }

    /** Stops the member, and saves its data directory. The target appears only when it is complete. */
    void saveTo(Path target) throws IOException {
        stop();
        Path partial = Path.of(target + ".partial");
        FileSystemUtils.deleteRecursively(partial);
        copy(directory, partial);
        Files.move(partial, target);
    }

    @Override
    public void close() throws IOException {
        if (process != null) {
            process.kill();
        }
        FileSystemUtils.deleteRecursively(directory);
    }
}
