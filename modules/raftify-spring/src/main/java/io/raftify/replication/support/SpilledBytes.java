package io.raftify.replication.support;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FastByteArrayOutputStream;

/**
 * Holds the bytes of a streamed state for one rollback. A large state goes to a file, because the heap must also hold the state that is
 * restored from it. Not thread-safe.
 *
 * @since 0.1.0
 */
@NullMarked
public final class SpilledBytes extends OutputStream {

    private static final int MAX_IN_HEAP = 1 << 20;

    private final Path directory;
    private final FastByteArrayOutputStream recent = new FastByteArrayOutputStream();
    private @Nullable SeekableByteChannel file;
    private @Nullable IOException failure;

    public SpilledBytes(Path directory) {
        this.directory = directory;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            int count = Math.min(length - done, MAX_IN_HEAP - recent.size());
            recent.write(bytes, offset + done, count);
            done += count;
            if (recent.size() == MAX_IN_HEAP) {
                spill();
            }
        }
    }

    private SeekableByteChannel spill() throws IOException {
        try {
            if (file == null) {
                file = Files.newByteChannel(
                        Files.createTempFile(directory, ".rollback-", ".tmp"),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
            }
            recent.writeTo(Channels.newOutputStream(file));
            recent.reset();
            return file;
        } catch (IOException ofDisk) {
            throw noted(ofDisk);
        }
    }

    private IOException noted(IOException ofDisk) {
        failure = ofDisk;
        return ofDisk;
    }

    /** Returns all bytes. Nothing may be written afterwards. */
    public InputStream read() throws IOException {
        if (file == null) {
            return recent.getInputStream();
        }
        InputStream fromFile = new FilterInputStream(Channels.newInputStream(spill().position(0))) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                try {
                    return super.read(bytes, offset, length);
                } catch (IOException ofDisk) {
                    throw noted(ofDisk);
                }
            }
        };
        return new BufferedInputStream(fromFile);
    }

    /**
     * Deletes the file. {@link #close} does not, because the bean may call that.
     *
     * @throws UncheckedIOException if the file has failed, even if the bean has caught that failure. Other members do not share it
     */
    public void release() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException ofDisk) {
            failure = ofDisk;
        }
        if (failure != null) {
            throw new UncheckedIOException(
                    "A rollback needs a temporary file for a StreamedState in " + directory
                            + ", which has failed. Make room on that disk, and restart the member.",
                    failure);
        }
    }
}
