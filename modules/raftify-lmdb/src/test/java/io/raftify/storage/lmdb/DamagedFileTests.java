package io.raftify.storage.lmdb;

import static io.raftify.storage.Entries.entries;
import static io.raftify.storage.Entries.entry;
import static io.raftify.storage.lmdb.LmdbMemberStoreTests.open;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import io.raftify.fuzz.Fuzz;
import io.raftify.internal.DataLayout;
import io.raftify.node.NodeStartException;
import io.raftify.storage.DamagedException;
import io.raftify.storage.LogBounds;
import io.raftify.storage.MemberStore;
import io.raftify.storage.StoreReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A damaged file is either rejected or, if the damage is in unused bytes, opens with exactly what was acknowledged. */
class DamagedFileTests {

    private static final int FIRST = 20;
    private static final int LAST = 300;

    @TempDir
    Path directory;

    private Path file;
    private byte[] healthy;
    private Meta latest;

    private static LogEntry expected(long index) {
        return index % 100 == 0 ? entry(index, 1, new byte[9_000]) : entry(index, 1);
    }

    @BeforeEach
    void writeLog() throws Exception {
        try (MemberStore store = open(directory)) {
            store.log()
                    .appendEntries(LongStream.range(1, LAST)
                            .mapToObj(DamagedFileTests::expected)
                            .toList());
            store.log().truncatePrefix(FIRST);
            store.keep("vote", new byte[] {7});
            store.log().appendEntry(expected(LAST));
        }
        file = directory.resolve("log").resolve(DataLayout.LMDB_LOG);
        healthy = Files.readAllBytes(file);
        try (DataFile data = new DataFile(file)) {
            latest = data.commits().latest();
        }
    }

    @Test
    void commitWithAStaleTransactionIdIsKept() throws IOException {
        byte[] bytes = healthy.clone();
        int offset = (int) (latest.transaction() % 2) * latest.pageSize() + Meta.TRANSACTION_AT;
        ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).putLong(offset, latest.transaction() - 2);

        assertThat(opens(bytes, "stale ID")).isTrue();
    }

    @Test
    void powerCutBeforeTheMetaPageLosesOnlyTheUnacknowledgedCommit() throws IOException {
        try (MemberStore store = open(directory)) {
            store.log().appendEntries(entries(LAST + 1, LAST + 500));
        }
        byte[] committed = Files.readAllBytes(file);
        Random random = random();
        for (int round = 0; round < 20; round++) {
            byte[] bytes = Arrays.copyOf(healthy, committed.length);
            for (int sector = 2 * latest.pageSize(); sector < bytes.length; sector += 512) {
                if (round == 0 || random.nextBoolean()) {
                    System.arraycopy(committed, sector, bytes, sector, 512);
                }
            }
            assertThat(opens(bytes, "round " + round)).isTrue();
        }
    }

    @Test
    void truncatedFileIsRejected() throws IOException {
        for (int length = 0; length < healthy.length; length += 1_999) {
            assertThat(opens(Arrays.copyOf(healthy, length), "length " + length))
                    .as("length %d", length)
                    .isFalse();
        }
    }

    @Tag("extended")
    @Test
    void randomDamageNeverChangesTheLog() throws IOException {
        Random random = random();
        int rounds = Fuzz.inputs(8_000) / 40;
        int rejected = 0;
        for (int round = 0; round < rounds; round++) {
            byte[] bytes = healthy.clone();
            int size = latest.pageSize();
            int page = random.nextInt(bytes.length / size) * size;
            switch (random.nextInt(5)) {
                case 0 -> Arrays.fill(bytes, page, page + size, (byte) 0);
                case 1 -> flip(bytes, page * 8 + random.nextInt(32 * 8));
                case 2 -> flip(bytes, (page + size) * 8 - 1 - random.nextInt(128 * 8));
                default -> flip(bytes, random.nextInt(bytes.length * 8));
            }
            rejected += opens(bytes, "round " + round) ? 0 : 1;
        }
        assertThat(rejected).isGreaterThan(rounds / 4);
    }

    @Test
    @Tag("slow")
    void noFlippedBitInAMetaPageChangesTheLog() throws IOException {
        int rejected = 0;
        for (int page = 0; page < 2; page++) {
            for (int bit = 0; bit < Meta.BYTES * 8; bit++) {
                byte[] bytes = healthy.clone();
                flip(bytes, page * latest.pageSize() * 8 + bit);
                rejected += opens(bytes, "bit " + bit + " of page " + page) ? 0 : 1;
            }
        }
        assertThat(rejected).isGreaterThan(Meta.BYTES * 8);
    }

    @Test
    void entryDamagedWhileTheStoreIsOpenFailsTheStore() throws IOException {
        try (MemberStore store = open(directory);
                RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
            content.seek(new String(healthy, StandardCharsets.ISO_8859_1).indexOf("entry 150 of"));
            content.write('E');

            assertThatThrownBy(() -> store.log().getEntry(150)).isInstanceOf(LogEntryCorruptedException.class);
            assertThat(store.failure()).contains("entry 150 does not match its checksum");
        }
    }

    @Test
    void fuzzedHeaderIsDecodedOrRejected() throws DamagedException {
        byte[] valid =
                Header.ofNewLog(new byte[20]).withRecord("vote", new byte[3]).encode();

        Fuzz.target("LMDB header", Values.content(Header.INDEX, valid))
                .refusingBy(DamagedException.class)
                .run(input -> assertThat(Header.decode(Values.withChecksum(Header.INDEX, input))
                                .firstIndex())
                        .isPositive());
    }

    /** Asserts that the store and the reader agree, and that an accepted log is complete and writable. */
    private boolean opens(byte[] bytes, String damage) throws IOException {
        Files.write(file, bytes);
        try (StoreReader reader = LmdbReader.open(directory)) {
            assertThat(reader.bounds()).as(damage).isEqualTo(new LogBounds(FIRST, LAST));
        } catch (NodeStartException rejected) {
            assertThat(rejected.reason()).as(damage).isEqualTo(NodeStartException.Reason.CORRUPT);
            assertThatThrownBy(() -> open(directory)).as(damage).hasMessageContaining("is damaged");
            assertThat(Files.readAllBytes(file)).as(damage).isEqualTo(bytes);
            return false;
        }
        try (MemberStore store = open(directory)) {
            assertThat(store.record("vote")).as(damage).containsExactly(7);
            assertThat(store.log().appendEntry(expected(LAST + 1))).as(damage).isTrue();
            for (long index = FIRST; index <= LAST; index++) {
                assertThat(store.log().getEntry(index)).as(damage).isEqualTo(expected(index));
            }
        }
        try (StoreReader reader = LmdbReader.open(directory)) {
            assertThat(reader.bounds().last()).as(damage).isEqualTo(LAST + 1);
        }
        return true;
    }

    private static void flip(byte[] bytes, int bit) {
        bytes[bit / 8] ^= (byte) (1 << (bit % 8));
    }

    private static Random random() {
        System.out.println("damaged LMDB file: seed " + Fuzz.seed());
        return new Random(Fuzz.seed());
    }
}
