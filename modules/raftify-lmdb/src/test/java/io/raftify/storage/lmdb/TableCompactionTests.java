package io.raftify.storage.lmdb;

import static io.raftify.storage.lmdb.TableFixture.key;
import static io.raftify.storage.lmdb.TableFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.StateTablesView;
import io.raftify.storage.table.Checkpoint;
import io.raftify.storage.table.RoomCheck;
import io.raftify.storage.table.SnapshotTables;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compaction of the block file, without an engine. The room check runs between two steps, so the tests act there. */
@NullMarked
class TableCompactionTests {

    /** Enough for three steps. */
    private static final int ROWS = 22_000;

    @TempDir
    Path root;

    private TableFixture member;

    @BeforeEach
    void fill() throws IOException {
        member = new TableFixture(root.resolve("member"), true);
        member.fill(ROWS, 1);
        member.checkpoint();
    }

    @AfterEach
    void close() {
        member.close();
        assertThat(member.failure).isNull();
    }

    @Test
    @Tag("extended")
    void keepsEveryChangeThatIsMergedMeanwhileAndSurvivesACrashAtEachStep() throws IOException {
        Random random = TableFixture.seeded();
        NavigableMap<Integer, byte[]> model = new TreeMap<>();
        IntStream.range(0, ROWS).forEach(row -> model.put(row, value(row, 1)));
        List<Crash> crashes = new ArrayList<>();
        RoomCheck changeAndCrash = () -> {
            for (int left = 2_000; left > 0; left--) {
                int row = random.nextInt(ROWS + 500);
                model.put(row, value(row, random.nextInt()));
                member.table("t").put(key(row), model.get(row));
            }
            // Long runs make blocks absorb their successors, also across the end of the copied range.
            int from = random.nextInt(ROWS);
            model.subMap(from, from + 3_000).keySet().removeIf(row -> {
                member.table("t").remove(key(row));
                return true;
            });
            member.checkpoint();
            crashes.add(crash(crashes.size(), model));
        };

        member.tables.compactor().compact(changeAndCrash);
        assertThat(crashes).hasSizeGreaterThan(2);
        assertThat(member.files()).hasSize(2);
        crashes.add(crash(crashes.size(), model));
        changeAndCrash.check();

        assertThat(member.files()).hasSize(1);
        assertRows(member, model);
        SnapshotTables.verify(member.state());
        for (Crash crash : crashes) {
            try (TableFixture restarted = new TableFixture(crash.directory(), true)) {
                restarted.tables.restore(crash.state(), tables -> {});
                assertRows(restarted, crash.rows());
                assertThat(restarted.files()).hasSize(1);
            }
        }
    }

    private record Crash(Path directory, Path state, NavigableMap<Integer, byte[]> rows) {}

    private Crash crash(int number, NavigableMap<Integer, byte[]> rows) throws IOException {
        Path copy = root.resolve("crash" + number);
        FileUtils.copyDirectory(member.directory.toFile(), copy.toFile());
        return new Crash(copy, copy.resolve(member.directory.relativize(member.state())), new TreeMap<>(rows));
    }

    private static void assertRows(TableFixture fixture, NavigableMap<Integer, byte[]> expected) {
        HexFormat hex = HexFormat.of();
        assertThat(TableFixture.all(fixture.table("t"), false).stream()
                        .map(row -> hex.formatHex(row.getKey()) + hex.formatHex(row.getValue(), 0, 8))
                        .toList())
                .isEqualTo(expected.entrySet().stream()
                        .map(row -> hex.formatHex(key(row.getKey())) + hex.formatHex(row.getValue(), 0, 8))
                        .toList());
    }

    @Test
    void aFullDiskAtAnyStepLeavesOnlyTheOldFile() throws IOException {
        List<Path> before = member.files();
        for (int allowed = 0; allowed < 4; allowed++) {
            AtomicInteger left = new AtomicInteger(allowed);
            assertThatThrownBy(() -> member.tables.compactor().compact(() -> {
                        if (left.getAndDecrement() == 0) {
                            throw new IOException("The disk is full");
                        }
                    }))
                    .hasMessage("The disk is full");
            assertThat(member.files()).isEqualTo(before);
        }
        member.fill(ROWS, 2);
        member.checkpoint();
        member.restart();
        member.assertFilled(ROWS, 2);
    }

