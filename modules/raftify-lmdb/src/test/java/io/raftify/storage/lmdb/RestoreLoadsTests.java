package io.raftify.storage.lmdb;

import static io.raftify.storage.lmdb.TableFixture.key;
import static io.raftify.storage.lmdb.TableFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftify.node.StateTables;
import io.raftify.storage.table.MemberTables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tables that are loaded while a snapshot is restored, as by a conversion, and that no snapshot includes yet. */
@Tag("extended")
@NullMarked
class RestoreLoadsTests {

    private static final int ROWS = 3_000;

    private final TableFixture member;
    private final long oneCopy;
    private int loads;

    RestoreLoadsTests(@TempDir Path directory) throws IOException {
        member = new TableFixture(directory, true);
        member.fill(ROWS, 0);
        member.checkpoint();
        oneCopy = member.tables.storedBytes();
    }

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void rejectedSnapshotAddsNothing() throws IOException {
        List<Path> files = member.files();
        long size = Files.size(files.get(0));

        assertThatThrownBy(() -> start(tables -> {
                    load(tables, "a", 1);
                    load(tables, "b", 1);
                    tables.remember("checked", key(1));
                    throw new IOException("does not fit");
                }))
                .hasMessage("does not fit");

        assertThat(member.files()).isEqualTo(files);
        assertThat(files.get(0)).hasSize(size);
        start(tables -> assertThat(tables.recall("checked")).isNull());
        member.assertFilled(ROWS, 0);
    }

    @Test
    void loadServesEveryStartUntilTheNextSnapshot() throws IOException {
        start(tables -> {
            load(tables, "a", 1);
            tables.remember("checked", key(1));
        });
        for (int i = 0; i < 3; i++) {
            member.table("a").remove(key(7));
            start(tables -> {
                load(tables, "a", 1);
                assertThat(tables.recall("checked")).isEqualTo(key(1));
            });
            assertLoaded("a", 1);
        }
        assertThat(loads).isOne();

        member.checkpoint();
        start(tables -> assertThat(tables.recall("checked")).isNull());
        assertLoaded("a", 1);
    }

    @Test
    void compactionKeepsAReusedTable() throws IOException {
        start(tables -> load(tables, "a", 1));
        start(tables -> load(tables, "a", 1));

        member.tables.compactor().compact(() -> {});

        assertLoaded("a", 1);
    }

    @Test
    void loadsOfFailedStartsDoNotPileUp() throws IOException {
        for (int version = 1; version <= 4; version++) {
            int attempt = version;
            assertThatThrownBy(() -> start(tables -> {
                        load(tables, "v" + attempt, attempt);
                        assertThat(tables.table("v" + attempt).get(key(1))).isEqualTo(value(1, attempt));
                        throw new IOException("fails after the load");
                    }))
                    .hasMessage("fails after the load");
        }

        start(tables -> {
            assertThat(tables.reuse("v1")).isFalse();
            assertThat(tables.reuse("v4")).isTrue();
        });
        assertLoaded("v4", 4);
        assertThat(member.tables.storedBytes()).isLessThan(oneCopy * 5 / 2);
    }

    @Test
    void rollbackFindsItsRowsAndDeletesTheLoad() throws IOException {
        start(tables -> {
            load(tables, "a", 1);
            tables.drop("t");
        });

        start(tables -> {});
        member.assertFilled(ROWS, 0);
        TableFixture.until(() -> member.tables.storedBytes() < oneCopy * 11 / 10);

        start(tables -> load(tables, "a", 1));
        assertLoaded("a", 1);
        assertThat(loads).isEqualTo(2);
    }

    @Test
    void filesOfAKilledLoadGoBeforeTheNextAttempt() throws IOException {
        Path run = Files.write(member.directory.resolve("tables/0123456789abcdef.tmp"), key(1));

        start(tables -> assertThat(run).doesNotExist());
    }

    private void start(MemberTables.Restorer restorer) throws IOException {
        member.close();
        member.tables =
                new MemberTables(member.directory.resolve("tables"), true, TableFixture.CHECKPOINT_BYTES, member);
        member.tables.restore(member.state(), restorer);
        member.awaitMerge();
    }

    private void load(StateTables tables, String name, int version) {
        if (!tables.reuse(name)) {
            loads++;
            assertThat(tables.load(
                            name,
                            IntStream.range(0, ROWS)
                                    .mapToObj(row -> Map.entry(key(row), value(row, version)))
                                    .iterator()))
                    .isEqualTo(ROWS);
        }
    }

    private void assertLoaded(String name, int version) {
        assertThat(TableFixture.all(member.table(name), false))
                .hasSize(ROWS)
                .allMatch(row -> Arrays.equals(
                        row.getValue(), value(ByteBuffer.wrap(row.getKey()).getInt(), version)));
    }
}
