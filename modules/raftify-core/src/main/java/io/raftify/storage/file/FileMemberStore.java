package io.raftify.storage.file;

import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftify.internal.DataLayout;
import io.raftify.node.StorageStatus;
import io.raftify.node.StorageType;
import io.raftify.storage.DataDirectory;
import io.raftify.storage.DiskStore;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.LogBounds;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Log and records in files in {@code <data directory>/log}, see {@link LogFiles}. Every operation that returns success is synced first.
 * Everything has a checksum, which is checked when it is read, and for the whole log when it is opened.
 */
public final class FileMemberStore extends DiskStore {

    /** Less would mean more open files. */
    private static final long LARGEST_FILE = 8 << 20;

    private static final long SMALLEST_FILE = 256 << 10;

    static final String IDENTITY = "identity";

    private final File volume;
    private final LogFiles files;
    private final FileLog log;

    private FileMemberStore(DataDirectory directory, String diskId, LogFiles files) {
        super(directory, diskId);
        this.volume = directory.log().toFile();
        this.files = files;
        this.log = new FileLog(this, failure, files);
    }

    /**
     * Opens the store, and checks the whole log; see {@link DataDirectory#open}.
     *
     * @param room that is to stay free on the disk, in bytes; 0 if none is. A truncated log gives its room back file by file, so on a small
     *     disk files are smaller
     */
    public static FileMemberStore open(Path dataDir, String clusterName, String nodeId, long room) {
        long fullAt = room == 0 ? LARGEST_FILE : Math.max(SMALLEST_FILE, Math.min(LARGEST_FILE, room / 16));
        // Without the time of the last change, which would take file systems a second write.
        return open(dataDir, clusterName, nodeId, (int) fullAt, file -> file.force(false));
    }

    static FileMemberStore open(Path dataDir, String clusterName, String nodeId, int fullAt, LogFiles.Sync sync) {
        return DataDirectory.open(dataDir, StorageType.FILE, clusterName, nodeId, directory -> {
            LogFiles files = LogFiles.open(directory.log(), fullAt, sync);
            FileMemberStore store = null;
            try {
                if (files.record(IDENTITY) == null) {
                    byte[] identity = directory.newIdentity();
                    files.write(null, frame -> frame.addRecord(IDENTITY, identity));
                }
                String diskId = directory.identify(Objects.requireNonNull(files.record(IDENTITY), "just written"));
                if (!DurableFiles.exists(directory.log().resolve(DataLayout.SYNCED))) {
                    files.repair(); // The first start was interrupted.
                }
                directory.logIsOpen(DataLayout.SYNCED);
                store = new FileMemberStore(directory, diskId, files);
                return store;
            } finally {
                if (store == null) {
                    files.close();
                }
            }
        });
    }

    /** @param kept which entries of the log are still there; null for all */
    boolean write(String what, @Nullable LogBounds kept, LogFiles.Items items) {
        return write(what, () -> files.write(kept, items));
    }

    Optional<byte[]> entry(long index) {
        return read("reading entry " + index, () -> Optional.ofNullable(files.entry(index)));
    }

    @Override
    public LogStorage log() {
        return log;
    }

    @Override
    public byte @Nullable [] record(String name) {
        return files.record(name);
    }

    @Override
    public boolean keep(String name, byte[] content) {
        return write("writing the record '" + name + "'", null, frame -> frame.addRecord(name, content));
    }

    @Override
    public Purge beginPurge() throws IOException {
        List<Path> sealed = files.seal();
        return () -> {
            // The log's bounds shrink before its truncation is written.
            synchronized (log) {
                files.requireDeleted(sealed);
            }
        };
    }

    @Override
    public long compactableBytes() {
        return files.compactableBytes();
    }

    @Override
    public StorageStatus status() {
        return status("file", files.sizeBytes());
    }

    @Override
    protected boolean isOfFullDisk(Throwable met) {
        // The message depends on the system and its language.
        return String.valueOf(met.getMessage()).contains("No space left")
                || (met instanceof IOException
                        && volume.getTotalSpace() > 0
                        && volume.getUsableSpace() < SMALLEST_FILE);
    }

    @Override
    protected void prepareToWrite() throws IOException {
        files.repair();
    }

    @Override
    protected void maintain() throws IOException {
        files.maintain();
    }

    @Override
    protected void checkFiles() throws IOException {
        files.checkInPlace();
    }

    @Override
    protected void closeFiles() {
        try {
            files.close();
        } catch (IOException e) {
            throw new UncheckedIOException("The files of the log could not be closed", e);
        }
    }
}
