package io.raftify.storage.lmdb;

import static io.raftify.storage.lmdb.TableFixture.key;
import static io.raftify.storage.lmdb.TableFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.storage.table.BlockFile;
import io.raftify.storage.table.DamagedTablesException;
import io.raftify.storage.table.SnapshotTables;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Damage is reported or harmless, and never changes an answer. {@code -Draftify.test.round-count} makes the series longer. */
@NullMarked
class TableDamageTests {

    private static final int ROWS = 1_000;
    private static final int ROUNDS = Integer.getInteger("raftify.test.round-count", 100);

    private TableFixture member;
    private Path file;

    @BeforeEach
    void writeRows(@TempDir Path directory) throws IOException {
        member = new TableFixture(directory, true);
        member.fill(ROWS, 1);
        member.checkpoint();
        file = member.files().get(0);
    }

    @AfterEach
    void close() {
        member.close();
    }

    private static int pageSize(byte[] content) {
        return ByteBuffer.wrap(content).order(ByteOrder.nativeOrder()).getInt(40);
    }

    private static int[] pages(byte[] content, boolean blocks) {
        return IntStream.iterate(0, at -> at < content.length, at -> at + pageSize(content))
                .filter(at -> (content[at + Page.FLAGS_AT] == Page.OVERFLOW) == blocks)
                .toArray();
    }

