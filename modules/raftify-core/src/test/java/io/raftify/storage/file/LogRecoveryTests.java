package io.raftify.storage.file;

import static io.raftify.storage.Entries.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftify.fuzz.Fuzz;
import io.raftify.storage.DamagedException;
import io.raftify.storage.LogBounds;
import io.raftify.storage.SmallDisk;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What the file store makes of a directory after a crash, a failed write or another program's changes. */
class LogRecoveryTests {

    private static final int ONE_FILE = 1 << 20;
    private static final int FILE_PER_WRITE = 1;

    @TempDir
    Path directory;

    private FileMemberStore open(int fullAt) {
        return FileMemberStore.open(directory, "orders", "n1", fullAt, file -> {});
    }

    /** Appends entries one by one, and returns the bytes that the log takes. */
    private int append(int fullAt, int count) {
        try (FileMemberStore store = open(fullAt)) {
            for (int i = 0; i < count; i++) {
                assertThat(store.log().appendEntry(entry(store.log().getLastLogIndex() + 1, 1)))
                        .isTrue();
            }
            return (int) store.status().sizeBytes();
        }
    }

    private long lastIndex() {
        try (FileMemberStore store = open(ONE_FILE)) {
            return store.log().getLastLogIndex();
        }
    }

    private Path file(int number) {
        return directory.resolve(String.format(Locale.ROOT, "log/%016d.log", number));
    }

    private Path marker() {
        return directory.resolve("log/synced");
    }

    private void assertDamaged(String what) {
        assertThatThrownBy(() -> LogFiles.look(directory.resolve("log")).close(), "%s", what)
                .isInstanceOf(DamagedException.class);
    }

    @Test
    void flippedBitBeyondAStaleMarkerIsDamage() throws IOException {
        long seed = Fuzz.seed();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        int from = append(ONE_FILE, 1);
        byte[] stale = Files.readAllBytes(marker());
        int to = append(ONE_FILE, 4);
        Files.write(marker(), stale);
        byte[] sound = Arrays.copyOf(Files.readAllBytes(file(1)), to + 1024);
        for (int at = from; at < to - 1; at++) {
            byte[] flipped = sound.clone();
            flipped[at] ^= (byte) (1 << random.nextInt(8));
            Files.write(file(1), flipped);
            assertDamaged("byte " + at);
        }
    }

    @Test
    void zeroedSectorBeforeLaterFramesIsDamageWithAnEmptyMarker() throws IOException {
        append(ONE_FILE, 50);
        Files.write(marker(), new byte[0]);
        assertThat(lastIndex()).isEqualTo(50);
        byte[] content = Files.readAllBytes(file(1));
        Arrays.fill(content, 1024, 1536, (byte) 0);
        Files.write(file(1), content);
        assertDamaged("zeroed sector");
    }

    @Test
    void missingMarkerIsRejected() throws IOException {
        append(ONE_FILE, 3);
        Files.delete(marker());
        assertThatThrownBy(this::lastIndex).hasMessageContaining("synced").hasMessageContaining("missing");
    }

    @Test
    void writeInterruptedAtAnyByteIsDiscardedEvenIfItsPayloadLooksLikeAFrame() throws Exception {
        int from = append(ONE_FILE, 1);
        byte[] stale = Files.readAllBytes(marker());
        Frame payload = new Frame();
        payload.begin();
        int to;
        try (FileMemberStore store = open(ONE_FILE)) {
            store.log()
                    .appendEntry(entry(
                            2,
                            1,
                            Arrays.copyOf(payload.end(4, LogBounds.emptyAt(1)).array(), 64)));
            to = (int) store.status().sizeBytes();
        }
        Files.write(marker(), stale);
        byte[] whole = Files.readAllBytes(file(1));
        for (int length = from; length < to; length++) {
            Files.write(file(1), Arrays.copyOf(Arrays.copyOf(whole, length), 2048));
            try (LogFiles log = LogFiles.look(directory.resolve("log"))) {
                assertThat(log.bounds().last()).isEqualTo(1);
            }
        }
        append(ONE_FILE, 2);
        assertThat(lastIndex()).isEqualTo(3);
    }

