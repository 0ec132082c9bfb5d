package io.raftify.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.StateTable;
import io.raftify.node.StateTablesView;
import io.raftify.storage.table.SnapshotTables;
import io.raftify.testing.TestRounds;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares random operations, views, compactions, crashes and transfers with a model. {@code -Dtables.steps} makes the series longer. */
@NullMarked
class TableModelTests {

    private static final List<String> NAMES = List.of("a", "b", "c", "unscanned");

    /** Only views scan it, so its overlays are mostly hashed. */
    private static final String UNSCANNED = "unscanned";

    /** Enough for the next merge to begin a filter. */
    private static final int ABSENT_LOOKUPS = 1_500;

    private final Random random = TableFixture.seeded();
    private Map<String, NavigableMap<byte[], byte[]>> model = copy(Map.of());
    private Map<String, NavigableMap<byte[], byte[]>> committed = copy(Map.of());
    private @Nullable Transfer transfer;

    private final Map<StateTablesView, Map<String, NavigableMap<byte[], byte[]>>> views = new LinkedHashMap<>();

    private record Transfer(Path state, InputStream rows, Map<String, NavigableMap<byte[], byte[]>> expected) {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void tablesMatchTheModel(boolean onDisk, @TempDir Path root) throws IOException {
        try (TableFixture member = new TableFixture(root.resolve("member"), onDisk);
                TableFixture peer = new TableFixture(root.resolve("peer"), true)) {
            member.durable = false;
            for (int step = 0; step < 10; step++) {
                change(member);
                view(member);
            }
            member.table("used").put(new byte[1], new byte[0]);
            assertThat(member.tables.freeze()).isNull();
            assertThat(member.directory).doesNotExist();
            member.durable = true;
            member.checkpoint();
            committed = copy(model);
            for (int step = Integer.getInteger("tables.steps", TestRounds.of(50, 150)); step > 0; step--) {
                change(member);
                view(member);
                persist(member, peer);
                assertThat(member.failure).isNull();
            }
            endTransfer(peer);
            compare(member, model);
        }
    }

    @Test
    void tableWithoutCheckpointsFreesReplacedAndRemovedRows(@TempDir Path root) {
        try (TableFixture member = new TableFixture(root, true)) {
            member.durable = false;
            member.fill(1_000, 1);
            long filled = member.tables.overlayBytes();
            member.assertFilled(1_000, 1);

            member.fill(1_000, 2);
            assertThat(member.tables.overlayBytes()).isEqualTo(filled);

            IntStream.range(0, 1_000).forEach(row -> member.table("t").remove(TableFixture.key(row)));
            assertThat(member.tables.overlayBytes()).isZero();
        }
    }

    private void change(TableFixture member) {
        String name = NAMES.get(random.nextInt(NAMES.size()));
        NavigableMap<byte[], byte[]> rows = model.get(name);
        boolean scans = !name.equals(UNSCANNED);
        int kind = random.nextInt(20);
        if (kind <= 1) {
            member.tables.current().drop(name);
            rows.clear();
        }
        StateTable table = member.table(name);
        if (scans && (kind == 2 || kind == 3)) {
            boolean descending = random.nextBoolean();
            for (int left = kind == 2 ? rows.size() : rows.size() / 2; left > 0; left--) {
                byte[] key = table.scan(null, true, descending, 1).get(0).getKey();
                assertThat(key).isEqualTo((descending ? rows.pollLastEntry() : rows.pollFirstEntry()).getKey());
                table.remove(key);
            }
        }
        if (scans && kind >= 4 && kind <= 8) {
            drainRange(table, rows);
        }
        if (kind >= 12) {
            lookUpAll(table, rows);
        }
        if (rows.isEmpty() && random.nextBoolean()) {
            List<Map.Entry<byte[], byte[]>> loaded = Stream.generate(() -> Map.entry(key(), value()))
                    .limit(random.nextInt(800))
                    .toList();
            loaded.forEach(row -> rows.put(row.getKey(), row.getValue()));
            assertThat(member.tables.current().load(name, loaded.iterator())).isEqualTo(rows.size());
        }
        for (int left = random.nextInt(120); left > 0; left--) {
            byte[] key = key();
            key = random.nextInt(3) == 0 ? Objects.requireNonNullElse(rows.ceilingKey(key), key) : key;
            assertThat(table.get(key)).isEqualTo(rows.get(key));
            switch (random.nextInt(scans ? 5 : 4)) {
                case 0 -> {
                    table.remove(key);
                    rows.remove(key);
                }
                case 4 -> scan(table, rows, random.nextInt(8) == 0 ? Arrays.copyOf(key, 600 * random.nextInt(2)) : key);
                default -> {
                    rows.put(key, value());
                    table.put(key, rows.get(key));
                }
            }
        }
    }

    private void lookUpAll(StateTable table, NavigableMap<byte[], byte[]> rows) {
        assertThat(rows.entrySet()).allMatch(row -> Arrays.equals(table.get(row.getKey()), row.getValue()));
        assertThat(Stream.generate(this::key).limit(ABSENT_LOOKUPS))
                .allMatch(key -> Arrays.equals(table.get(key), rows.get(key)));
    }

