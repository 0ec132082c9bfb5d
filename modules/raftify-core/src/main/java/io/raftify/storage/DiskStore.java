package io.raftify.storage;

import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import io.raftify.internal.DataLayout;
import io.raftify.node.FormatVersion;
import io.raftify.node.StorageStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * A store in a {@link DataDirectory}, whatever writes the files. Its log and records reach them through {@link #write} and
 * {@link #read}: so a failure is known before the operation returns with it (guards G2 and G3).
 */
public abstract class DiskStore implements MemberStore {

    private final DataDirectory directory;
    private final String diskId;
    /** For the log. */
    protected final FailureFlag failure;

    private final Object preparing = new Object();

    /** Held exclusively while the store itself replaces a file, which must not look like somebody else's doing. */
    private final ReadWriteLock replacing = new ReentrantReadWriteLock();

    private volatile boolean prepared;
    private volatile boolean closed;

    /** @param diskId as of {@link DataDirectory#identify} */
    protected DiskStore(DataDirectory directory, String diskId) {
        this.directory = directory;
        this.diskId = diskId;
        this.failure = new FailureFlag("The log in " + directory.log());
    }

    /** Something that reads, and may find damage. */
    protected interface Reading<T> {
        T read() throws IOException, DamagedException;
    }

    /** Something that writes. */
    protected interface Writing {
        void write() throws IOException, DamagedException;
    }

    /** Whether this was thrown for want of space on the disk. */
    protected abstract boolean isOfFullDisk(Throwable met);

    /** Throws if a file of the log was deleted or replaced. Any thread. */
    protected void checkFiles() throws IOException {}

    /** Makes the changes that opening deferred, such as repairs. Runs once, at {@link #activate} or the first write. */
    protected void prepareToWrite() throws IOException, DamagedException {}

    /** Periodic work that writes must not wait for. Runs about once a second, on any thread. */
    protected void maintain() throws IOException {}

    /** Closes the files. Idempotent; waits for the operation in progress. */
    protected abstract void closeFiles();

    /**
     * Writes. True once it is on stable storage, where a restart finds it; false if it may not be, and then the flag is up
     * already. Refuses without trying when the flag is up.
     *
     * @param what the operation, to continue the sentence "While …", for the operator
     * @param work returns when it is on stable storage; throws if it may not be
     */
    protected final boolean write(String what, Writing work) {
        if (!prepared) {
            activate();
        }
        return attempt(what, work);
    }

    /**
     * Like {@link #write}, for work that closes a file of the log, replaces it and opens it again. Reads wait meanwhile.
     *
     * @param file the name that was given to {@link DataDirectory#logIsOpen}
     */
    protected final boolean replace(String what, String file, Writing work) {
        replacing.writeLock().lock();
        try {
            return write(what, () -> {
                directory.checkInPlace(true, this::checkFiles);
                work.write();
                directory.logIsOpen(file);
            });
        } finally {
            replacing.writeLock().unlock();
        }
    }

    @Override
    public final void activate() {
        synchronized (preparing) {
            if (!prepared && !closed) {
                directory.processLock().accept();
                prepared = attempt("opening the log for writing", this::prepareToWrite);
            }
        }
    }

    private boolean attempt(String what, Writing work) {
        if (failure.isUp()) {
            return false;
        }
        try {
            work.write();
            checkInPlace(false);
            return !failure.isUp();
        } catch (IOException | DamagedException | RuntimeException e) {
            raise(what, e);
            return false;
        } catch (Error e) {
            raise(what, e);
            throw e;
        }
    }

    /**
     * Reads. Damage, or an error of the disk, puts the flag up and is thrown as what the engine throws itself for an
     * entry that does not match its checksum: returning nothing would make it think that the term is 0.
     */
    protected final <T> T read(String what, Reading<T> work) {
        replacing.readLock().lock();
        try {
            return work.read();
        } catch (DamagedException e) {
            throw failure.damaged(String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            if (closed) {
                throw new IllegalStateException("The log is closed", e);
            }
            throw new LogEntryCorruptedException(raise(what, e), e);
        } finally {
            replacing.readLock().unlock();
        }
    }

    private String raise(String what, Throwable met) {
        String message = Failures.met(what, directory.log(), met, isOfFullDisk(met));
        failure.raise(message, met);
        return message;
    }

    @Override
    public final String diskId() {
        return diskId;
    }

    protected final StorageStatus status(String type, long sizeBytes) {
        return new StorageStatus(type, "synced", directory.path().toString(), FormatVersion.WRITTEN, sizeBytes, null);
    }

    @Override
    public final @Nullable String failure() {
        return failure.get();
    }

    @Override
    public final void checkInPlace() {
        checkInPlace(true);
        if (!closed && !failure.isUp()) {
            try {
                directory.processLock().renew();
                maintain();
            } catch (IOException e) {
                raise("maintaining the log", e);
            }
        }
    }

    /** The file stays, because a sync that creates a file takes at least twice as long as one that overwrites it, as a vote does. */
    @Override
    public void writeScratch() throws IOException {
        Path file = directory.log().resolve(DataLayout.SCRATCH);
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try (FileChannel channel = FileChannel.open(file, options, OwnerOnly.file(file))) {
            channel.write(ByteBuffer.allocate(1));
            channel.force(false);
        }
    }

    private void checkInPlace(boolean always) {
        replacing.readLock().lock();
        try {
            directory.checkInPlace(always, this::checkFiles);
        } catch (IOException lost) {
            failure.raise(Failures.notInPlace(directory.path(), lost), lost);
        } finally {
            replacing.readLock().unlock();
        }
    }

    @Override
    public final void close() {
        closed = true;
        try {
            closeFiles();
        } finally {
            directory.close();
        }
    }
}
