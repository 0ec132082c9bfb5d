package io.raftify.replication.scan;

import io.raftify.node.StateSnapshot;
import io.raftify.replication.support.SpilledBytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot of a streamed state, which another thread writes later. It may share objects with the bean, and a restore may change
 * those in place. Before a restore, its remaining bytes therefore go to a temporary copy. Thread-safe.
 */
final class PendingSnapshot implements StateSnapshot {

    /** A restore waits this long for a running write, whose target may be a stalled peer. After that, the write fails. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    /** A slow target delays a restore by the time that it needs for this many bytes. */
    private static final int PIECE = 8_192;

    /** Held while the bean's code writes. */
    private final Lock writing = new ReentrantLock();

    /** Null once its write has begun. */
    private @Nullable StateSnapshot ofBean;

    private volatile @Nullable SpilledBytes copy;
    private volatile @Nullable IOException failure;

    PendingSnapshot(StateSnapshot ofBean) {
        this.ofBean = ofBean;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        try {
            writing.lock();
            try {
                writeOnce(new Diverting(out));
            } finally {
                writing.unlock();
            }
            finish(out);
        } finally {
            SpilledBytes rest = copy;
            if (rest != null) {
                rest.release();
            }
        }
    }

    private void finish(OutputStream out) throws IOException {
        IOException known = failure;
        if (known != null) {
            throw known;
        }
        SpilledBytes rest = copy;
        if (rest != null) {
            rest.read().transferTo(out);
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
        SpilledBytes rest = new SpilledBytes(directory);
        copy = rest;
        if (!awaitWriter()) {
            failure = new IOException(
                    "The snapshot of a StreamedState is given up, because that state was restored while it was"
                            + " being written. The rollback of a command does that. Return a frequent refusal as a value.");
            return;
        }
        try {
            writeOnce(rest);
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

    /** Writes to the target until there is a copy. */
    private final class Diverting extends OutputStream {

        private final OutputStream target;

        Diverting(OutputStream target) {
            this.target = target;
        }

        @Override
        public void write(int value) throws IOException {
            current().write(value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; done += Math.min(PIECE, length - done)) {
                current().write(bytes, offset + done, Math.min(PIECE, length - done));
            }
        }

        private OutputStream current() {
            return Objects.requireNonNullElse(copy, target);
        }
    }
}
