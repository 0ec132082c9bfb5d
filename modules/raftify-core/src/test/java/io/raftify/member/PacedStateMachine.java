package io.raftify.member;

import io.raftify.node.CommittedCommand;
import io.raftify.node.Referee;
import io.raftify.node.Standby;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/** Counts its commands. A test chooses how long each of them takes, and which rows it writes. */
@NullMarked
public final class PacedStateMachine implements StateMachine {

    private final AtomicLong commands = new AtomicLong();
    private volatile StateTables tables = StateTables.inMemory();
    private volatile Duration work = Duration.ZERO;
    private volatile int rowsPerCommand;
    private volatile int rowBytes;
    private volatile boolean snapshotsFail;
    private volatile boolean mayTakeOver = true;

    /** A shorter time also ends the command in progress. */
    public PacedStateMachine takes(Duration perCommand) {
        work = perCommand;
        return this;
    }

    /** Each command adds that many rows to a table. */
    public PacedStateMachine writes(int rows, int bytesEach) {
        rowsPerCommand = rows;
        rowBytes = bytesEach;
        return this;
    }

    public PacedStateMachine failsSnapshots(boolean fails) {
        snapshotsFail = fails;
        return this;
    }

    public void mayTakeOver(boolean may) {
        mayTakeOver = may;
    }

    public long commands() {
        return commands.get();
    }

    public long rows() {
        long count = 0;
        byte[] from = null;
        while (true) {
            List<Map.Entry<byte[], byte[]>> page = tables.table("rows").scan(from, false, false, 1_000);
            if (page.isEmpty()) {
                return count;
            }
            count += page.size();
            from = page.get(page.size() - 1).getKey();
        }
    }

    @Override
    public void attach(StateTables empty) {
        tables = empty;
    }

    @Override
    public byte[] apply(CommittedCommand command) {
        long start = System.nanoTime();
        while (System.nanoTime() - start < work.toNanos()) {
            LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        }
        for (int row = 0; row < rowsPerCommand; row++) {
            byte[] key = ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                    .putLong(command.index())
                    .putInt(row)
                    .array();
            tables.table("rows").put(key, new byte[rowBytes]);
        }
        commands.incrementAndGet();
        return new byte[0];
    }

    @Override
    public StateSnapshot snapshot() {
        if (snapshotsFail) {
            throw new IllegalStateException("the test lets snapshots fail");
        }
        long fixed = commands.get();
        return out -> new DataOutputStream(out).writeLong(fixed);
    }

    @Override
    public void restore(StoredSnapshot snapshot) throws IOException {
        try (DataInputStream in = new DataInputStream(snapshot.open())) {
            commands.set(in.readLong());
        }
        tables = Objects.requireNonNull(snapshot.tables());
    }

    @Override
    public Standby standby() {
        return new Referee() {
            @Override
            public boolean mayTakeOver() {
                return mayTakeOver;
            }
        };
    }
}
