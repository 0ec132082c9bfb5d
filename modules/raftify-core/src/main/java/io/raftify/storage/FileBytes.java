package io.raftify.storage;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Random access to a file through a small cache, for tools that read damaged files. Not thread-safe. */
public final class FileBytes implements Closeable {

    private static final int PAGE_BYTES = 8 << 10;
    private static final int CACHED_PAGES = 128;
    private static final int SEARCH_BYTES = 64 << 10;

    private final @Nullable FileChannel channel;
    private final long size;
    private final byte[][] pages = new byte[CACHED_PAGES][];
    private final long[] numbers = new long[CACHED_PAGES];
    private long flippedBit = CrcMath.NOT_FOUND;

    /** Writes the content of a temporary file. */
    @FunctionalInterface
    public interface Content {

        void writeTo(OutputStream out) throws IOException;
    }

    private FileBytes(@Nullable FileChannel channel) throws IOException {
        this.channel = channel;
        this.size = channel == null ? 0 : channel.size();
        Arrays.fill(numbers, -1);
    }

    /** Stands in for a file that is missing. */
    public static FileBytes empty() throws IOException {
        return new FileBytes(null);
    }

    public static FileBytes open(Path file) throws IOException {
        return new FileBytes(FileChannel.open(file, StandardOpenOption.READ));
    }

    /** A file that only its owner can read, and that disappears when it is closed or the process ends. */
    public static FileBytes temporary(Content content) throws IOException {
        FileChannel channel = FileChannel.open(
                Files.createTempFile("raftify-", ".tmp"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        try {
            content.writeTo(Channels.newOutputStream(channel));
            return new FileBytes(channel);
        } catch (IOException | RuntimeException failed) {
            channel.close();
            throw failed;
        }
    }

    public long size() {
        return size;
    }

    /** Inverts one bit in all later reads, but not in the file. Bits are numbered as in {@link CrcMath#flippedBit}. */
    public void flip(long bit) {
        flippedBit = bit;
        Arrays.fill(numbers, -1);
    }

    /** Whether the range lies within the file. */
    public boolean has(long position, long length) {
        return position >= 0 && length >= 0 && length <= size - position;
    }

    /** Throws an {@link EOFException} unless the file {@linkplain #has has} the range. */
    public byte[] read(long position, int length) throws IOException {
        if (!has(position, length)) {
            throw new EOFException("The file is truncated.");
        }
        byte[] bytes = new byte[length];
        for (int done = 0; done < length; ) {
            done += copy(position + done, bytes, done, length - done);
        }
        return bytes;
    }

    public int intAt(long position) throws IOException {
        return ByteBuffer.wrap(read(position, Integer.BYTES)).getInt();
    }

    public long longAt(long position) throws IOException {
        return ByteBuffer.wrap(read(position, Long.BYTES)).getLong();
    }

    /** The first position of the pattern at or after the given one; -1 if there is none. */
    public long find(byte[] pattern, long from) throws IOException {
        for (long start = Math.max(0, from); has(start, pattern.length); start += SEARCH_BYTES) {
            byte[] chunk = read(start, (int) Math.min(size - start, SEARCH_BYTES + pattern.length - 1L));
            for (int at = 0; at + pattern.length <= chunk.length; at++) {
                if (chunk[at] == pattern[0]
                        && Arrays.equals(chunk, at, at + pattern.length, pattern, 0, pattern.length)) {
                    return start + at;
                }
            }
        }
        return -1;
    }

    /** Reads from one position up to another, or to the end of the file. The stream need not be closed. */
    public InputStream stream(long from, long to) {
        long end = Math.min(to, size);
        return new InputStream() {
            private long position = from;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                if (length == 0 || position >= end) {
                    return length == 0 ? 0 : -1;
                }
                int count = copy(position, target, offset, (int) Math.min(length, end - position));
                position += count;
                return count;
            }
        };
    }

    private int copy(long position, byte[] target, int offset, int length) throws IOException {
        long number = position / PAGE_BYTES;
        int slot = (int) (number % CACHED_PAGES);
        if (numbers[slot] != number) {
            pages[slot] = load(number * PAGE_BYTES);
            numbers[slot] = number;
        }
        int from = (int) (position % PAGE_BYTES);
        int count = Math.min(length, pages[slot].length - from);
        System.arraycopy(pages[slot], from, target, offset, count);
        return count;
    }

    private byte[] load(long start) throws IOException {
        byte[] page = new byte[(int) Math.min(PAGE_BYTES, size - start)];
        for (ByteBuffer into = ByteBuffer.wrap(page); into.hasRemaining(); ) {
            if (channel == null || channel.read(into, start + into.position()) < 0) {
                throw new IOException("The file shrank while it was read.");
            }
        }
        long flipped = flippedBit / Byte.SIZE - start;
        if (flippedBit != CrcMath.NOT_FOUND && flipped >= 0 && flipped < page.length) {
            page[(int) flipped] ^= (byte) (1 << (flippedBit % Byte.SIZE));
        }
        return page;
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }
}
