package io.raftify.backup;

import io.raftify.backup.BackupRequests.Answer;
import io.raftify.internal.DaemonThreads;
import io.raftify.node.OutcomeUnknownException;
import io.raftify.node.ProposalRejectedException;
import io.raftify.node.RaftException;
import io.raftify.seam.InternalNode;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link BackupJob} on its own thread when it is due or requested, retries failures with backoff, and reports them. */
final class BackupSchedule implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(BackupSchedule.class);

    private static final long TICK_MILLIS = 250;
    private static final long ANSWER_POLL_MILLIS = 50;
    private static final Duration REFRESH = Duration.ofMinutes(1);
    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);
    private static final Duration MAX_BACKOFF = Duration.ofMinutes(5);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final InternalNode node;
    private final BackupJob job;
    private final BackupRequests requests;
    private final String location;
    private final Duration interval;
    private final Thread thread =
            DaemonThreads.named("raftify-backup").forApplicationCode().newThread(this::loop);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicLong failures = new AtomicLong();
    private volatile @Nullable String warning;

    private Duration backoff = Duration.ZERO;
    private long nextRun = System.nanoTime();
    private boolean leading;

    BackupSchedule(InternalNode node, BackupJob job, String location, Duration interval) {
        this.node = node;
        this.job = job;
        this.requests = new BackupRequests(node);
        this.location = location;
        this.interval = interval;
    }

    void start() {
        thread.start();
    }

    long failures() {
        return failures.get();
    }

    @Nullable String warning() {
        return warning;
    }

    /** See {@link io.raftify.actuate.BackupTrigger#backUpNow}. */
    CompletableFuture<String> backUpNow(long request, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            do {
                Answer answer = requests.ask(request);
                if (answer != null) {
                    return answer.written()
                            ? CompletableFuture.completedFuture(answer.text())
                            : CompletableFuture.failedFuture(new ProposalRejectedException(answer.text()));
                }
            } while (System.nanoTime() - deadline < 0 && !closed.await(ANSWER_POLL_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return CompletableFuture.failedFuture(new OutcomeUnknownException(
                "The backup is not finished yet. If that lasts, check that the cluster has a leader,"
                        + " and that the leader has raftify.backup.location and this member's release of raftify."));
    }

    private void loop() {
        try {
            while (!closed.await(TICK_MILLIS, TimeUnit.MILLISECONDS)) {
                Set<Long> requested = Set.of();
                try {
                    Set<Long> unanswered = requests.unanswered();
                    requested = node.status().leading() ? unanswered : Set.of();
                    tick(requested);
                } catch (IOException | RuntimeException | LinkageError | OutOfMemoryError failure) {
                    failed(failure, requested);
                }
            }
        } catch (InterruptedException interrupted) {
            warning = "No more backups are written, because their thread was interrupted. Restart this member.";
        }
    }

    /** The requests have arrived before this call, so the backup that answers them begins after them. */
    private void tick(Set<Long> requested) throws IOException {
        boolean led = leading;
        String clusterId = job.origins().observe();
        leading = clusterId != null && node.status().leading();
        boolean due = leading && (!led || !requested.isEmpty() || (backoff.isZero() && job.isDue()));
        if (clusterId == null || !(due || System.nanoTime() - nextRun >= 0)) {
            return;
        }
        if (!job.run(clusterId, !requested.isEmpty(), name -> requests.answer(requested, new Answer(true, name)))) {
            // The run says nothing about the store, so an earlier failure still stands.
            nextRun = System.nanoTime() + min(interval, FIRST_BACKOFF).toNanos();
            return;
        }
        if (warning != null) {
            log.info("Backups to {} no longer fail on this member", location);
        }
        warning = null;
        backoff = Duration.ZERO;
        nextRun = System.nanoTime() + min(interval, REFRESH).toNanos();
    }

    private void failed(Throwable failure, Set<Long> requested) {
        if (closed.getCount() == 0) {
            log.debug("A backup ended with the application", failure);
            return;
        }
        backoff = min(backoff.isZero() ? FIRST_BACKOFF : backoff.multipliedBy(2), min(interval, MAX_BACKOFF));
        nextRun = System.nanoTime() + backoff.toNanos();
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        // The message of a file system exception is only a path.
        boolean readable = cause instanceof IOException && !(cause instanceof FileSystemException);
        String action = cause instanceof RaftException
                ? "Check that the cluster has a quorum, and that this member serves"
                : "Check the store, its free space and this member's access";
        String error =
                "Backups to " + location + " fail (" + (readable ? cause.getMessage() : cause) + "). " + action + ".";
        warning = error + " The member retries in " + backoff.toSeconds() + " s.";
        String leader = node.status().nodeId();
        requests.answer(requested, new Answer(false, "The leader " + leader + " has written no backup. " + error));
        failures.incrementAndGet();
        log.warn("{}", warning);
        log.debug("The cause of the failed backup", failure);
    }

    private static Duration min(Duration first, Duration second) {
        return first.compareTo(second) < 0 ? first : second;
    }

    /** Waits briefly for an upload to be aborted. The next leader removes what remains. */
    @Override
    public void close() {
        closed.countDown();
        job.cancel();
        try {
            thread.join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
