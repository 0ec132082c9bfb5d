package io.raftify.member.apply;

import com.google.common.io.ByteStreams;
import io.raftify.internal.DataLayout;
import io.raftify.member.common.FormatLevel;
import io.raftify.node.FormatVersion;
import io.raftify.node.NodeStartException;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import io.raftify.storage.DurableFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A state machine's snapshot on disk: a magic number, the format's version, the state, and at the end the state's length
 * and checksum. The whole file is checked before the state machine sees the first byte of it, so that a damaged
 * snapshot never destroys a good state.
 */
public final class SnapshotFile {

    private static final long MAGIC = 0x7261_6674_6966_7953L; // "raftifyS"
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final int TRAILER_BYTES = 2 * Long.BYTES;
    private static final int BUFFER_BYTES = 1 << 16;

    private static final int CHECKED_EVERY_BYTES = 1 << 20;

    private SnapshotFile() {}

    /** Asked as the file grows; throws if it should not grow any more. */
    @FunctionalInterface
    interface RoomCheck {

        void check() throws IOException;
    }

    /**
     * Writes and syncs the file; when this returns, it is on stable storage and was read back. The one before it is removed
     * then, and with it the log behind it.
     *
     * @throws IOException if it cannot be written, if there is not enough room for it, or is not what was written
     */
    static void write(Path file, StateSnapshot snapshot, RoomCheck room) throws IOException {
        room.check();
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            DataOutputStream out =
                    new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES));
            out.writeLong(MAGIC);
            out.writeInt(FormatLevel.versionOf(snapshot));
            Counted counted = new Counted(out, room);
            CheckedOutputStream checked = new CheckedOutputStream(counted, new CRC32C());
            snapshot.writeTo(checked);
            checked.flush();
            out.writeLong(counted.count);
            out.writeLong(checked.getChecksum().getValue());
            out.flush();
            channel.force(true);
        }
        verify(file);
    }

    /** @throws IOException if the file is damaged, or of an unknown format */
    static StoredSnapshot read(Path file) throws IOException {
        long length = verify(file);
        return () -> open(file, length);
    }

    /** Verifies the file, and returns the part of it that the state machine wrote. */
    public static StoredSnapshot stateMachinePart(Path file) throws IOException {
        AtomicReference<StoredSnapshot> content = new AtomicReference<>();
        new FormatLevel(Integer.MAX_VALUE).restore(read(file), content::set);
        return () -> {
            DataInputStream in =
                    new DataInputStream(Objects.requireNonNull(content.get()).open());
            try {
                in.skipNBytes(in.readInt());
                return in;
            } catch (IOException failed) {
                in.close();
                throw failed;
            }
        };
    }

    private static InputStream open(Path file, long length) throws IOException {
        InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES);
        try {
            in.skipNBytes(HEADER_BYTES);
        } catch (IOException notThere) {
            in.close();
            throw notThere;
        }
        return ByteStreams.limit(in, length);
    }

    /** @throws IOException if the file is not what was written */
    public static long verify(Path file) throws IOException {
        long size = Files.size(file);
        if (size < HEADER_BYTES + TRAILER_BYTES) {
            throw new IOException("Snapshot " + file + " is damaged: it has only " + size + " bytes.");
        }
        try (InputStream buffered = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES)) {
            DataInputStream in = new DataInputStream(buffered);
            if (in.readLong() != MAGIC) {
                throw new IOException("Snapshot " + file + " is damaged: it does not begin as a snapshot does.");
            }
            int version = in.readInt();
            String refusal = version == FormatLevel.LEVELED_VERSION ? null : FormatVersion.refusal(version);
            if (refusal != null) {
                throw new IOException("Snapshot " + file + " cannot be read: " + refusal + ".");
            }
            long length = size - HEADER_BYTES - TRAILER_BYTES;
            CheckedInputStream checked = new CheckedInputStream(buffered, new CRC32C());
            checked.skipNBytes(length);
            long computed = checked.getChecksum().getValue();
            long writtenLength = in.readLong();
            long written = in.readLong();
            if (writtenLength != length || written != computed) {
                throw new IOException("Snapshot " + file + " is damaged: its checksum does not fit its content.");
            }
            return length;
        }
    }

    /** For a log that begins after what the newest snapshot covers. */
    public static NodeStartException missing(Path snapshots, long firstIndex) {
        return new NodeStartException(
                NodeStartException.Reason.CORRUPT,
                "The log begins with entry " + firstIndex + ", and the snapshot of the state before it is gone from "
                        + snapshots
                        + ". Put it back if it was moved; otherwise start this member with an empty data directory"
                        + " while every other member is up: its data then comes from them.");
    }

    /** The directory of the newest snapshot; null if there is none. */
    public static @Nullable Path newest(Path snapshots) throws IOException {
        if (!DurableFiles.exists(snapshots)) {
            return null;
        }
        try (Stream<Path> all = Files.list(snapshots)) {
            return all.filter(path -> DataLayout.SNAPSHOT
                            .matcher(path.getFileName().toString())
                            .matches())
                    .max(Comparator.comparingLong(path -> Long.parseLong(
                            path.getFileName().toString().substring(DataLayout.SNAPSHOT_PREFIX.length()))))
                    .orElse(null);
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    private static final class Counted extends FilterOutputStream {

        private final RoomCheck room;
        private long count;
        private long checkedAt;

        Counted(OutputStream out, RoomCheck room) {
            super(out);
            this.room = room;
        }

        private void count(int bytes) throws IOException {
            count += bytes;
            if (count - checkedAt >= CHECKED_EVERY_BYTES) {
                checkedAt = count;
                room.check();
            }
        }

        @Override
        public void write(int b) throws IOException {
            out.write(b);
            count(1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            count(length);
        }

        /** A state machine may close what it writes to; the trailer still has to follow. */
        @Override
        public void close() throws IOException {
            flush();
        }
    }
}