    /** Removes the first row after a key again and again, while other rows are added. */
    private void drainRange(StateTable table, NavigableMap<byte[], byte[]> rows) {
        byte[] from = key();
        boolean descending = random.nextBoolean();
        NavigableMap<byte[], byte[]> range = (descending ? rows.descendingMap() : rows).tailMap(from, true);
        for (int left = random.nextInt(150); left > 0 && !range.isEmpty(); left--) {
            byte[] key = table.scan(from, true, descending, 1).get(0).getKey();
            assertThat(key).isEqualTo(range.pollFirstEntry().getKey());
            table.remove(key);
            if (random.nextInt(4) == 0) {
                byte[] added = random.nextBoolean() ? key : key();
                rows.put(added, value());
                table.put(added, rows.get(added));
                scan(table, rows, key());
            }
        }
    }

    private void view(TableFixture member) {
        if (random.nextInt(3) == 0) {
            views.put(member.tables.current().view(Set.copyOf(NAMES)), copy(model));
        }
        if (views.size() > 3) {
            endView(views.keySet().iterator().next());
        }
    }

    private void endView(StateTablesView view) {
        try (view) {
            views.remove(view).forEach((name, rows) -> {
                StateTable table = view.table(name);
                assertSame(
                        TableFixture.all(table, true),
                        List.copyOf(rows.descendingMap().entrySet()));
                rows.forEach((key, value) -> assertThat(table.get(key)).isEqualTo(value));
                scan(table, rows, key());
            });
        }
    }

    private void scan(StateTable table, NavigableMap<byte[], byte[]> rows, byte[] from) {
        boolean inclusive = random.nextBoolean();
        boolean descending = random.nextBoolean();
        int limit = 1 + random.nextInt(40);
        assertSame(
                table.scan(from, inclusive, descending, limit),
                (descending ? rows.descendingMap() : rows)
                        .tailMap(from, inclusive).entrySet().stream()
                                .limit(limit)
                                .toList());
    }

    private void persist(TableFixture member, TableFixture peer) throws IOException {
        switch (random.nextInt(16)) {
            case 0, 1, 2, 3 -> {
                member.tables.committed(member.writeSnapshot());
                committed = copy(model);
            }
            case 4, 5, 6, 7, 8 -> member.tables.freeze(); // A snapshot that fails.
            case 9 -> {
                member.writeSnapshot(); // One that is in place, although its commit reports a failure.
                committed = copy(model);
            }
            case 10 -> {
                endTransfer(peer);
                List.copyOf(views.keySet()).forEach(this::endView);
                if (random.nextBoolean()) {
                    member.restart();
                } else {
                    member.install(member.state(), member.tables.export(member.state()), restored -> {});
                }
                model = copy(committed);
                compare(member, model);
            }
            case 11 -> {
                endTransfer(peer);
                transfer = new Transfer(member.state(), member.tables.export(member.state()), committed);
            }
            case 12 -> SnapshotTables.verify(member.state());
            case 13 -> {
                member.awaitMerge();
                if (member.tables.isOnDisk()) {
                    member.tables.compactor().compact(() -> {});
                }
            }
            default -> member.awaitMerge();
        }
    }

    private void endTransfer(TableFixture peer) throws IOException {
        if (transfer != null) {
            peer.install(transfer.state(), transfer.rows(), restored -> {});
            peer.restart();
            compare(peer, transfer.expected());
            assertThat(peer.files()).hasSize(1);
            transfer = null;
        }
    }

    private static void compare(TableFixture member, Map<String, NavigableMap<byte[], byte[]>> expected) {
        expected.forEach((name, rows) -> {
            try (StateTablesView view = member.tables.current().view(Set.of(name))) {
                StateTable table = name.equals(UNSCANNED) ? view.table(name) : member.table(name);
                assertSame(TableFixture.all(table, false), List.copyOf(rows.entrySet()));
                assertSame(
                        TableFixture.all(table, true),
                        List.copyOf(rows.descendingMap().entrySet()));
            }
            assertThat(rows.isEmpty() || member.tables.current().names().contains(name))
                    .isTrue();
        });
    }

    private static void assertSame(List<Map.Entry<byte[], byte[]>> actual, List<Map.Entry<byte[], byte[]>> expected) {
        assertThat(actual.size()).isEqualTo(expected.size());
        assertThat(IntStream.range(0, actual.size())
                        .filter(i -> !Arrays.equals(
                                        actual.get(i).getKey(), expected.get(i).getKey())
                                || !Arrays.equals(
                                        actual.get(i).getValue(),
                                        expected.get(i).getValue())))
                .as("rows that differ")
                .isEmpty();
    }

    private byte[] key() {
        byte[] key = new byte[random.nextInt(20) == 0 ? StateTable.MAX_KEY_BYTES : 1 + random.nextInt(7)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (random.nextInt(4) - 2);
        }
        return key;
    }

    private byte[] value() {
        byte[] value = new byte[random.nextInt(random.nextInt(50) == 0 ? 12_000 : 150)];
        random.nextBytes(value);
        return value;
    }

    private static Map<String, NavigableMap<byte[], byte[]>> copy(Map<String, NavigableMap<byte[], byte[]>> tables) {
        Map<String, NavigableMap<byte[], byte[]>> copy = new TreeMap<>();
        NAMES.forEach(name -> copy.put(name, new TreeMap<>(Arrays::compareUnsigned)));
        tables.forEach((name, rows) -> copy.get(name).putAll(rows));
        return copy;
    }
}