    @Test
    void foreignLogFilesAreLeftAlone() throws IOException {
        append(ONE_FILE, 1);
        Path foreign = Files.writeString(directory.resolve("log/app.log"), "started");
        append(FILE_PER_WRITE, 3);
        assertThat(foreign).hasContent("started");
        assertThat(lastIndex()).isEqualTo(4);
    }

    @Test
    void logThatContinuesInAForeignFileNamesTheFix() throws IOException {
        append(FILE_PER_WRITE, 2);
        Files.move(file(3), directory.resolve("log/app.log"));
        assertThatThrownBy(this::lastIndex)
                .hasMessageContaining("app.log")
                .hasMessageContaining("Rename it to " + file(3));
    }

    @Test
    void fileNamesIgnoreTheLocale() {
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));
        try {
            append(FILE_PER_WRITE, 1);
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
        assertThat(file(2)).exists();
    }

    @Test
    void filesNamedInAnotherLocaleAreRead() throws IOException {
        assumeTrue("UTF-8".equals(System.getProperty("sun.jnu.encoding")), "file names are not Unicode here");
        append(FILE_PER_WRITE, 3);
        for (int number : List.of(2, 4)) {
            Files.move(
                    file(number),
                    file(number).resolveSibling(String.format(Locale.forLanguageTag("ar-EG"), "%016d.log", number)));
        }
        append(FILE_PER_WRITE, 1);
        assertThat(lastIndex()).isEqualTo(4);
    }

    @Test
    void interruptedWriterCanBeginAFile() {
        try (FileMemberStore store = open(FILE_PER_WRITE)) {
            Thread.currentThread().interrupt();
            boolean appended = store.log().appendEntry(entry(1, 1));
            assertThat(Thread.interrupted()).isTrue();
            assertThat(appended).isTrue();
        }
    }

    @Test
    void deletedFileThatReappearsIsSkipped() throws IOException {
        append(FILE_PER_WRITE, 5);
        byte[] old = Files.readAllBytes(file(2));
        try (FileMemberStore store = open(FILE_PER_WRITE)) {
            store.log().truncatePrefix(4);
        }
        Files.write(file(2), old);
        append(FILE_PER_WRITE, 1);
        assertThat(lastIndex()).isEqualTo(6);
        assertThat(file(2)).doesNotExist();
    }

    @Test
    void recordsSurviveACrashRightAfterAFileWasCreated() throws IOException {
        try (FileMemberStore store = open(ONE_FILE)) {
            store.keep("vote", new byte[] {7});
        }
        Files.createFile(file(2));
        for (int start = 0; start < 2; start++) {
            try (FileMemberStore store = open(ONE_FILE)) {
                store.activate();
                assertThat(store.record("vote")).containsExactly(7);
            }
        }
    }

    @Test
    void markerIsSyncedInTheBackgroundOnlyAfterAWrite() {
        AtomicInteger syncs = new AtomicInteger();
        try (FileMemberStore store =
                FileMemberStore.open(directory, "orders", "n1", ONE_FILE, file -> syncs.incrementAndGet())) {
            store.log().appendEntry(entry(1, 1));
            syncs.set(0);
            store.checkInPlace();
            store.checkInPlace();
            assertThat(syncs).hasValue(1);
        }
    }

    @Test
    @Tag("slow")
    void lockIsRenewedAfterThisProcessReadItsFile() throws Exception {
        try (FileMemberStore store = open(ONE_FILE)) {
            assertThat(directory.resolve("member.lock")).content().contains("n1");
            store.checkInPlace();
            try (ChildProcess other =
                    Processes.fork(DataDirectoryTest.Holder.class, List.of(), directory, "orders", "n1")) {
                assertThat(other.lineStartingWith("refused")).contains("DIRECTORY_IN_USE");
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void fullDiskIsRecognizedInAnyLanguage() throws Exception {
        IOException localized = new IOException("Espace insuffisant sur le disque");
        try (SmallDisk disk = SmallDisk.mount(directory, 4);
                FileMemberStore store = open(ONE_FILE)) {
            assertThat(store.isOfFullDisk(localized)).isFalse();
            disk.leave(4096);
            assertThat(store.isOfFullDisk(localized)).isTrue();
        }
    }
}
