package io.raftify.storage.lmdb;

import io.raftify.node.CommittedCommand;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Counters in a table, with their total in the heap. A command increments a number of counters that its index selects. */
@NullMarked
final class Counters implements StateMachine {

    private final int counters;
    private StateTables tables = StateTables.inMemory();
    private long total;
    private long totalAtSnapshot;
    private long longestInterval;
    private int restores;
    private volatile boolean snapshotsFail;
    private volatile CompletableFuture<@Nullable Void> released = CompletableFuture.completedFuture(null);

    Counters(int counters) {
        this.counters = counters;
    }

    @Override
    public synchronized void attach(StateTables empty) {
        tables = empty;
    }

    /** Blocks the next command until {@link #release}. */
    void hold() {
        released = new CompletableFuture<>();
    }

    void release() {
        released.complete(null);
    }

    void failSnapshots() {
        snapshotsFail = true;
    }

    @Override
    public byte[] apply(CommittedCommand command) {
        released.join();
        return increment(command);
    }

    private synchronized byte[] increment(CommittedCommand command) {
        SplittableRandom random = new SplittableRandom(command.index());
        StateTable table = tables.table("counters");
        try {
            for (int left = ByteBuffer.wrap(command.bytes()).getInt(); left > 0; left--) {
                byte[] key = TableFixture.key(random.nextInt(counters));
                byte[] before = table.get(key);
                table.put(
                        key,
                        TableFixture.value(
                                before == null ? 1 : ByteBuffer.wrap(before).getInt() + 1, 0));
                total++;
            }
        } catch (UncheckedIOException swallowed) {
            // As an application might. The member must stop all the same.
        }
        longestInterval = Math.max(longestInterval, total - totalAtSnapshot);
        return new byte[0];
    }

    @Override
    public synchronized StateSnapshot snapshot() {
        if (snapshotsFail) {
            throw new IllegalStateException("no snapshot");
        }
        long fixed = total;
        totalAtSnapshot = total;
        return out -> new DataOutputStream(out).writeLong(fixed);
    }

    @Override
    public synchronized void restore(StoredSnapshot snapshot) throws IOException {
        try (DataInputStream in = new DataInputStream(snapshot.open())) {
            total = in.readLong();
        }
        totalAtSnapshot = total;
        tables = Objects.requireNonNull(snapshot.tables());
        restores++;
    }

    synchronized long total() {
        return total;
    }

    synchronized long sumOfRows() {
        return TableFixture.all(tables.table("counters"), false).stream()
                .mapToLong(row -> ByteBuffer.wrap(row.getValue()).getInt())
                .sum();
    }

    /** The most increments between two snapshots. */
    synchronized long longestInterval() {
        return longestInterval;
    }

    synchronized int restores() {
        return restores;
    }
}
