package io.raftify.replication.scan;

import io.raftify.node.StateSnapshot;
import io.raftify.replication.support.SpilledBytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot of a streamed state, which another thread writes later. It may share objects with the bean, and a restore may change
 * those in place. Thread-safe.
 */
final class PendingSnapshot implements StateSnapshot {

    /** A restore waits this long for a running write, whose target may be a slow peer. After that, the write fails. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private final Lock writing = new ReentrantLock();

    /** Null once it has been written. */
    private @Nullable StateSnapshot ofBean;

    private @Nullable SpilledBytes copy;
    private volatile @Nullable IOException failure;

    PendingSnapshot(StateSnapshot ofBean) {
        this.ofBean = ofBean;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        writing.lock();
        try {
            writeOnce(out);
            if (copy != null) {
                transfer(copy, out);
            }
        } finally {
            writing.unlock();
        }
        IOException known = failure;
        if (known != null) {
            throw known;
        }
    }

    private static void transfer(SpilledBytes bytes, OutputStream out) throws IOException {
        try {
            bytes.read().transferTo(out);
        } finally {
            bytes.release();
        }
    }

    private void writeOnce(OutputStream out) throws IOException {
        StateSnapshot unwritten = ofBean;
        ofBean = null;
        if (unwritten != null) {
            unwritten.writeTo(out);
        }
    }

    /**
     * Makes this snapshot independent of the bean. A failure affects only the snapshot, because other members do not share it.
     *
     * @param directory can hold a temporary file
     */
    void detach(Path directory) {
        if (!awaitWriter()) {
            failure = new IOException(
                    "The snapshot of a StreamedState is given up, because that state was restored while it was"
                            + " being written. The rollback of a command does that. Return a frequent refusal as a value.");
            return;
        }
        try {
            if (ofBean != null) {
                copy = new SpilledBytes(directory);
                writeOnce(copy);
            }
        } catch (Throwable ofBeanOrDisk) {
            failure = new IOException("The snapshot of a StreamedState has failed: " + ofBeanOrDisk, ofBeanOrDisk);
        } finally {
            writing.unlock();
        }
    }

    private boolean awaitWriter() {
        try {
            return writing.tryLock(MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
