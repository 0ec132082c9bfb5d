package io.raftify.storage.file;

import com.alipay.sofa.jraft.util.Utils;
import io.raftify.internal.DaemonThreads;
import io.raftify.internal.DataLayout;
import io.raftify.node.NodeStartException;
import io.raftify.storage.DamagedException;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.LogBounds;
import io.raftify.storage.OwnerOnly;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that a log lies in, {@code 0000000000000001.log} and so on, each of which continues the one before. One write adds one
 * {@link Frame} at the end and syncs it; nothing is ever changed where it lies. What that costs does not depend on how long the log is.
 *
 * <p>The first frame of a file has all records in it. So a file can go, the oldest first, once no entry in it is part of the log any more.
 *
 * <p><b>Torn or damaged.</b> After a loss of power the last frame may be there in part. It was never acknowledged, and is cut off. Any other
 * that cannot be read is damage. What tells them apart is the file {@code synced}: after each sync it is told the number of the frame. It is
 * synced only once a second, so after a loss of power it may say less than there is, and never more. {@link LogTail} classifies the rest.
 *
 * <p>Thread-safe.
 */
final class LogFiles implements Closeable {

    /** Makes what was written to a file durable, or throws. */
    interface Sync {
        void of(AsynchronousFileChannel file) throws IOException;
    }

    private static final Logger logger = LoggerFactory.getLogger(LogFiles.class);

    private static final int LOOKS = 10;

    private final Path directory;
    private final int fullAt;

    /** Null if nothing may be changed. */
    private final @Nullable Sync sync;

    private @Nullable RandomAccessFile synced;
    private final Frame frame = new Frame();

