package io.raftify.replication.replay;

import io.raftify.internal.DataLayout;
import io.raftify.internal.FileSync;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file of an {@link ExposureProof}. It is one frame of a {@link Segment}, and is overwritten in place. Not thread-safe. */
final class ExposureFile {

    private static final Logger log = LoggerFactory.getLogger(ExposureFile.class);

    private static final int MAX_BYTES = 1 << 20;

    /**
     * What the file says.
     *
     * @param limit the last command that may have left the member without being in its replay record
     * @param closed whether the member has stopped gracefully. The limit then includes the replay record
     * @param boot identifies the run of the operating system in which the file was written; empty if that is unknown
     * @param peers the members that may have received commands from the same log
     */
    record Content(long limit, long promised, boolean closed, String boot, Set<String> peers) {

        byte[] toBytes() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeLong(limit);
            out.writeLong(promised);
            out.writeBoolean(closed);
            out.writeUTF(boot);
            out.writeInt(peers.size());
            for (String peer : peers) {
                out.writeUTF(peer);
            }
            return Segment.frame(bytes.toByteArray(), bytes.size());
        }

        /** Null if the bytes are torn or damaged. */
        static @Nullable Content parse(byte[] bytes) {
            try {
                DataInputStream in =
                        new DataInputStream(new ByteArrayInputStream(Segment.payload(ByteBuffer.wrap(bytes))));
                long limit = in.readLong();
                long promised = in.readLong();
                boolean closed = in.readBoolean();
                String boot = in.readUTF();
                Set<String> peers = new TreeSet<>();
                for (int left = in.readInt(); left > 0; left--) {
                    peers.add(in.readUTF());
                }
                return new Content(limit, promised, closed, boot, peers);
            } catch (IOException | BufferUnderflowException damaged) {
                return null;
            }
        }
    }

    private final Path directory;
    private final Path path;

    /** Not a channel, which an interrupt would close. */
    private @Nullable RandomAccessFile file;

    ExposureFile(Path directory) {
        this.directory = directory;
        this.path = directory.resolve(DataLayout.REPLAY_EXPOSED);
    }

    boolean exists() {
        return Files.exists(path);
    }

    /** Null if the file is missing, unreadable or damaged. */
    @Nullable Content read() {
        try (InputStream in = Files.newInputStream(path)) {
            return Content.parse(in.readNBytes(MAX_BYTES));
        } catch (IOException unreadable) {
            log.debug("{} is not read", path, unreadable);
            return null;
        }
    }

    /** With {@code sync}, both the content and the file itself survive a power failure. */
    void write(Content content, boolean sync) throws IOException {
        RandomAccessFile open = opened();
        open.seek(0);
        open.write(content.toBytes());
        if (sync) {
            open.getFD().sync();
            FileSync.directory(directory);
            // The directory may be as new as the file.
            FileSync.directory(Objects.requireNonNull(directory.toAbsolutePath().getParent()));
        }
    }

    private RandomAccessFile opened() throws IOException {
        if (file == null) {
            if (!exists()) {
                ReplayRecord.createFile(path);
            }
            file = new RandomAccessFile(path.toFile(), "rw");
        }
        return file;
    }

    /** Makes the file prove nothing. Returns whether that has worked. */
    boolean revoke() {
        try {
            if (exists()) {
                // An empty file still tells the next run that it may have made a promise.
                opened().setLength(0);
            }
            return true;
        } catch (IOException failure) {
            log.debug("{} is not emptied", path, failure);
            close();
            return path.toFile().delete();
        }
    }

    void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException failure) {
            log.debug("{} was not closed cleanly", path, failure);
        }
        file = null;
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
