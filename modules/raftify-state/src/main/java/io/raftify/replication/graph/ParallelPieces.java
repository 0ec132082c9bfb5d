package io.raftify.replication.graph;

import io.raftify.internal.DaemonThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs the pieces of a capture on all processors. The caller takes every piece that no worker has begun, so it never waits in a queue. */
@NullMarked
final class ParallelPieces {

    private static final Executor WORKERS = DaemonThreads.numbered("raftify-capture-", 1)
            .onDemand(Runtime.getRuntime().availableProcessors());

    private final int count;
    private final IntUnaryOperator piece;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger sum = new AtomicInteger();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final Semaphore ended = new Semaphore(0);

    private ParallelPieces(int count, IntUnaryOperator piece) {
        this.count = count;
        this.piece = piece;
    }

    /** Adds up the results of the pieces 0 to {@code count - 1}. It returns or throws only after all pieces have ended. */
    static int sum(int count, IntUnaryOperator piece) {
        ParallelPieces pieces = new ParallelPieces(count, piece);
        for (int worker = 1; worker < count; worker++) {
            WORKERS.execute(pieces::runRemaining);
        }
        pieces.runRemaining();
        return pieces.await();
    }

    private void runRemaining() {
        for (int index = next.getAndIncrement(); index < count; index = next.getAndIncrement()) {
            try {
                sum.addAndGet(piece.applyAsInt(index));
            } catch (Throwable thrown) {
                failure.compareAndSet(null, thrown);
            } finally {
                ended.release();
            }
        }
    }

    private int await() {
        ended.acquireUninterruptibly(count);
        Throwable thrown = failure.get();
        if (thrown == null) {
            return sum.get();
        }
        if (thrown instanceof Error error) {
            throw error;
        }
        throw thrown instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(thrown);
    }
}
