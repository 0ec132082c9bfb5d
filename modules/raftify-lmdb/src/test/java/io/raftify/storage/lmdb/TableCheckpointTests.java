package io.raftify.storage.lmdb;

import static io.raftify.storage.lmdb.TableFixture.key;
import static io.raftify.storage.lmdb.TableFixture.until;
import static io.raftify.storage.lmdb.TableFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import io.raftify.node.UnsupportedEntryException;
import io.raftify.storage.SmallDisk;
import io.raftify.storage.table.DamagedTablesException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class TableCheckpointTests {

    /** Needs two transactions. */
    private static final int ROWS = 50_000;

    private TableFixture member;

    @BeforeEach
    void open(@TempDir Path directory) {
        member = new TableFixture(directory, true);
    }

    @AfterEach
    void close() {
        member.close();
        assertThat(member.failure).isNull();
    }

    @Test
    void interruptedMergeIsCompletedAfterARestart() throws IOException {
        member.fill(1, 0);
        member.checkpoint();
        member.fill(ROWS, 1);
        member.mergeSteps.set(1);
        member.tables.committed(member.writeSnapshot());
        until(() -> member.tables.mergeBlocked() != null);
        assertThat(member.tables.storedBytes()).isBetween(1L << 20, 100L * ROWS);
        assertThat(member.tables.isFull()).isTrue();
        member.assertFilled(ROWS, 1);
        member.fill(10, 2);
        member.close();
        member.mergeSteps.set(Integer.MAX_VALUE);

        member.restart();

        member.awaitMerge();
        member.assertFilled(ROWS, 1);
        assertThat(member.tables.isFull()).isFalse();
    }

    @Test
    void mergeUsesSmallTransactionsUnlessCommandsWaitForIt() throws IOException {
        member.fill(10_000, 1);
        member.checkpoint();

        assertThat(transactionsToRewrite(10_000, 2)).isOne();
        member.tables.checkpointBytes(64 << 20);
        assertThat(transactionsToRewrite(10_000, 3)).isBetween(3, 6);
    }

    private int transactionsToRewrite(int rows, int version) throws IOException {
        member.fill(rows, version);
        int before = member.mergeSteps.get();
        member.checkpoint();
        member.assertFilled(rows, version);
        return before - member.mergeSteps.get();
    }

    @Test
    void rowsFromFormatLevelOneDoNotStopChangesWhileTheyAreMerged() throws IOException {
        member.durable = false;
        member.fill(5_000, 1);
        member.durable = true;
        member.mergeSteps.set(0);
        member.tables.committed(member.writeSnapshot());

        member.fill(10, 2);
        assertThat(member.tables.isFull()).isFalse();

        for (int failedSnapshots = 0; failedSnapshots < 20; failedSnapshots++) {
            member.table("t").put(key(failedSnapshots), new byte[(int) TableFixture.CHECKPOINT_BYTES / 4]);
            member.tables.freeze();
        }
        assertThat(member.tables.isFull()).isTrue();
    }

    @Test
    void deletionsAreMergedWhileTheRowsMayNotGrow() throws IOException {
        member.fill(5_000, 1);
        member.checkpoint();
        long full = member.tables.storedBytes();
        member.mayGrow = false;

        for (int row = 0; row < 4_000; row++) {
            member.table("t").remove(key(row));
        }
        member.checkpoint();
        long thinned = member.tables.storedBytes();
        assertThat(thinned).isLessThan(full / 2);

        member.fill(5_000, 2);
        member.tables.committed(member.writeSnapshot());
        until(() -> member.tables.mergeBlocked() != null);
        assertThat(member.tables.storedBytes()).isEqualTo(thinned);

        member.mayGrow = true;
        member.awaitMerge();
        member.assertFilled(5_000, 2);
    }

    @Tag("slow")
    @Test
    void mergeContinuesWhenAFullDiskHasSpaceAgain() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(member.directory, 32)) {
            try {
                member.fill(ROWS, 1);
                var checkpoint = member.writeSnapshot();
                disk.leave(100_000);
                member.tables.committed(checkpoint);
                until(() -> member.tables.mergeBlocked() != null);
                member.assertFilled(ROWS, 1);
                disk.makeRoom();
                member.awaitMerge();
                member.restart();
                member.assertFilled(ROWS, 1);
            } finally {
                member.close();
            }
        }
    }

    @Test
    void snapshotHoldsOnlyChangesAndDroppedRowsAreFreed() throws IOException {
        member.fill(5_000, 1);
        member.checkpoint();
        member.fill(1, 2);
        member.checkpoint();
        assertThat(Files.size(member.state().resolveSibling("tables"))).isLessThan(500);
        member.install(member.state(), member.tables.export(member.state()), restored -> {});
        assertThat(Files.size(member.state().resolveSibling("tables"))).isLessThan(500);

        member.tables.current().drop("t");
        member.checkpoint();

        until(() -> member.tables.storedBytes() < 500);
        assertThat(member.tables.current().names()).isEmpty();
    }

    @Test
    void rejectedRestoreKeepsThePreviousTablesAndItsSnapshot() throws IOException {
        member.fill(100, 1);
        member.checkpoint();
        member.fill(100, 2);

        assertThatThrownBy(() -> member.install(member.state(), member.tables.export(member.state()), restored -> {
                    restored.drop("t");
                    throw new UnsupportedEntryException("another version");
                }))
                .isInstanceOf(UnsupportedEntryException.class);

        member.assertFilled(100, 2);
        member.restart();
        member.assertFilled(100, 1);
        assertThat(member.files()).hasSize(1);
    }

    @Test
    void loadSortsManyRunsAndLeavesNothingIfItFails() throws IOException {
        StateTables tables = member.tables.current();
        assertThatThrownBy(() -> tables.load(
                        "t",
                        IntStream.range(0, 2_000)
                                .mapToObj(row -> Map.entry(row < 1_999 ? key(row) : new byte[501], value(row, 0)))
                                .iterator()))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(member.files()).isEmpty();

        assertThat(tables.load(
                        "t",
                        IntStream.range(0, ROWS)
                                .map(row -> row * 7_919 % ROWS)
                                .mapToObj(row -> Map.entry(key(row), value(row, 1)))
                                .iterator()))
                .isEqualTo(ROWS);

        member.assertFilled(ROWS, 1);
        assertThat(member.tables.isCheckpointDue()).isFalse();
        assertThat(member.files()).hasSize(1);
    }

    @Test
    void readersSurviveMapGrowthAndClosing() throws Exception {
        member.fill(1_000, 1);
        member.checkpoint();
        StateTable table = member.table("t");
        List<CompletableFuture<Void>> readers = Stream.generate(() -> CompletableFuture.runAsync(
                        () -> {
                            for (int row = 0; ; row = (row + 1) % 1_000) {
                                assertThat(table.get(key(row))).isEqualTo(value(row, 1));
                            }
                        },
                        task -> new Thread(task).start()))
                .limit(3)
                .toList();

        IntStream.range(0, 20).forEach(row -> member.table("large").put(key(row), new byte[1 << 20]));
        member.tables.flush();
        assertThat(readers).noneMatch(CompletableFuture::isDone);
        member.close();

        for (CompletableFuture<Void> reader : readers) {
            assertThatThrownBy(() -> reader.get(1, TimeUnit.MINUTES))
                    .hasCauseInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("closed");
        }
    }

    @Test
    void memberWithoutLmdbNamesTheMissingDependency() throws IOException {
        member.fill(1, 1);
        member.checkpoint();
        member.close();

        try (TableFixture without = new TableFixture(member.directory, false)) {
            assertThatThrownBy(() -> without.tables.restore(member.state(), restored -> {}))
                    .isNotInstanceOf(DamagedTablesException.class)
                    .hasMessageContaining("io.raftify:raftify-lmdb");
        }
        assertThat(member.files()).hasSize(1);
    }
}
