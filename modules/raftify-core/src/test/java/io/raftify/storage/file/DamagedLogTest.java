package io.raftify.storage.file;

import static io.raftify.storage.Entries.configuration;
import static io.raftify.storage.Entries.entries;
import static io.raftify.storage.Entries.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import io.raftify.fuzz.Fuzz;
import io.raftify.node.FormatVersion;
import io.raftify.node.NodeStartException;
import io.raftify.node.NodeStartException.Reason;
import io.raftify.storage.DamagedException;
import io.raftify.storage.LogBounds;
import io.raftify.storage.TermAndVote;
import io.raftify.testing.TestRounds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is damaged is found: all of it when the store is opened, and each entry when it is read. */
class DamagedLogTest {

    private static final int FULL_AT = 2_000;
    private static final int FLIPS = Integer.getInteger("raftify.test.file-flips", TestRounds.of(50, 300));

    @TempDir
    Path directory;

    private FileMemberStore store;

    @BeforeEach
    void write() {
        store = open();
        store.log().appendEntries(entries(1, 20));
        store.log().appendEntry(configuration(21, 1, "n1", "n2"));
        store.log().truncatePrefix(15);
        new TermAndVote(store).setTermAndVotedFor(3, new PeerId("n2", 0));
        for (int index = 22; index <= 60; index++) {
            store.log().appendEntry(entry(index, 1));
        }
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** Without syncs: no power is lost here. */
    private FileMemberStore open() {
        return FileMemberStore.open(directory, "orders", "n1", FULL_AT, file -> {});
    }

    private NodeStartException failureToOpen() {
        store.close();
        return catchThrowableOfType(NodeStartException.class, this::open);
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("log"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    private Path fileWith(String text) throws IOException {
        for (Path file : files()) {
            if (at(text, file) >= 0) {
                return file;
            }
        }
        throw new AssertionError(text + " is in no file");
    }

    private static int at(String text, Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
    }

    private static void flip(Path file, long bit) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[(int) (bit / 8)] ^= (byte) (1 << bit % 8);
        Files.write(file, bytes);
    }

    @Test
    void a_flipped_bit_in_an_entry_is_found_when_it_is_read() throws IOException {
        Path file = fileWith("entry 30 of");
        flip(file, 8L * at("entry 30 of", file));

        assertThatThrownBy(() -> store.log().getEntry(30))
                .isInstanceOf(LogEntryCorruptedException.class)
                .hasMessageContaining("entry 30");

        assertThat(store.failure()).contains("entry 30").contains(directory.toString());
        assertThat(store.log().getEntry(31)).isEqualTo(entry(31, 1));
        assertThat(store.log().appendEntry(entry(61, 1))).isFalse();
        assertThat(new TermAndVote(store).setTerm(9)).isFalse();
    }

    @Test
    void a_flipped_bit_in_an_entry_is_found_on_open() throws IOException {
        Path file = fileWith("entry 30 of");
        flip(file, 8L * at("entry 30 of", file));

        NodeStartException failure = failureToOpen();

        assertThat(failure.reason()).isEqualTo(Reason.CORRUPT);
        assertThat(failure)
                .hasMessageContaining("of " + file)
                .hasMessageContaining("cannot be read after byte")
                .hasMessageContaining("empty data directory");
    }

    /** Nothing comes after it that would show that it was there. */
    @Test
    void a_flipped_bit_in_the_very_last_entry_is_found_on_open() throws IOException {
        Path file = fileWith("entry 60 of");
        flip(file, 8L * at("entry 60 of", file));

        assertThat(failureToOpen().reason()).isEqualTo(Reason.CORRUPT);
    }

    @Test
    void a_missing_file_is_found_on_open() throws IOException {
        store.close();
        for (Path file : files()) {
            byte[] content = Files.readAllBytes(file);
            Files.delete(file);

            assertThat(failureToOpen().reason()).as("without %s", file).isEqualTo(Reason.CORRUPT);

            Files.write(file, content);
        }
        store = open();
        assertThat(store.log().getLastLogIndex()).isEqualTo(60);
    }

    @Test
    void an_unknown_format_version_is_refused_naming_both() {
        store.keep("identity", "format=7\n".getBytes(StandardCharsets.US_ASCII));

        NodeStartException failure = failureToOpen();

        assertThat(failure.reason()).isEqualTo(Reason.UNKNOWN_FORMAT);
        assertThat(failure)
                .hasMessageContaining("format version 7")
                .hasMessageContaining("reads " + FormatVersion.WRITTEN)
                .hasMessageContaining(directory.toString());
    }

    @Test
    void a_file_that_is_no_log_is_refused() throws IOException {
        store.close();
        Files.write(files().get(0), new byte[16_384]);

        assertThat(failureToOpen().reason()).isEqualTo(Reason.CORRUPT);
    }

    @Test
    void after_a_bit_flipped_anywhere_the_store_is_refused_or_whole() throws IOException {
        long seed = Fuzz.seed();
        System.out.println("a_bit_flipped_anywhere: seed " + seed);
        Random random = new Random(seed);
        store.close();
        int refused = 0;
        for (int i = 0; i < FLIPS; i++) {
            Path file = random.nextInt(20) == 0
                    ? directory.resolve("log").resolve("synced")
                    : files().get(random.nextInt(files().size()));
            long bit = random.nextLong(8 * Math.min(Files.size(file), FULL_AT + 500));
            refused += refusedOrWholeAfterFlip(file, bit) ? 1 : 0;
        }
        assertThat(refused).isPositive();
    }

    @Tag("slow")
    @Test
    void after_any_bit_flipped_in_the_newest_file_the_store_is_refused_or_whole() throws IOException {
        store.close();
        Path newest = files().get(files().size() - 1);
        int written = (int) newest.toFile().length();
        byte[] bytes = Files.readAllBytes(newest);
        while (bytes[written - 1] == 0) {
            written--;
        }
        for (long bit = 0; bit < 8L * (written + 40); bit++) {
            refusedOrWholeAfterFlip(newest, bit);
        }
    }

    @Test
    void a_file_that_was_cut_off_anywhere_is_refused_or_whole() throws IOException {
        store.close();
        int refused = 0;
        for (Path file : files()) {
            byte[] sound = Files.readAllBytes(file);
            for (int length = 0; length < FULL_AT + 500; length += 37) {
                Files.write(file, Arrays.copyOf(sound, length));
                refused += refusedOrWhole(file + " cut off at " + length) ? 1 : 0;
            }
            Files.write(file, sound);
        }
        assertThat(refused).isPositive();
    }

    private boolean refusedOrWholeAfterFlip(Path file, long bit) throws IOException {
        byte[] sound = Files.readAllBytes(file);
        flip(file, bit);
        boolean refused = refusedOrWhole("bit " + bit + " of " + file);
        Files.write(file, sound);
        return refused;
    }

    private boolean refusedOrWhole(String what) throws IOException {
        try (LogFiles log = LogFiles.open(directory.resolve("log"), FULL_AT, file -> {})) {
            assertThat(log.bounds()).as(what).isEqualTo(new LogBounds(15, 60));
            assertThat(log.record("vote")).as(what).isNotNull();
            for (long index = 15; index <= 60; index++) {
                assertThat(log.entry(index)).as(what).isNotNull();
            }
            return false;
        } catch (DamagedException found) {
            return true;
        }
    }
}
