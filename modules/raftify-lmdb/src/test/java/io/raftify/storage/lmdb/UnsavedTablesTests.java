package io.raftify.storage.lmdb;

import static io.raftify.storage.lmdb.TableFixture.all;
import static io.raftify.storage.lmdb.TableFixture.key;
import static io.raftify.storage.lmdb.TableFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.StateTables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rounds of a copy write to the block file ahead of a snapshot. No restart may see those changes. */
class UnsavedTablesTests {

    private static final int ROWS = 1_000;
    private static final String LOADED = "loaded";

    private TableFixture member;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        member = new TableFixture(directory, true);
        member.fill(ROWS, 1);
        member.checkpoint();
    }

    @AfterEach
    void close() {
        member.close();
        assertThat(member.failure).isNull();
    }

    @Test
    void changesOfANewTableLeaveTheHeapAndThoseOfASavedOneStay() throws IOException {
        load(member.tables.current());
        member.table(LOADED).put(key(0), value(0, 2));
        member.table(LOADED).remove(key(1));
        member.tables.mergeUnsaved();
        assertThat(member.tables.overlayBytes()).isZero();
        assertThat(member.table(LOADED).get(key(0))).isEqualTo(value(0, 2));
        assertThat(all(member.table(LOADED), false)).hasSize(ROWS - 1);

        member.fill(ROWS, 2);
        member.tables.mergeUnsaved();
        assertThat(member.tables.overlayBytes()).isPositive();

        member.restart();
        member.assertFilled(ROWS, 1);
        assertThat(member.tables.current().names()).doesNotContain(LOADED);
    }

    @Test
    void snapshotSavesTheNewTableWithItsMergedChanges() throws IOException {
        load(member.tables.current());
        member.table(LOADED).put(key(0), value(0, 2));
        member.tables.mergeUnsaved();
        assertThat(member.tables.isUnsaved(LOADED)).isTrue();

        member.checkpoint();
        assertThat(member.tables.isUnsaved(LOADED)).isFalse();

        member.restart();
        assertThat(member.table(LOADED).get(key(0))).isEqualTo(value(0, 2));
    }

    @Test
    void tableThatTheStartHasConvertedIsReusedUnchanged() throws IOException {
        member.restart(UnsavedTablesTests::load);
        member.table(LOADED).put(key(0), value(0, 2));
        member.tables.mergeUnsaved();

        member.restart(tables -> assertThat(tables.reuse(LOADED)).isTrue());

        assertThat(member.table(LOADED).get(key(0))).isEqualTo(value(0, 1));
    }

    private static void load(StateTables tables) {
        tables.load(
                LOADED,
                IntStream.range(0, ROWS)
                        .mapToObj(row -> Map.entry(key(row), value(row, 1)))
                        .iterator());
    }
}