    static void flipInEveryBlock(Path file) throws IOException {
        byte[] content = Files.readAllBytes(file);
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            for (int page : pages(content, true)) {
                open.seek(page + 100L);
                open.write(content[page + 100] ^ 1);
            }
        }
    }

    @Test
    void damageAtRuntimeStopsTheMemberAndItsSnapshots() throws IOException {
        flipInEveryBlock(file);

        assertThatThrownBy(() -> member.table("t").get(key(5))).isInstanceOf(UncheckedIOException.class);
        assertThat(member.failure).isInstanceOf(DamagedTablesException.class).hasMessageContaining(file.toString());
        assertThatThrownBy(member.tables::freeze).isInstanceOf(UncheckedIOException.class);
    }

    @Test
    void damageBelowCachedBlocksChangesNoAnswerAndStopsTheNextMerge() throws IOException {
        // Lookups in a row always cache their block. Scans do not, if the random checksums of two blocks collide.
        for (int lookup = 0; lookup < 4; lookup++) {
            assertThat(member.table("t").get(key(5))).isEqualTo(value(5, 1));
        }
        flipInEveryBlock(file);

        assertThat(member.table("t").get(key(5))).isEqualTo(value(5, 1));
        member.table("t").put(key(5), value(5, 2));
        assertThatThrownBy(member.tables::flush).isInstanceOf(DamagedTablesException.class);
    }

    @Test
    void randomDamageToTheBlockFileNeverChangesAnAnswer() throws IOException {
        Random random = TableFixture.seeded();
        // Long keys give the tree a second level.
        for (int row = 0; row < 200; row++) {
            member.table("long").put(Arrays.copyOf(key(row), 400), value(row, 1));
        }
        member.checkpoint();
        member.close();
        byte[] original = Files.readAllBytes(file);
        int size = pageSize(original);
        int detected = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] content = original.clone();
            int[] pages = pages(original, random.nextInt(3) == 0);
            int page = pages[random.nextInt(pages.length)];
            switch (random.nextInt(10)) {
                case 0 -> Arrays.fill(content, page, page + size, (byte) 0);
                case 1 -> System.arraycopy(original, pages[random.nextInt(pages.length)], content, page, size);
                case 2 -> content = Arrays.copyOf(content, page);
                case 3, 4, 5 -> content[page + random.nextInt(Meta.BYTES)] ^= (byte) (1 << random.nextInt(8));
                default -> content[page + size - 1 - random.nextInt(size / 4)] ^= (byte) (1 << random.nextInt(8));
            }
            Files.write(file, content, StandardOpenOption.WRITE);
            try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                open.setLength(content.length);
            }
            boolean found = SnapshotTables.areDamaged(member.state());
            try {
                member.restart();
                for (int row = 0; row < ROWS; row += 7) {
                    assertThat(member.table("t").get(key(row))).isEqualTo(value(row, 1));
                }
                member.assertFilled(ROWS, 1);
                assertThat(TableFixture.all(member.table("long"), true)).hasSize(200);
                member.awaitMerge();
                member.fill(ROWS, 2);
                member.tables.flush();
                member.assertFilled(ROWS, 2);
            } catch (DamagedTablesException | UncheckedIOException reported) {
                assertThat(found).as("verification also finds %s", reported).isTrue();
                detected++;
            }
            member.close();
        }
        assertThat(detected).isPositive();
    }

    @Test
    void everyChangeToADeltaIsRejected() throws IOException {
        member.fill(2, 2);
        member.table("t").remove(key(9));
        member.writeSnapshot();
        Path delta = member.state().resolveSibling("tables");
        byte[] original = Files.readAllBytes(delta);
        for (int at = 0; at < original.length; at++) {
            byte[] flipped = original.clone();
            flipped[at] ^= (byte) (1 << (at % 8));
            for (byte[] content : List.of(flipped, Arrays.copyOf(original, at))) {
                Files.delete(delta);
                Files.write(delta, content);
                assertThat(SnapshotTables.areDamaged(member.state()))
                        .as("byte %d", at)
                        .isTrue();
            }
        }
        assertThatThrownBy(member::restart).isInstanceOf(DamagedTablesException.class);
    }

    @Test
    void malformedFramesWithValidChecksumsAreRejectedAsDamage() throws IOException {
        Random random = TableFixture.seeded();
        IntStream.range(0, 10).forEach(row -> member.table("t").put(key(row), new byte[row % 2]));
        member.writeSnapshot();
        Path delta = member.state().resolveSibling("tables");
        byte[] original = Files.readAllBytes(delta);
        int rejected = 0;
        for (int round = 0; round < 5 * ROUNDS; round++) {
            ByteBuffer content = ByteBuffer.wrap(original.clone());
            CRC32C checksum = new CRC32C();
            for (int at = 0; at < original.length; at += 12 + content.getInt(at)) {
                int length = content.getInt(at);
                if (length > 0 && random.nextBoolean()) {
                    content.put(at + 12 + random.nextInt(length), (byte) (random.nextBoolean() ? random.nextInt() : 0));
                }
                checksum.update(content.array(), at + 12, length);
                content.putInt(at + 8, (int) checksum.getValue());
            }
            Files.write(delta, content.array(), StandardOpenOption.WRITE);
            try {
                SnapshotTables.verifyFile(member.state());
            } catch (DamagedTablesException expected) {
                rejected++;
            }
        }
        assertThat(rejected).isBetween(1, 5 * ROUNDS - 1);
    }

    @Test
    void blockFileOfAnotherTimeOrMemberIsRejected(@TempDir Path elsewhere) throws IOException {
        Path oldSnapshot = member.state();
        byte[] old = Files.readAllBytes(file);
        for (int version = 2; version <= 3; version++) {
            member.fill(ROWS, version);
            member.checkpoint();
        }
        member.close();
        assertThatThrownBy(() -> SnapshotTables.verify(oldSnapshot)).hasMessageContaining("newer than the snapshot");
        Files.write(file, old);
        assertRejected("older than the snapshot");
        try (TableFixture other = new TableFixture(elsewhere, true)) {
            other.fill(ROWS, 3);
            other.checkpoint();
            Files.write(file, Files.readAllBytes(other.files().get(0)));
        }
        assertRejected("another member");
        Files.write(file, new byte[0]);
        assertRejected("truncated");
        Files.delete(file);
        assertRejected("missing");
        Files.write(member.state(), Files.readAllBytes(oldSnapshot));
        assertRejected("does not belong");
    }

    private void assertRejected(String finding) {
        assertThatThrownBy(member::restart)
                .isInstanceOf(DamagedTablesException.class)
                .hasMessageContaining(finding);
    }

    @Test
    void outdatedBlockIsFoundByVerificationAndNeverSent() throws IOException {
        Map.Entry<byte[], byte[]> old;
        try (BlockFile blocks = new LmdbBlockFileProvider().read(file)) {
            old = blocks.ceiling(new byte[] {1});
        }
        member.fill(ROWS, 2);
        member.checkpoint();
        member.close();
        try (BlockFile blocks = new LmdbBlockFileProvider().open(file)) {
            SortedMap<byte[], byte[]> added = new TreeMap<>(Arrays::compareUnsigned);
            added.put(old.getKey(), old.getValue());
            blocks.write(List.of(old.getKey()), added);
        }
        member.restart();

        assertThatThrownBy(() -> SnapshotTables.verify(member.state())).hasMessageContaining("outdated");
        try (InputStream rows = member.tables.export(member.state())) {
            assertThatThrownBy(rows::readAllBytes).hasMessageContaining("outdated");
            assertThatThrownBy(rows::readAllBytes).hasMessageContaining("outdated");
        }
        assertThat(member.failure).isNotNull();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void deletedBlockFileFailsTheNextSnapshot() throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        Files.delete(file);

        assertThatThrownBy(member::writeSnapshot).hasMessageContaining("deleted, moved or replaced");
        assertThat(member.failure).isNotNull();
    }
}
