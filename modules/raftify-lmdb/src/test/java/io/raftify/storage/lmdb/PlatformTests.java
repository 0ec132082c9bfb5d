package io.raftify.storage.lmdb;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.storage.table.BlockFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Imitates what LMDB does on other operating systems. */
@NullMarked
class PlatformTests {

    private static final int MIB = 1 << 20;

    @TempDir
    Path directory;

    private static final class Imitation extends Platform {

        private long usableSpace = Long.MAX_VALUE;
        private int flushes;
        private boolean flushFails;

        Imitation(String osName) {
            super(osName);
        }

        @Override
        long usableSpace(Path file) {
            return usableSpace;
        }

        @Override
        void force(Path file) throws IOException {
            if (flushFails) {
                throw new IOException("injected");
            }
            super.force(file);
            flushes++;
        }
    }

    @Test
    void tablesFileKeepsItsSizeAcrossStartsOnWindows() throws IOException {
        Path file = Files.createFile(directory.resolve("tables"));
        for (int start = 0; start < 10; start++) {
            try (LmdbBlockFile blocks = LmdbBlockFile.open(file, false, new Imitation("Windows 11"))) {
                blocks.write(List.of(), block(0, 100));
                setLength(file, blocks.mapSize());
            }
        }

        assertThat(file).hasSize(16 * MIB);
    }

    @Test
    void tablesFileThatHasGrownNeedlesslyShrinksOnWindows() throws IOException {
        Path file = Files.createFile(directory.resolve("tables"));
        try (LmdbBlockFile blocks = LmdbBlockFile.open(file, false, new Imitation("Windows 11"))) {
            blocks.write(List.of(), block(0, 3 * MIB));
        }
        setLength(file, 128 * MIB);

        try (LmdbBlockFile blocks = LmdbBlockFile.open(file, false, new Imitation("Windows 11"))) {
            assertThat(blocks.mapSize()).isBetween(3L * MIB, 20L * MIB);
            assertThat(requireNonNull(blocks.ceiling(key(0))).getValue()).hasSize(3 * MIB);
        }
    }

    @Test
    void mergeWaitsOnWindowsUntilTheLargerMapFitsOnTheDisk() throws IOException {
        Path file = Files.createFile(directory.resolve("tables"));
        Imitation windows = new Imitation("Windows Server 2025");
        try (LmdbBlockFile blocks = LmdbBlockFile.open(file, false, windows)) {
            blocks.write(List.of(), block(0, 9 * MIB));
            setLength(file, blocks.mapSize());
        }
        windows.usableSpace = 10 * MIB;

        try (LmdbBlockFile blocks = LmdbBlockFile.open(file, false, windows)) {
            assertThat(blocks.mapSize()).as("a start needs no space").isEqualTo(Files.size(file));
            assertThatThrownBy(() -> blocks.write(List.of(), block(1, 9 * MIB)))
                    .isInstanceOf(BlockFile.NoSpaceException.class);
            assertThat(blocks.ceiling(key(0))).isNotNull();
            assertThat(blocks.ceiling(key(1))).isNull();

            windows.usableSpace = 16 * MIB;
            blocks.write(List.of(), block(1, 9 * MIB));
            assertThat(blocks.ceiling(key(1))).isNotNull();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Linux, 28, true",
        "Linux, 122, true",
        "Linux, 69, false",
        "Linux, 112, false",
        "Mac OS X, 28, true",
        "Mac OS X, 69, true",
        "Mac OS X, 122, false",
        "Windows 11, 112, true",
        "Windows 11, 39, true",
        "Windows 11, 28, false",
        "Windows 11, 122, false"
    })
    void recognizesAFullDiskByTheErrorNumbersOfEachSystem(String osName, int code, boolean full) {
        assertThat(new Imitation(osName).isDiskFull(code, directory)).isEqualTo(full);
    }

    @ParameterizedTest
    @CsvSource({"Mac OS X, 2", "Linux, 0"})
    void commitsFlushTheDriveOnMacOs(String osName, int flushes) throws IOException {
        Imitation platform = new Imitation(osName);
        try (Environment log = new Environment(directory.resolve("log"), MIB, platform);
                LmdbBlockFile blocks =
                        LmdbBlockFile.open(Files.createFile(directory.resolve("tables")), true, platform)) {
            // Application code can interrupt the thread that writes.
            Thread.currentThread().interrupt();
            try {
                log.write((database, transaction) -> database.put(transaction, key(0), key(0)));
                blocks.write(List.of(), block(0, 100));
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }
        }

        assertThat(platform.flushes).isEqualTo(flushes);
    }

    @Test
    void noWriteSucceedsAfterAFailedFlush() throws IOException {
        Imitation mac = new Imitation("Mac OS X");
        try (Environment log = new Environment(directory.resolve("log"), MIB, mac);
                LmdbBlockFile blocks = LmdbBlockFile.open(Files.createFile(directory.resolve("tables")), true, mac)) {
            mac.flushFails = true;
            assertThatThrownBy(() -> log.write(Environment.Change.NONE)).isInstanceOf(UncheckedIOException.class);
            assertThatThrownBy(() -> blocks.write(List.of(), block(0, 100))).isInstanceOf(IOException.class);

            mac.flushFails = false;
            assertThatThrownBy(() -> log.write(Environment.Change.NONE)).hasMessageContaining("injected");
            assertThatThrownBy(() -> blocks.write(List.of(), block(1, 100))).hasMessageContaining("injected");
        }
    }

    /** What {@code mdb_env_map} does on Windows. There it has been done already. */
    private static void setLength(Path file, long length) throws IOException {
        if (Files.size(file) != length) {
            try (RandomAccessFile data = new RandomAccessFile(file.toFile(), "rw")) {
                data.setLength(length);
            }
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /** A block takes at least one page of its own, whatever the page size. */
    private static SortedMap<byte[], byte[]> block(int number, int bytes) {
        SortedMap<byte[], byte[]> blocks = new TreeMap<>(Arrays::compareUnsigned);
        blocks.put(key(number), new byte[Math.max(bytes, 65_536)]);
        return blocks;
    }
}
