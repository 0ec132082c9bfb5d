package io.raftify.replication.replay;

import io.raftify.internal.DataLayout;
import io.raftify.node.CommittedCommand;
import io.raftify.replication.divergence.CpuBudget;
import io.raftify.replication.state.CodeVersion;
import io.raftify.replication.state.FieldForm;
import io.raftify.replication.state.StateDigests;
import io.raftify.replication.wire.CommandOutcome;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in which a member records what its commands produced. The record is evidence, not state: a failure to write it
 * is logged and never stops the member. Thread-safe.
 */
public final class ReplayRecord implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ReplayRecord.class);

    private static final int BATCH_BYTES = 32_768;
    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

    /**
     * How far the files of a record reach.
     *
     * @param ofEarlierRelease the last command in a file that does not prove what has left the member; {@code Long.MAX_VALUE} if a file
     *     cannot be read
     * @param torn whether the newest file lacks something that was written to it, so that the record may have reached further. What an
     *     older file lacks precedes a newer file, or a start that has already seen the loss
     */
    record Extent(long last, long ofEarlierRelease, boolean torn) {}

    private final Path directory;
    private final LongConsumer beforeClear;
    private final CpuBudget writes = new CpuBudget();
    private final ByteBuffer batch;

    /** The last log index in each file, by the file's number. */
    private final NavigableMap<Long, Long> files = new TreeMap<>();

    /** A stream, because an interrupt would close a channel. */
    private @Nullable FileOutputStream out;

    private CodeVersion version;
    private long number;
    private long fileBytes;
    private long lastIndex;
    /** The last log index that the operating system has been given. */
    private long written;

    private long retryAt = System.nanoTime();
    private boolean unsynced;

    /** The log index of the command in which this member hangs or has failed, as its file has it; 0 if there is no file, and -1 if it is damaged. */
    private volatile long unfinished;

    private volatile boolean failing;
    private boolean ended;
    private boolean closed;

    /** Opens the record. Nothing is created before the first write. */
    public ReplayRecord(Path directory, CodeVersion version) throws IOException {
        this(directory, version, last -> {});
    }

    /** @param beforeClear is told the last command of a record that is about to be deleted */
    ReplayRecord(Path directory, CodeVersion version, LongConsumer beforeClear) throws IOException {
        this.directory = directory;
        this.beforeClear = beforeClear;
        this.version = version;
        this.batch = ByteBuffer.allocate(2 * BATCH_BYTES + version.fields().size() * Long.BYTES);
        if (Files.isDirectory(directory)) {
            try (Stream<Path> all = Files.list(directory)) {
                for (Path file : all.toList()) {
                    load(file);
                }
            }
        }
    }

    static Extent extentOf(Path directory) {
        long last = 0;
        long ofEarlierRelease = 0;
        boolean torn = false;
        try (Stream<Path> all = Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            for (Path file : all.sorted().toList()) {
                if (DataLayout.REPLAY_FILE
                        .matcher(file.getFileName().toString())
                        .matches()) {
                    Segment segment = Segment.read(file);
                    last = Math.max(last, segment.lastIndex());
                    ofEarlierRelease = Math.max(ofEarlierRelease, segment.prompt() ? 0 : segment.lastIndex());
                    // A file is only created together with its first entry.
                    torn = !segment.complete() || segment.lastIndex() == 0;
                }
            }
            return new Extent(last, ofEarlierRelease, torn);
        } catch (IOException | UncheckedIOException unreadable) {
            log.debug("The replay record in {} is not read", directory, unreadable);
            return new Extent(last, Long.MAX_VALUE, false);
        }
    }

    private void load(Path file) throws IOException {
        String name = file.getFileName().toString();
        if (DataLayout.REPLAY_FILE.matcher(name).matches()) {
            Segment segment = Segment.read(file);
            if (!segment.complete()) {
                log.warn(
                        "The replay record {} is incomplete, as after a power failure. No data is lost, but some commands cannot be checked against edited code.",
                        file);
            }
            files.put(Long.parseLong(name.substring(0, name.indexOf('.'))), segment.lastIndex());
            number = files.lastKey();
            written = Math.max(written, segment.lastIndex());
        } else if (name.equals(DataLayout.REPLAY_UNFINISHED)) {
            String index = Files.readString(file, StandardCharsets.ISO_8859_1);
            unfinished = index.matches("[0-9]{1,18}") ? Long.parseLong(index) : -1;
        }
    }

    private Path file(long fileNumber) {
        return directory.resolve(String.format(Locale.ROOT, "%012d", fileNumber) + DataLayout.REPLAY_FILE_SUFFIX);
    }

    public synchronized boolean isEmpty() {
        return files.isEmpty();
    }

    /** Null unless the latest write failed. Does not block. */
    public @Nullable String warning() {
        return failing
                ? "The replay record in " + directory
                        + " cannot be written, so a replay by edited code would go unchecked."
                        + " Fix the cause that the log names, and take a snapshot before the next deployment."
                : null;
    }

    /** The files that reach this log index or a later one, oldest first. */
    synchronized List<Path> filesFrom(long index) {
        return files.entrySet().stream()
                .filter(each -> each.getValue() >= index)
                .map(each -> file(each.getKey()))
                .toList();
    }

    /** Records that this member has answered nothing from that command on, unless the command has just ended. */
    synchronized void addUnfinished(long index) {
        if (ended || index <= lastIndex || isUnfinished(index)) {
            return;
        }
        flush();
        unfinished = index;
        try {
            createDirectory(directory);
            Files.writeString(directory.resolve(DataLayout.REPLAY_UNFINISHED), Long.toString(index));
        } catch (IOException failure) {
            failed(failure);
        }
    }

    boolean isUnfinished(long index) {
        return unfinished == index;
    }

    boolean hasUnfinishedCommand() {
        return unfinished > 0;
    }

    private void forgetUnfinished() {
        if (unfinished != 0) {
            unfinished = 0;
            delete(directory.resolve(DataLayout.REPLAY_UNFINISHED));
        }
    }

    /** Buffers an outcome, whose {@link io.raftify.replication.deploy.ResultHash} the caller has computed. */
    public synchronized void add(CommittedCommand command, CommandOutcome outcome, long resultHash) {
        if (batch.position() >= BATCH_BYTES) {
            // Only a record that has ended stays full.
            return;
        }
        forgetUnfinished();
        OutcomeHash.all(command, outcome, resultHash).forEach(hash -> Segment.put(hash, batch));
        lastIndex = command.index();
        if (batch.position() >= BATCH_BYTES) {
            flush();
        }
    }

    /** Lets the buffered outcomes survive a kill, unless too much time has gone into that lately. */
    public synchronized void flushWithinBudget() {
        if (batch.position() > 0 && writes.isAvailable()) {
            writes.spend(this::flush);
        }
    }

    /**
     * Takes these as the digests of the initial values of their fields. A format level can change a digest. A new file then begins, because
     * its header has them.
     */
    synchronized void describeInitialValues(Map<String, byte[]> digests) {
        List<FieldForm> fields = version.fields().stream()
                .map(field -> digests.containsKey(field.name())
                        ? field.withInitial(StateDigests.shortened(digests.get(field.name())))
                        : field)
                .toList();
        if (!fields.equals(version.fields())) {
            flush();
            closeFile();
            version = new CodeVersion(version.fingerprint(), fields, version.build());
        }
    }

    /** Records the digests of the state after an entry. */
    public synchronized void add(long index, Map<String, byte[]> digests) {
        if (ended) {
            return;
        }
        Segment.put(
                index,
                version.fields().stream()
                        .mapToLong(field -> StateDigests.shortened(digests.get(field.name())))
                        .toArray(),
                batch);
        lastIndex = Math.max(lastIndex, index);
        flush();
    }

    /** Replaces the copy of the state. It is overwritten in place: a torn copy fails its checksum. */
    public synchronized void add(RecordedState state) {
        if (ended) {
            return;
        }
        try (OutputStream file = Channels.newOutputStream(Files.newByteChannel(
                directory.resolve(DataLayout.REPLAY_STATE),
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                permissions(directory, "rw-------")))) {
            file.write(state.toBytes());
        } catch (IOException failure) {
            log.debug("The state was not copied to {}; a replay that needs the copy will park", directory, failure);
        }
    }

    @Nullable RecordedState state() {
        return RecordedState.read(directory.resolve(DataLayout.REPLAY_STATE));
    }

    /** Hands the buffered outcomes to the operating system, unless the record has ended. */
    public synchronized void flush() {
        if (!ended) {
            write();
        }
    }

    /** The same, even after the end, because an outcome is about to leave the member. Returns the last log index in the files. */
    synchronized long flushNow() {
        write();
        return written;
    }

    private void write() {
        int length = batch.position();
        batch.clear();
        if (length == 0 || closed || System.nanoTime() - retryAt < 0) {
            return;
        }
        try {
            byte[] frame = Segment.frame(batch.array(), length);
            (out != null && fileBytes < Segment.FULL_BYTES ? out : nextFile()).write(frame);
            files.put(number, lastIndex);
            written = Math.max(written, lastIndex);
            fileBytes += frame.length;
            unsynced = true;
            failing = false;
        } catch (IOException failure) {
            failed(failure);
        }
    }

    private void failed(IOException failure) {
        if (!failing) {
            log.warn(
                    "The replay record in {} cannot be written: {}. No data is lost, but a replay by edited code would go unchecked. Fix the cause, and take a snapshot before the next deployment.",
                    directory,
                    failure.toString());
        }
        failing = true;
        retryAt = System.nanoTime() + RETRY_NANOS;
        closeFile();
    }

    private static void createDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            // Without its parents: a data directory that was deleted must stay deleted.
            Files.createDirectory(directory, permissions(directory, "rwx------"));
        }
    }

    /** Creates a file that only the owner can read, and the directory of the record if that is missing. */
    static Path createFile(Path file) throws IOException {
        Path directory = Objects.requireNonNull(file.getParent());
        createDirectory(directory);
        return Files.createFile(file, permissions(directory, "rw-------"));
    }

    private FileOutputStream nextFile() throws IOException {
        closeFile();
        Path file = createFile(file(++number));
        files.put(number, lastIndex);
        FileOutputStream opened = new FileOutputStream(file.toFile());
        out = opened;
        opened.write(Segment.header(version));
        fileBytes = 0;
        return opened;
    }

    private static FileAttribute<?>[] permissions(Path directory, String mode) {
        return directory.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    /** Syncs the current file without blocking writers. */
    public void sync() {
        FileOutputStream current;
        synchronized (this) {
            current = unsynced ? out : null;
            unsynced = false;
        }
        try {
            if (current != null) {
                current.getFD().sync();
            }
        } catch (IOException closedOrFailed) {
            syncFailed(current, closedOrFailed);
        }
    }

    /** A writer may have closed the file meanwhile, which is no failure. */
    private synchronized void syncFailed(@Nullable FileOutputStream file, IOException failure) {
        if (file != null && file.equals(out)) {
            failed(failure);
        }
    }

    /** Deletes the closed files that end before this log index, without blocking writers. */
    public void deleteBefore(long index) {
        List<Long> obsolete;
        synchronized (this) {
            obsolete = files.headMap(number, out == null).entrySet().stream()
                    .filter(each -> each.getValue() < index)
                    .map(Map.Entry::getKey)
                    .toList();
            obsolete.forEach(files::remove);
        }
        obsolete.forEach(each -> delete(file(each)));
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failure) {
            log.warn("The obsolete file {} cannot be deleted: {}. Delete it manually.", file, failure.toString());
        }
    }

    /** Deletes everything recorded so far. */
    public synchronized void clear() {
        beforeClear.accept(written);
        written = 0;
        batch.clear();
        closeFile();
        forgetUnfinished();
        deleteBefore(Long.MAX_VALUE);
        delete(directory.resolve(DataLayout.REPLAY_STATE));
    }

    private void closeFile() {
        try {
            if (out != null) {
                out.close();
            }
        } catch (IOException failure) {
            log.debug("The replay record in {} was not closed cleanly", directory, failure);
        }
        out = null;
    }

    /** From now on, a command is only written if it leaves the member. The next version treats the others as new. */
    public synchronized void end() {
        flush();
        ended = true;
    }

    @Override
    public synchronized void close() {
        end();
        closeFile();
        closed = true;
    }
}
