package io.raftify.autoconfigure;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import io.raftify.internal.DaemonThreads;
import io.raftify.internal.DataLayout;
import io.raftify.node.NodeStatus;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/** Warns while the state still fits the heap, but the second copy that installing a snapshot builds may not. */
final class HeapWatch implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(HeapWatch.class);

    private static final double USED_SHARE = 0.45;

    /** Below this serialized size, the state is not what fills the heap. */
    private static final double STATE_SHARE = 0.02;

    private static final int CONSECUTIVE_CHECKS = 3;
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(10);
    private static final boolean HAS_GC_INFO = ClassUtils.isPresent("com.sun.management.GcInfo", null);

    private final InternalNode node;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("raftify-heap-watch"));

    private final AtomicLong failures = new AtomicLong();
    private volatile @Nullable String warning;
    private long checks;
    private long nextLogAt = System.nanoTime();

    HeapWatch(InternalNode node) {
        this.node = node;
    }

    void start() {
        node.addWarning(
                "checkFailing",
                () -> failures.get() < CONSECUTIVE_CHECKS
                        ? null
                        : "The heap check keeps failing, so a lack of memory may go unnoticed. Fix the cause that the log names.");
        var unused = timer.scheduleWithFixedDelay(
                () -> {
                    try {
                        check(usedAfterCollection(), Runtime.getRuntime().maxMemory());
                        failures.set(0);
                    } catch (IOException | RuntimeException failure) {
                        failed(failure);
                    }
                },
                2,
                2,
                TimeUnit.SECONDS);
    }

    /** A single failure is normal: a snapshot may be deleted while its size is read. */
    void failed(Exception failure) {
        if (failures.incrementAndGet() == CONSECUTIVE_CHECKS) {
            log.warn("The heap check keeps failing", failure);
        } else {
            log.debug("The heap check is skipped once", failure);
        }
    }

    @Nullable String warning() {
        return warning;
    }

    void check(long used, long max) throws IOException {
        checks = used >= max * USED_SHARE && stateBytes() >= max * STATE_SHARE ? checks + 1 : 0;
        warning = checks < CONSECUTIVE_CHECKS
                ? null
                : (used >> 20) + " of " + (max >> 20)
                        + " MB of heap are in use after garbage collection. Installing a snapshot builds a second"
                        + " copy of the replicated state and may run out of memory. Increase the maximum heap size or reduce the state.";
        if (warning != null && System.nanoTime() - nextLogAt >= 0) {
            nextLogAt = System.nanoTime() + LOG_INTERVAL.toNanos();
            log.warn("Member {}: {}", node.status().nodeId(), warning);
        }
    }

    /** The size of the snapshot files, or of the log before the first snapshot. */
    private long stateBytes() throws IOException {
        NodeStatus status = node.status();
        String directory = status.storage().directory();
        if (directory == null || status.snapshotIndex() == 0) {
            return status.storage().sizeBytes();
        }
        // With tables on disk, a snapshot's table file holds recent changes or a transfer, and is never loaded twice.
        boolean tablesOnDisk = Files.isDirectory(Path.of(directory, DataLayout.TABLES));
        try (Stream<Path> files = Files.walk(Path.of(directory, DataLayout.SNAPSHOTS))) {
            return files.filter(file -> !(tablesOnDisk && file.endsWith(DataLayout.SNAPSHOT_TABLES)))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    /** The pools' own figures are only the fallback: G1 does not update that of the old generation in young collections. */
    static long usedAfterCollection() {
        Map<String, MemoryUsage> latest = HAS_GC_INFO ? afterLatestCollection() : Map.of();
        long used = 0;
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            MemoryUsage usage = latest.getOrDefault(pool.getName(), pool.getCollectionUsage());
            if (pool.getType() == MemoryType.HEAP && usage != null) {
                used += usage.getUsed();
            }
        }
        return used;
    }

    private static Map<String, MemoryUsage> afterLatestCollection() {
        GcInfo latest = null;
        for (GarbageCollectorMXBean collector : ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class)) {
            GcInfo info = collector.getLastGcInfo();
            // Concurrent collectors report their pauses without any usage.
            if (info != null
                    && info.getMemoryUsageAfterGc().values().stream().anyMatch(usage -> usage.getUsed() > 0)
                    && (latest == null || info.getEndTime() >= latest.getEndTime())) {
                latest = info;
            }
        }
        return latest == null ? Map.of() : latest.getMemoryUsageAfterGc();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
