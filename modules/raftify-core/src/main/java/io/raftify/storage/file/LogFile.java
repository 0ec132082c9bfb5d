package io.raftify.storage.file;

import com.alipay.sofa.jraft.util.Utils;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.LogBounds;
import io.raftify.storage.OwnerOnly;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One file of a log, and where the entries in it lie. Not through a {@link java.nio.channels.FileChannel}, since that is closed when a
 * thread that uses it is interrupted, and any thread may read an entry.
 */
final class LogFile implements Closeable {

    /** At once and with zeros, so that most writes change no size: syncing that takes a file system twice as long. */
    static final int GROWTH = 256 << 10;

    private static final byte[] ZEROS = new byte[GROWTH];

    private final DataDirectory.OpenFile file;

    /** Null if read-only. On Windows it would keep a running member from deleting the file. */
    private final @Nullable RandomAccessFile content;

    /**
     * Null if read-only, and guarded by itself. A read must not wait for a write that hangs, because the engine reads an entry's term for
     * each heartbeat. A leader with a frozen disk would otherwise fall silent, although no other member can be elected.
     */
    private final @Nullable RandomAccessFile reader;

    /** For syncing, and for reading if read-only. */
    private final AsynchronousFileChannel disk;

    private volatile long size;

    /** Where the next frame begins. */
    private volatile long end;

    /** Of entries, by {@code index - firstIndex}: where in the file, and how long. */
    private long[] places = new long[256];

    private long firstIndex = 1;
    private int count;

    private LogFile(Path path, boolean writable) throws IOException {
        this.file = DataDirectory.OpenFile.of(path);
        this.size = Files.size(path);
        this.disk = AsynchronousFileChannel.open(path, writable ? StandardOpenOption.WRITE : StandardOpenOption.READ);
        RandomAccessFile writer = null;
        try {
            writer = writable ? new RandomAccessFile(path.toFile(), "rw") : null;
            this.content = writer;
            this.reader = writable ? new RandomAccessFile(path.toFile(), "r") : null;
        } catch (IOException notOpened) {
            Utils.closeQuietly(writer);
            Utils.closeQuietly(disk);
            throw notOpened;
        }
    }

    private RandomAccessFile writable() {
        return Objects.requireNonNull(content, "open for writing");
    }

    static LogFile create(Path path) throws IOException {
        Files.createFile(path, OwnerOnly.file(path));
        return new LogFile(path, true);
    }

    static LogFile open(Path path, boolean writable) throws IOException {
        return new LogFile(path, writable);
    }

    Path path() {
        return file.path();
    }

    void checkInPlace() throws IOException {
        file.checkInPlace();
    }

    /** The length on disk, including the zeros after {@link #end}. */
    long size() {
        return size;
    }

    long end() {
        return end;
    }

    void advance(int length) {
        end += length;
    }

    /** What lies behind was not written whole. */
    void cutAtEnd() throws IOException {
        writable().setLength(end);
        size = end;
    }

    ByteBuffer read(long at, int length) throws IOException {
        ByteBuffer read = ByteBuffer.allocate(length);
        if (reader == null) {
            return readShared(read, at);
        }
        synchronized (reader) {
            reader.seek(at);
            reader.readFully(read.array());
        }
        return read;
    }

    private ByteBuffer readShared(ByteBuffer into, long at) throws IOException {
        try {
            while (into.hasRemaining()) {
                if (disk.read(into, at + into.position()).get() < 0) {
                    throw new EOFException(path() + " was truncated while it was read");
                }
            }
            return into.flip();
        } catch (ExecutionException failed) {
            throw new IOException("Could not read " + path() + ": " + failed.getCause(), failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while reading " + path(), interrupted);
        }
    }

    /** Writes the last frame again, unchanged. */
    synchronized void rewrite(byte[] frame) throws IOException {
        writable().seek(end - frame.length);
        writable().write(frame);
    }

    ByteBuffer readAll() throws IOException {
        // A running member may have extended the file since it was opened.
        size = disk.size();
        return read(0, Math.toIntExact(size));
    }

    /** Writes at the end, and leaves the end where it is. */
    synchronized void write(ByteBuffer bytes) throws IOException {
        long after = end + bytes.limit();
        writable().seek(end);
        writable().write(bytes.array(), 0, bytes.limit());
        if (after > size) {
            int zeros = GROWTH - (int) (after % GROWTH);
            writable().write(ZEROS, 0, zeros);
            size = after + zeros;
        }
    }

    void sync(LogFiles.Sync sync) throws IOException {
        sync.of(disk);
    }

    void add(long index, long at, int length) {
        if (index != nextIndex()) {
            firstIndex = index; // What it had before is no part of the log any more.
            count = 0;
        }
        if (count == places.length) {
            places = Arrays.copyOf(places, 2 * count);
        }
        places[count++] = at << Integer.SIZE | length;
    }

    void removeAfter(long lastIndex) {
        count = (int) Math.max(0, Math.min(count, lastIndex + 1 - firstIndex));
    }

    /** The one after its last entry. */
    long nextIndex() {
        return firstIndex + count;
    }

    boolean has(long index) {
        return firstIndex <= index && index < nextIndex();
    }

    boolean hasAnyOf(LogBounds log) {
        return Math.max(log.first(), firstIndex) <= Math.min(log.last(), nextIndex() - 1);
    }

    ByteBuffer item(long index) throws IOException {
        long place = places[(int) (index - firstIndex)];
        return read(place >>> Integer.SIZE, (int) place);
    }

    /**
     * Deletes and closes it. A file system frees a file's blocks and pages when the last handle on it is closed, about a millisecond for each
     * megabyte. That is left to {@code freeing}. The name goes at once, since files must go in order.
     */
    void delete(SpentFiles spent, Executor freeing) {
        Utils.closeQuietly(content); // Windows deletes no file that is open in this way.
        Utils.closeQuietly(reader);
        spent.add(path());
        spent.delete();
        freeing.execute(() -> Utils.closeQuietly(disk));
    }

    /** An error is only logged: everything that was acknowledged has been synced. */
    @Override
    public void close() {
        Utils.closeQuietly(content);
        Utils.closeQuietly(reader);
        Utils.closeQuietly(disk);
    }
}
