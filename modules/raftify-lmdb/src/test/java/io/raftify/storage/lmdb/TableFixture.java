package io.raftify.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.node.StateTable;
import io.raftify.storage.DurableFiles;
import io.raftify.storage.table.Checkpoint;
import io.raftify.storage.table.MemberTables;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Drives tables in a data directory as a member does, without an engine. */
@NullMarked
final class TableFixture implements MemberTables.Owner, AutoCloseable {

    static final long CHECKPOINT_BYTES = 32 << 10;

    /** How many more transactions the merge may run before the disk seems full. */
    final AtomicInteger mergeSteps = new AtomicInteger(Integer.MAX_VALUE);

    volatile boolean mayGrow = true;

    final Path directory;
    volatile boolean durable = true;
    volatile @Nullable IOException failure;
    volatile MemberTables tables;

    private final boolean onDisk;
    private int snapshots;

    TableFixture(Path directory, boolean onDisk) {
        this.directory = directory;
        this.onDisk = onDisk;
        this.tables = create();
    }

    static Random seeded() {
        long seed = Long.getLong("raftify.test.seed", 1);
        System.out.println("-Draftify.test.seed=" + seed);
        return new Random(seed);
    }

    private MemberTables create() {
        return new MemberTables(directory.resolve("tables"), onDisk, CHECKPOINT_BYTES, this);
    }

    StateTable table(String name) {
        return tables.current().table(name);
    }

    static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    static byte[] value(int number, int version) {
        return ByteBuffer.allocate(100).putInt(number).putInt(version).array();
    }

    void fill(int rows, int version) {
        for (int row = 0; row < rows; row++) {
            table("t").put(key(row), value(row, version));
        }
    }

    /** Checks what {@link #fill} wrote. */
    void assertFilled(int rows, int version) {
        List<Map.Entry<byte[], byte[]>> found = all(table("t"), false);
        assertThat(found.size()).isEqualTo(rows);
        assertThat(IntStream.range(0, rows)
                        .filter(row -> !Arrays.equals(found.get(row).getValue(), value(row, version)))
                        .limit(5))
                .isEmpty();
    }

    static List<Map.Entry<byte[], byte[]>> all(StateTable table, boolean descending) {
        List<Map.Entry<byte[], byte[]>> rows = new ArrayList<>();
        byte[] from = null;
        while (rows.addAll(table.scan(from, false, descending, 97))) {
            from = rows.get(rows.size() - 1).getKey();
        }
        return rows;
    }

    Path state() {
        return directory.resolve("snapshots/snapshot_" + snapshots + "/state");
    }

    List<Path> files() throws IOException {
        return DurableFiles.list(directory.resolve("tables"));
    }

    private void beginSnapshot(byte[] state) throws IOException {
        snapshots++;
        Files.createDirectories(state().getParent());
        Files.write(state(), state);
    }

    /** Leaves the files as a crash right after the engine's commit would. */
    Checkpoint writeSnapshot() throws IOException {
        beginSnapshot(ByteBuffer.allocate(Long.BYTES).putLong(snapshots).array());
        Checkpoint checkpoint = Objects.requireNonNull(tables.freeze());
        checkpoint.write(state());
        return checkpoint;
    }

    void checkpoint() throws IOException {
        tables.committed(writeSnapshot());
        awaitMerge();
    }

    void awaitMerge() {
        until(() -> !tables.isMerging());
    }

    static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(1)).until(condition);
    }

    void install(Path state, InputStream rows, MemberTables.Restorer restorer) throws IOException {
        beginSnapshot(Files.readAllBytes(state));
        try (rows) {
            Files.copy(rows, state().resolveSibling("tables"));
        }
        tables.restore(state(), restorer);
    }

    void restart() throws IOException {
        restart(restored -> {});
    }

    void restart(MemberTables.Restorer restorer) throws IOException {
        close();
        failure = null;
        tables = create();
        tables.restore(state(), restorer);
    }

    @Override
    public boolean isDurable() {
        return durable;
    }

    @Override
    public void checkGrowth() throws IOException {
        if (!mayGrow) {
            throw new IOException("The rows may not grow");
        }
    }

    @Override
    public void check() throws IOException {
        if (Thread.currentThread().getName().endsWith("merge") && mergeSteps.getAndDecrement() <= 0) {
            throw new IOException("The disk is full");
        }
    }

    @Override
    public void failed(IOException cause) {
        failure = cause;
    }

    @Override
    public void close() {
        tables.close();
    }
}
