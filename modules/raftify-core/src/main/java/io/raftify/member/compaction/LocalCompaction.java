package io.raftify.member.compaction;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.common.MemberThreads;
import io.raftify.member.wire.CompactionProgress;
import io.raftify.member.wire.CompactionProgress.State;
import io.raftify.member.wire.CompactionRequest;
import io.raftify.node.StateTables;
import io.raftify.storage.table.BlockFile;
import io.raftify.storage.table.MemberTables;
import io.raftify.storage.table.TableCompactor;
import io.raftify.transport.MemberTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one compaction of this member at a time: on request, or when most of the table file is free. Thread-safe. */
public final class LocalCompaction {

    private static final Logger log = LoggerFactory.getLogger(LocalCompaction.class);

    /** Less is not worth a snapshot. */
    private static final long MIN_FREE_BYTES = 16 << 20;

    private static final Duration AUTOMATIC_INTERVAL = Duration.ofMinutes(1);
    private static final Duration SNAPSHOT_RETRY = Duration.ofSeconds(5);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_ATTEMPTS = 3;

    private record Result(long index, CompactionProgress progress) {}

    private final String self;
    private final MemberTables tables;
    private final CompactionSteps steps;
    private final DirectoryFiles files;
    private final ExecutorService worker;

    private boolean working;

    /** Another compaction would not return this space: on Windows, a file is as large as its whole map. */
    private volatile long freeAfterShrinking;

    private @Nullable Result result;
    private long automaticAt = System.nanoTime();
    private @Nullable String automaticFailure;

    LocalCompaction(String self, MemberTables tables, CompactionSteps steps, DirectoryFiles files) {
        this.self = self;
        this.tables = tables;
        this.steps = steps;
        this.files = files;
        this.worker = MemberThreads.pool(self + "-compaction", 1, 1);
    }

    /** Answers {@link io.raftify.member.common.MemberCall#COMPACT}. */
    public void receive(ByteString payload, MemberTransport.Responder responder) {
        try {
            responder.answer(
                    request(CompactionRequest.parseFrom(payload).getIndex()).toByteString());
        } catch (InvalidProtocolBufferException malformed) {
            responder.refuse("the request is malformed");
        }
    }

    /** Starts a compaction, unless one has covered the index or is running. A failure is reported once. Does not block. */
    synchronized CompactionProgress request(long index) {
        Result last = result;
        if (last != null && last.progress().getState() == State.DONE && last.index() >= index) {
            return last.progress();
        }
        if (last != null && last.index() == index) {
            result = null;
            return last.progress();
        }
        if (!working && !start(() -> erase(index))) {
            return progress(State.FAILED, "the member is closing").build();
        }
        return progress(State.WORKING, steps.step()).build();
    }

    private static CompactionProgress.Builder progress(State state, String detail) {
        return CompactionProgress.newBuilder().setState(state).setDetail(detail);
    }

    private boolean start(Runnable work) {
        try {
            worker.execute(() -> {
                try {
                    work.run();
                } finally {
                    ended();
                }
            });
            working = true;
            return true;
        } catch (RejectedExecutionException closing) {
            return false;
        }
    }

    private synchronized void ended() {
        working = false;
    }

    private void erase(long index) {
        log.info("Member {} compacts its data directory, and erases what was removed up to entry {}", self, index);
        long before = files.bytes();
        CompactionProgress.Builder outcome;
        try {
            eraseDespiteInstallations(index);
            outcome = progress(State.DONE, "").setBytesBefore(before).setBytesAfter(files.bytes());
            log.info(
                    "Member {} has compacted its data directory from {} to {} MiB",
                    self,
                    before >> 20,
                    outcome.getBytesAfter() >> 20);
        } catch (IOException | RuntimeException | OutOfMemoryError failed) {
            outcome = progress(State.FAILED, describe(failed));
            log.warn("Member {} could not compact its data directory: {}", self, outcome.getDetail());
            log.debug("Member {} failed while {}", self, steps.step(), failed);
        }
        synchronized (this) {
            result = new Result(index, outcome.build());
        }
    }

    /** A snapshot from the leader replaces the files that were being compacted, and may bring old results with it. */
    @SuppressWarnings("ReferenceEquality")
    private void eraseDespiteInstallations(long index) throws IOException {
        for (int attempt = 1; ; attempt++) {
            StateTables before = tables.current();
            try {
                steps.erase(index);
                return;
            } catch (IOException | RuntimeException failed) {
                if (before == tables.current() || attempt == MAX_ATTEMPTS) {
                    throw failed;
                }
            }
        }
    }

    /** The message of a file system's exception may be only a path. */
    private static String describe(Throwable failure) {
        return failure.getClass() == IOException.class ? String.valueOf(failure.getMessage()) : failure.toString();
    }

    /** Starts an automatic compaction if one is due. To be called about once a second; does not block. */
    public synchronized void check() {
        if (working || System.nanoTime() - automaticAt < 0) {
            return;
        }
        TableCompactor compactor = tables.compactor();
        BlockFile.Space space = tables.space();
        boolean mostlyFree =
                space.freeBytes() - freeAfterShrinking >= MIN_FREE_BYTES && space.freeBytes() > space.fileBytes() / 2;
        if (compactor.needsSnapshot() || (mostlyFree && compactor.isIdle() && !compactor.holdsOldFile())) {
            start(this::shrink);
        }
    }

    private void shrink() {
        long before = tables.space().fileBytes();
        String failure = null;
        try {
            steps.shrink();
            freeAfterShrinking = tables.space().freeBytes();
            log.info(
                    "Member {} has compacted its table file from {} to {} MiB",
                    self,
                    before >> 20,
                    tables.space().fileBytes() >> 20);
        } catch (IOException | RuntimeException | OutOfMemoryError failed) {
            failure = describe(failed);
        }
        synchronized (this) {
            if (failure != null && !worker.isShutdown() && !Objects.equals(failure, automaticFailure)) {
                log.warn("Member {} could not compact its table file, and will retry: {}", self, failure);
            }
            automaticFailure = failure;
            Duration pause = tables.compactor().needsSnapshot() ? SNAPSHOT_RETRY : AUTOMATIC_INTERVAL;
            automaticAt = System.nanoTime() + pause.toNanos();
        }
    }

    /**
     * Waits for the step in progress, which ends because the member has stopped. An interrupt would close the channel of a file that is
     * being synced.
     */
    public void close() {
        worker.shutdown();
        try {
            if (!worker.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("Member {} closes while it is {}. The next start deletes unused files.", self, steps.step());
            }
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }
}