    /** Frees the room of deleted files, so that writes do not wait for it. If it falls behind, the writer does that itself. */
    private final ExecutorService freeing = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(1_000),
            DaemonThreads.numbered("raftify-log-freeing-", 0),
            new ThreadPoolExecutor.CallerRunsPolicy());

    /** Held alone while places of entries change, and files go. */
    private final ReentrantReadWriteLock places = new ReentrantReadWriteLock();

    private final Deque<LogFile> files = new ConcurrentLinkedDeque<>();
    private final Map<String, byte[]> records = new ConcurrentSkipListMap<>();
    private final NavigableSet<Long> configurations = new TreeSet<>();
    private volatile LogBounds bounds = LogBounds.emptyAt(1);
    private volatile boolean closed;

    /** While something is written, and for good if that failed. */
    private boolean writing;

    /** Whether the next write begins a new file, however small the last one is. */
    private boolean sealed;

    /** The number of the last frame; 0 if there is none. */
    private volatile long last;

    /** The frame that the marker named when it was last synced. */
    private volatile long markerSyncedAt;

    private final SpentFiles spent = new SpentFiles();
    private LogTail tail = LogTail.EMPTY;
    private volatile boolean repaired;

    private LogFiles(Path directory, int fullAt, @Nullable Sync sync) {
        this.directory = directory;
        this.fullAt = fullAt;
        this.sync = sync;
    }

    /** Reads and checks everything that is there, and changes nothing; a member may write to it meanwhile. */
    static LogFiles look(Path directory) throws IOException, DamagedException {
        String previous = null;
        for (int looks = 1; ; looks++) {
            try {
                return read(new LogFiles(directory, 0, null));
            } catch (DamagedException found) {
                // A frame that is being written can look damaged, but not twice.
                if (looks == LOOKS || Objects.equals(previous, found.getMessage())) {
                    throw found;
                }
                previous = found.getMessage();
            }
        }
    }

    /**
     * Reads and checks everything that is there. No byte changes before {@link #repair} or the first write.
     *
     * @param fullAt the size in bytes at which a file is followed by the next
     */
    static LogFiles open(Path directory, int fullAt, Sync sync) throws IOException, DamagedException {
        return read(new LogFiles(directory, fullAt, sync));
    }

    private static LogFiles read(LogFiles log) throws IOException, DamagedException {
        boolean sound = false;
        try {
            log.read();
            sound = true;
            return log;
        } finally {
            if (!sound) {
                log.close();
            }
        }
    }

    private void read() throws IOException, DamagedException {
        long lastSynced = lastSynced(); // first: a member may go on writing
        Deque<LogFile> unread = new ArrayDeque<>();
        try {
            // A member can delete files faster than they are read, but a file that is open stays readable.
            for (Path path : LogFileNames.in(directory)) {
                unread.add(LogFile.open(path, sync != null));
            }
            read(unread, lastSynced);
        } finally {
            unread.forEach(LogFile::close);
        }
    }

    private void read(Deque<LogFile> unread, long lastSynced) throws IOException, DamagedException {
        String readUpTo = "";
        String gap = null;
        byte[] unsynced = new byte[0];
        while (!unread.isEmpty()) {
            LogFile file = unread.remove();
            Path path = file.path();
            files.add(file);
            ByteBuffer content = file.readAll();
            int at = 0;
            int lastAt = 0;
            for (long number; (number = Frame.number(content, at)) > 0; at = Frame.end(content, at)) {
                if (last > 0 && number != last + 1) {
                    gap = "it cannot be read " + readUpTo + ", and goes on in " + path;
                    if (at > 0 || number <= last) {
                        throw new DamagedException(gap);
                    }
                    skipFilesBefore(file);
                }
                apply(content, at, file);
                last = number;
                lastAt = at;
            }
            if (at == 0 && tail != LogTail.EMPTY) {
                tail = LogTail.DAMAGED; // The previous file was synced before this one was created.
            } else {
                tail = LogTail.of(content, at, last + 1);
                readUpTo = "after byte " + at + " of " + path;
            }
            if (last > lastSynced) {
                unsynced = Arrays.copyOfRange(content.array(), lastAt, at);
            }
        }
        requireWhole(lastSynced, readUpTo, gap);
        if (sync != null && unsynced.length > 0) {
            // Its sync may have failed, which leaves the frame in the page cache, marked as clean.
            files.getLast().rewrite(unsynced);
            files.getLast().sync(sync);
        }
    }

    /** A power failure can bring back any deleted file. If a skipped file is still needed, its entries are found missing. */
    private void skipFilesBefore(LogFile file) {
        while (files.getFirst() != file) {
            LogFile old = files.removeFirst();
            old.close();
            spent.add(old.path());
        }
        configurations.clear();
    }

    private void requireWhole(long lastSynced, String readUpTo, @Nullable String gap)
            throws IOException, DamagedException {
        Path misnamed = LogFileNames.misnamed(directory, last);
        if (misnamed != null) {
            throw new NodeStartException(
                    NodeStartException.Reason.UNKNOWN_FORMAT,
                    "The log continues in " + misnamed + ", which is not named like a log file. Rename it to "
                            + nextFile() + " and start again.");
        }
        if (last < lastSynced || tail == LogTail.DAMAGED) {
            throw new DamagedException(last == 0 ? "it is gone or empty" : "it cannot be read " + readUpTo);
        }
        for (long index = bounds.first(); index <= bounds.last(); ) {
            LogFile file = fileOf(index);
            if (file == null) {
                throw new DamagedException(gap != null ? gap : "entry " + index + " is missing");
            }
            index = file.nextIndex();
        }
        Path marker = directory.resolve(DataLayout.SYNCED);
        // The marker's name is durable once the first frame was acknowledged.
        if (last > 1 && !DurableFiles.exists(marker)) {
            throw new DamagedException(marker + ", which records where the log ends, is missing (if no other file was"
                    + " lost, create it as an empty file)");
        }
        if (last > 1 && lastSynced == 0) {
            logger.warn(
                    "{} is empty or damaged, so a missing end of the log would go unnoticed. Check the disk.", marker);
        }
    }

    private Path nextFile() {
        return directory.resolve(
                LogFileNames.after(files.isEmpty() ? null : files.getLast().path()));
    }

    /** Removes a torn write and the files that are no longer needed. Idempotent. */
    synchronized void repair() throws IOException {
        if (repaired || closed) {
            return;
        }
        Path marker = directory.resolve(DataLayout.SYNCED);
        if (!DurableFiles.exists(marker)) {
            Files.createFile(marker, OwnerOnly.file(marker));
        }
        synced = new RandomAccessFile(marker.toFile(), "rw");
        LogFile newest = files.peekLast();
        if (newest != null) {
            if (tail == LogTail.TORN) {
                logger.warn(
                        "Discarding an incomplete write after byte {} of {}; the log ends at entry {}. This is expected"
                                + " after a crash or a failed write. Otherwise, check the disk.",
                        newest.end(),
                        newest.path(),
                        bounds.last());
            }
            newest.cutAtEnd();
            newest.sync(Objects.requireNonNull(sync, "open for writing"));
            DataDirectory.sync(directory);
            setLastSynced(last);
            synced.setLength(Long.BYTES + Integer.BYTES);
            spent.delete();
            removeSpent(Runnable::run); // The first write may need the room.
        }
        repaired = true;
    }

    /** Retries blocked deletions and syncs the marker, without holding up writes. */
    void maintain() throws IOException {
        if (repaired && !closed) {
            spent.delete();
            syncMarker();
        }
    }

    private void syncMarker() throws IOException {
        long named = last;
        if (named != markerSyncedAt) {
            try (AsynchronousFileChannel marker =
                    AsynchronousFileChannel.open(directory.resolve(DataLayout.SYNCED), StandardOpenOption.WRITE)) {
                Objects.requireNonNull(sync, "open for writing").of(marker);
            }
            markerSyncedAt = named;
        }
    }

    /** 0 if that is not known. */
    private long lastSynced() throws IOException {
        Path file = directory.resolve(DataLayout.SYNCED);
        ByteBuffer content = ByteBuffer.wrap(DurableFiles.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        return content.limit() == Long.BYTES + Integer.BYTES
                        && content.getInt(Long.BYTES) == Frame.checksum(content.array(), 0, Long.BYTES)
                ? content.getLong(0)
                : 0;
    }

    private void setLastSynced(long number) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(number);
        content.putInt(Frame.checksum(content.array(), 0, Long.BYTES));
        RandomAccessFile file = Objects.requireNonNull(synced, "open for writing");
        file.seek(0);
        file.write(content.array());
    }

    /** Takes over what a frame says that begins there, and at the end of the file. */
    private void apply(ByteBuffer in, int at, LogFile file) {
        LogBounds kept = Frame.kept(in, at);
        long index = kept.last();
        if (index < bounds.last()) { // Seldom: otherwise no file has anything behind it.
            for (LogFile each : files) {
                each.removeAfter(index);
            }
        }
        configurations.headSet(kept.first()).clear();
        configurations.tailSet(index, false).clear();
        int end = Frame.end(in, at);
        for (int item = at + Frame.HEADER; item < end; item += Frame.itemLength(in, item)) {
            byte kind = Frame.kind(in, item);
            if (kind == Frame.RECORD) {
                keep(Frame.content(in, item));
            } else {
                index++;
                file.add(index, file.end() + item - at, Frame.itemLength(in, item));
                if (kind == Frame.CONFIGURATION) {
                    configurations.add(index);
                }
            }
        }
        file.advance(end - at);
        bounds = new LogBounds(kept.first(), index);
    }

    private void keep(byte[] record) {
        int name = 0;
        while (record[name] != 0) {
            name++;
        }
        records.put(
                new String(record, 0, name, StandardCharsets.UTF_8),
                Arrays.copyOfRange(record, name + 1, record.length));
    }

    /** What is in a frame beside the bounds. */
    interface Items {
        void addTo(Frame frame);
    }

    /**
     * Returns when it is on stable storage. If it throws, it may be there after a restart or not, and nothing may be written any more: what
     * failed to sync counts as clean, so a later sync would succeed without it.
     *
     * @param kept which of the entries that were there are still; null for all
     */
    synchronized void write(@Nullable LogBounds kept, Items items) throws IOException {
        if (closed || writing) {
            throw new IOException(closed ? "It is closed" : "A write before this one failed");
        }
        writing = true;
        repair();
        LogFile file = files.peekLast();
        // Only whole files give their space back, so a compaction that leaves no entry also ends the last file.
        boolean emptied = kept != null && kept.first() > bounds.last() && file != null && file.hasAnyOf(bounds);
        if (file == null || file.end() >= fullAt || emptied || (sealed && file.end() > 0)) {
            file = LogFile.create(nextFile());
            files.add(file);
        }
        sealed = false;
        boolean isNew = file.end() == 0;
        frame.begin();
        if (isNew) {
            records.forEach(frame::addRecord); // Those that change come later, and count.
        }
        items.addTo(frame);
        ByteBuffer bytes = frame.end(last + 1, kept == null ? bounds : kept);
        file.write(bytes);
        file.sync(Objects.requireNonNull(sync, "open for writing"));
        if (isNew) {
            DataDirectory.sync(directory);
        }
        setLastSynced(last + 1);
        last = last + 1;
        Lock alone = places.writeLock();
        alone.lock();
        try {
            apply(bytes, 0, file);
        } finally {
            alone.unlock();
        }
        removeSpent(freeing);
        writing = false;
    }

    /** Ends the last file. Returns the files that hold what was written so far; truncation deletes them. */
    synchronized List<Path> seal() throws IOException {
        sealed = true;
        LogFile newest = files.peekLast();
        return LogFileNames.in(directory).stream()
                .filter(file -> newest == null || newest.end() > 0 || !file.equals(newest.path()))
                .toList();
    }

    /** Throws unless these files are durably deleted. */
    void requireDeleted(List<Path> sealedFiles) throws IOException {
        spent.delete();
        for (Path file : sealedFiles) {
            if (DurableFiles.exists(file)) {
                throw new IOException(file + " could not be deleted. Close any program that has it open");
            }
        }
        DataDirectory.sync(directory);
    }

    /** Reads do not wait for a deletion, which can hang. */
    private void removeSpent(Executor freeing) {
        // Until the newest file has its first frame, the records are only in the one before it.
        while (files.getFirst() != files.getLast()
                && !files.getFirst().hasAnyOf(bounds)
                && (files.getLast().end() > 0 || files.size() > 2)) {
            LogFile first;
            places.writeLock().lock();
            try {
                first = files.removeFirst();
            } finally {
                places.writeLock().unlock();
            }
            first.delete(spent, freeing);
        }
    }

    private @Nullable LogFile fileOf(long index) {
        for (Iterator<LogFile> newest = files.descendingIterator(); newest.hasNext(); ) {
            LogFile file = newest.next();
            if (file.has(index)) {
                return file;
            }
        }
        return null;
    }

    /** An entry as it was added; null if it is not there. */
    byte @Nullable [] entry(long index) throws IOException, DamagedException {
        Lock shared = places.readLock();
        shared.lock();
        try {
            if (closed) {
                throw new IllegalStateException("The log in " + directory + " is closed");
            }
            LogFile file = fileOf(index);
            if (file == null) {
                return null;
            }
            ByteBuffer item = file.item(index);
            if (Frame.itemLength(item, 0) != item.limit() || !Frame.isSound(item, 0)) {
                throw new DamagedException("entry " + index + " in " + file.path() + " does not match its checksum");
            }
            return Frame.content(item, 0);
        } finally {
            shared.unlock();
        }
    }

    /** Throws if somebody has deleted or replaced a file, as a job does that clears away {@code *.log}. */
    void checkInPlace() throws IOException {
        Lock shared = places.readLock();
        shared.lock();
        try {
            for (LogFile file : files) {
                file.checkInPlace();
            }
        } finally {
            shared.unlock();
        }
    }

    byte @Nullable [] record(String name) {
        return records.get(name);
    }

    Map<String, byte[]> records() {
        return Map.copyOf(records);
    }

    LogBounds bounds() {
        return bounds;
    }

    /** The indexes of the entries that carry a configuration. */
    NavigableSet<Long> configurations() {
        return configurations;
    }

    /** An empty log still has one file. */
    long compactableBytes() {
        return Math.max(0, files.stream().mapToLong(LogFile::size).sum() - LogFile.GROWTH);
    }

    long sizeBytes() {
        return files.stream().mapToLong(LogFile::end).sum();
    }

    @Override
    public synchronized void close() throws IOException {
        Lock alone = places.writeLock();
        alone.lock();
        try {
            if (repaired && !closed && !writing) {
                try {
                    syncMarker();
                } catch (IOException failed) {
                    logger.warn(
                            "Could not sync {} on shutdown: {}",
                            directory.resolve(DataLayout.SYNCED),
                            failed.toString());
                }
            }
            closed = true;
            Utils.closeQuietly(synced);
            for (LogFile file : files) {
                file.close();
            }
            freeing.shutdown();
            freeing.awaitTermination(10, TimeUnit.SECONDS); // So that the disk can be unmounted.
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        } finally {
            alone.unlock();
        }
    }
}