    @Test
    void aViewAndAnExportKeepTheOldFileUntilTheyClose() throws IOException {
        Path old = member.files().get(0);
        Path exported = member.state();
        InputStream export = member.tables.export(exported);
        try (StateTablesView view = member.tables.current().view(Set.of("t"));
                TableFixture peer = new TableFixture(root.resolve("peer"), true)) {
            member.fill(100, 2);
            member.checkpoint();
            member.tables.compactor().compact(() -> {});
            member.fill(ROWS, 3);
            member.checkpoint();

            peer.install(exported, export, tables -> {});
            peer.assertFilled(ROWS, 1);
            assertThat(old).exists();
            assertThat(view.table("t").get(key(ROWS - 1))).isEqualTo(value(ROWS - 1, 1));
            assertThat(view.table("t").get(key(0))).isEqualTo(value(0, 1));
        }
        assertThat(member.files()).hasSize(1).doesNotContain(old);
        member.assertFilled(ROWS, 3);
    }

    @Test
    void aSnapshotThatNamesTheOldFileMayBeCommittedAndExportedAfterTheSwitch() throws IOException {
        member.fill(ROWS, 2);
        Checkpoint written = member.writeSnapshot();
        member.tables.compactor().compact(() -> {});
        member.tables.committed(written);
        member.awaitMerge();

        assertThat(member.tables.compactor().needsSnapshot()).isTrue();
        member.assertFilled(ROWS, 2);
        try (TableFixture peer = new TableFixture(root.resolve("peer"), true)) {
            peer.install(member.state(), member.tables.export(member.state()), tables -> {});
            peer.assertFilled(ROWS, 2);
        }
        member.restart();
        member.assertFilled(ROWS, 2);
        assertThat(member.files()).hasSize(1);
    }

    @Test
    void skipsDroppedTablesAndKeepsOneThatIsLoadedMeanwhile() throws IOException {
        member.table("other").put(key(0), value(0, 0));
        member.tables.current().drop("other");
        member.table("kept").put(key(0), value(0, 0));
        member.checkpoint();
        AtomicInteger steps = new AtomicInteger();
        member.tables.compactor().compact(() -> {
            if (steps.incrementAndGet() == 3) {
                member.tables.current().drop("t");
                member.tables
                        .current()
                        .load(
                                "t",
                                IntStream.range(0, 100)
                                        .mapToObj(row -> Map.entry(key(row), value(row, 2)))
                                        .iterator());
            }
        });
        member.checkpoint();
        member.tables.compactor().compact(() -> {});
        member.checkpoint();
        member.restart();

        member.assertFilled(100, 2);
        assertThat(member.table("kept").get(key(0))).isEqualTo(value(0, 0));
        assertThat(member.files()).hasSize(1);
        assertThat(member.tables.storedBytes()).isLessThan(20_000);
    }

    @Test
    void anInstallationOrAShutdownEndsItAndDeletesTheCopy() throws IOException {
        Path state = member.state();
        List<RoomCheck> interruptions =
                List.of(() -> member.install(state, member.tables.export(state), tables -> {}), member::close);
        for (RoomCheck interruption : interruptions) {
            AtomicInteger steps = new AtomicInteger();
            assertThatThrownBy(() -> member.tables.compactor().compact(() -> {
                        if (steps.incrementAndGet() == 3) {
                            interruption.check();
                            assertThat(member.files()).hasSize(1);
                        }
                    }))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("closed");
        }
        member.restart();
        member.assertFilled(ROWS, 1);
    }

    @Test
    void aDamagedBlockStopsTheMemberInsteadOfBeingCopied() throws IOException {
        member.close();
        Path file = member.files().get(0);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2 / 4_096 * 4_096 + 1_000] ^= 1;
        Files.write(file, bytes);
        member.restart();

        assertThatThrownBy(() -> member.tables.compactor().compact(() -> {})).hasMessageContaining("checksum");
        assertThat(member.failure).hasMessageContaining("checksum");
        assertThat(member.files()).containsExactly(file);
        member.failure = null;
    }
}
