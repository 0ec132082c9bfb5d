package io.raftify.backup;

import io.raftify.internal.DaemonThreads;
import io.raftify.seam.InternalNode;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@code raftify.backup.resume}. The value names one cluster, so a forgotten value ends no later pause. */
@NullMarked
final class ResumeByProperty implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ResumeByProperty.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final InternalNode node;
    private final String clusterId;
    private final ScheduledExecutorService thread = DaemonThreads.executor("raftify-resume", 1);

    private volatile @Nullable String obstacle;

    /** @param clusterId empty if the property is not set */
    ResumeByProperty(InternalNode node, String clusterId) {
        this.node = node;
        this.clusterId = clusterId;
    }

    void start() {
        if (!clusterId.isEmpty()) {
            node.addWarning("paused", () -> node.isPaused() ? obstacle : null);
            var unused = thread.scheduleWithFixedDelay(this::attempt, 0, 1, TimeUnit.SECONDS);
        }
    }

    private void attempt() {
        if (!node.isPaused()) {
            return;
        }
        if (!clusterId.equals(node.clusterId())) {
            report("raftify.backup.resume has no effect, because it names another cluster: " + clusterId + ".");
            return;
        }
        try {
            node.resume(false, TIMEOUT).join();
        } catch (CompletionException failed) {
            Throwable cause = failed.getCause();
            report("raftify.backup.resume is set, and this member keeps trying. "
                    + (cause != null ? cause : failed).getMessage());
        }
    }

    private void report(String found) {
        if (!found.equals(obstacle)) {
            log.warn("{}", found);
        }
        obstacle = found;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
