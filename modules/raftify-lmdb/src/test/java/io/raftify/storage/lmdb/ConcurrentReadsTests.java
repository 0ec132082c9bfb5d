package io.raftify.storage.lmdb;

import static io.raftify.storage.lmdb.TableFixture.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.node.StateTable;
import io.raftify.node.StateTablesView;
import io.raftify.storage.table.SnapshotTables;
import io.raftify.testing.TestRounds;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Threads compare a table and its views with a model, during merges, compactions and restores. As in a member, only changes of rows
 * exclude the readers of the table, and nothing excludes those of a view.
 */
@NullMarked
class ConcurrentReadsTests {

    /** Enough for several transactions in one merge. */
    private static final int ROWS = 6_000;

    /** Most reads go to these, so that their blocks are cached whenever a transaction replaces them. */
    private static final int HOT_ROWS = 300;

    private static final int READERS = 3;
    private static final int READS_PER_TURN = 100;

    private final Random random = TableFixture.seeded();
    private final ReadWriteLock state = new ReentrantReadWriteLock(true);
    private final ExecutorService threads = Executors.newFixedThreadPool(READERS);
    private final List<Future<?>> readers = new ArrayList<>();
    private final AtomicLong turns = new AtomicLong();

    /** The version of each row. Replaced as a whole under the write lock. */
    private volatile NavigableMap<Integer, Integer> model = new TreeMap<>();

    private final AtomicLong restores = new AtomicLong();
    private volatile boolean ended;

    @AfterEach
    void stopReaders() {
        ended = true;
        threads.shutdown();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void readsNeverSeeAnOutdatedBlock(boolean onDisk, @TempDir Path root) throws Exception {
        try (TableFixture member = new TableFixture(root, onDisk)) {
            change(member, 2 * ROWS);
            member.checkpoint();
            for (int i = 0; i < READERS; i++) {
                Random own = new Random(random.nextLong());
                readers.add(threads.submit(() -> read(member, own)));
            }
            for (int round = 0; round < TestRounds.of(6, 30); round++) {
                changeAndMerge(member);
                if (round % 3 == 1) {
                    member.tables.compactor().compact(() -> changeAndMerge(member));
                    changeAndMerge(member);
                } else if (round % 3 == 2) {
                    restoreLastSnapshot(member);
                }
            }
            ended = true;
            for (Future<?> reader : readers) {
                reader.get(1, TimeUnit.MINUTES);
            }
            assertThat(member.failure).isNull();
            // Its sum of all checksums shows an outdated block that a merge has written back.
            SnapshotTables.verify(member.state());
            assertThat(decode(TableFixture.all(member.table("t"), false))).isEqualTo(List.copyOf(model.entrySet()));
        }
    }

    private void changeAndMerge(TableFixture member) throws IOException {
        change(member, random.nextInt(ROWS / 4));
        member.checkpoint();
        awaitReads();
    }

    private void awaitReads() {
        long wanted = turns.get() + 2 * READERS;
        TableFixture.until(() -> turns.get() >= wanted || readers.stream().anyMatch(Future::isDone));
    }

    private void change(TableFixture member, int changes) {
        state.writeLock().lock();
        try {
            NavigableMap<Integer, Integer> changed = new TreeMap<>(model);
            for (int i = 0; i < changes; i++) {
                int row = random.nextInt(ROWS);
                if (random.nextInt(5) == 0) {
                    member.table("t").remove(key(row));
                    changed.remove(row);
                } else {
                    int version = random.nextInt();
                    member.table("t").put(key(row), value(version));
                    changed.put(row, version);
                }
            }
            model = changed;
        } finally {
            state.writeLock().unlock();
        }
    }

    /** The rows change once more after that snapshot, so the blocks before and after the restore differ. */
    private void restoreLastSnapshot(TableFixture member) throws IOException {
        Path snapshot = member.state();
        NavigableMap<Integer, Integer> restored = model;
        try (InputStream rows = member.tables.export(snapshot)) {
            changeAndMerge(member);
            state.writeLock().lock();
            try {
                restores.incrementAndGet();
                member.install(snapshot, rows, tables -> {});
                model = restored;
            } finally {
                state.writeLock().unlock();
            }
        }
        awaitReads();
    }

    private void read(TableFixture member, Random own) {
        while (!ended) {
            StateTablesView view;
            NavigableMap<Integer, Integer> expected;
            long restoresBefore;
            state.readLock().lock();
            try {
                expected = model;
                restoresBefore = restores.get();
                compare(member.table("t"), expected, own);
                view = member.tables.current().view(Set.of("t"));
            } finally {
                state.readLock().unlock();
            }
            try (view) {
                compare(view.table("t"), expected, own);
            } catch (UncheckedIOException closed) {
                // A restore ends all views.
                if (restores.get() == restoresBefore) {
                    throw closed;
                }
            }
            turns.incrementAndGet();
        }
    }

    private static void compare(StateTable table, NavigableMap<Integer, Integer> expected, Random own) {
        for (int i = 0; i < READS_PER_TURN; i++) {
            int row = own.nextInt(own.nextInt(4) == 0 ? ROWS : HOT_ROWS);
            assertThat(versionOf(table.get(key(row)))).isEqualTo(expected.get(row));
            if (own.nextInt(10) == 0) {
                boolean descending = own.nextBoolean();
                assertThat(decode(table.scan(key(row), true, descending, 40)))
                        .isEqualTo((descending ? expected.descendingMap() : expected)
                                .tailMap(row, true).entrySet().stream()
                                        .limit(40)
                                        .toList());
            }
        }
    }

    /** The sizes differ, so that merges move the bounds of blocks. */
    private static byte[] value(int version) {
        return ByteBuffer.allocate(Integer.BYTES + Math.floorMod(version, 400))
                .putInt(version)
                .array();
    }

    private static @Nullable Integer versionOf(byte @Nullable [] value) {
        return value == null ? null : ByteBuffer.wrap(value).getInt();
    }

    private static List<Map.Entry<Integer, Integer>> decode(List<Map.Entry<byte[], byte[]>> rows) {
        return rows.stream()
                .map(row -> Map.entry(
                        ByteBuffer.wrap(row.getKey()).getInt(),
                        ByteBuffer.wrap(row.getValue()).getInt()))
                .toList();
    }
}
