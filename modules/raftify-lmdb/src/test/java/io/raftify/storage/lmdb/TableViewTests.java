package io.raftify.storage.lmdb;

import static io.raftify.storage.lmdb.TableFixture.key;
import static io.raftify.storage.lmdb.TableFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftify.node.StateTable;
import io.raftify.node.StateTablesView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class TableViewTests {

    private static final int ROWS = 2_000;

    @TempDir
    Path directory;

    private static StateTablesView viewOfStoredRows(TableFixture member) throws IOException {
        member.fill(ROWS, 1);
        member.checkpoint();
        return member.tables.current().view(Set.of("t"));
    }

    @Test
    void keepsItsRowsThroughMergesAndGivesItsSpaceBack() throws IOException {
        try (TableFixture member = new TableFixture(directory, true)) {
            try (StateTablesView view = viewOfStoredRows(member)) {
                member.fill(ROWS, 2);
                member.checkpoint();
                member.tables.current().drop("t");
                member.checkpoint();

                assertThat(TableFixture.all(view.table("t"), true)).hasSize(ROWS);
                assertThat(view.table("t").get(key(7))).isEqualTo(value(7, 1));
                assertThat(member.files()).hasSize(2);
            }
            assertThat(member.files()).hasSize(1);
        }
    }

    @Test
    void changesOfOtherTablesCostItNoSpace() throws IOException {
        try (TableFixture member = new TableFixture(directory, true)) {
            member.fill(ROWS, 1);
            IntStream.range(0, ROWS).forEach(row -> member.table("other").put(key(row), value(row, 1)));
            member.checkpoint();
            try (StateTablesView view = member.tables.current().view(Set.of("t"))) {
                member.table("other").remove(key(ROWS / 2));
                member.checkpoint();

                assertThat(member.files()).hasSize(1);
                assertThat(TableFixture.all(view.table("t"), false)).hasSize(ROWS);
            }
        }
    }

    @Test
    void endsWithoutStoppingTheMemberWhenASnapshotIsInstalled() throws IOException {
        try (TableFixture member = new TableFixture(directory, true);
                StateTablesView view = viewOfStoredRows(member)) {
            member.install(member.state(), member.tables.export(member.state()), restored -> {});

            assertThatExceptionOfType(UncheckedIOException.class)
                    .isThrownBy(() -> view.table("t").get(key(1)))
                    .withMessageContaining("installed a snapshot");
            assertThat(member.failure).isNull();
            member.assertFilled(ROWS, 1);
        }
    }

    /** Verifying the large row for each lookup would read 800 GB. */
    @Test
    void absentKeysBesideALargeRowDoNotReadItAgain() throws IOException {
        try (TableFixture member = new TableFixture(directory, true)) {
            StateTable table = member.table("t");
            table.put(key(Integer.MAX_VALUE), new byte[8 << 20]);
            member.checkpoint();

            assertThat(IntStream.range(0, 100_000).mapToObj(row -> table.get(key(row))))
                    .containsOnlyNulls();

            table.put(key(Integer.MAX_VALUE), value(0, 2));
            member.checkpoint();
            assertThat(table.get(key(Integer.MAX_VALUE))).isEqualTo(value(0, 2));
        }
    }

    /** Passing every earlier deletion in each scan would take 5 billion steps. */
    @Tag("extended")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void innerRangeIsDrainedWithoutPassingItsDeletionsAgain(boolean descending) throws IOException {
        int rows = 100_000;
        try (TableFixture member = new TableFixture(directory, true)) {
            StateTable table = member.table("t");
            IntStream.rangeClosed(0, rows + 1).forEach(row -> table.put(key(row), new byte[1]));
            member.checkpoint();

            byte[] start = key(descending ? rows + 1 : 0);
            for (int taken = 0; taken < rows; taken++) {
                byte[] first = table.scan(start, false, descending, 1).get(0).getKey();
                assertThat(ByteBuffer.wrap(first).getInt()).isEqualTo(descending ? rows - taken : 1 + taken);
                table.remove(first);
            }

            assertThat(TableFixture.all(table, descending)).hasSize(2);
        }
    }
}
