package io.raftify.member;

import io.raftify.node.CommittedCommand;
import io.raftify.node.Standby;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StateTables;
import io.raftify.node.StoredSnapshot;
import io.raftify.seam.Referee;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Counts its commands. A test chooses how long each of them takes, which rows it writes, and how large a snapshot is. */
@NullMarked
public final class PacedStateMachine implements StateMachine {

    private final AtomicLong commands = new AtomicLong();
    private volatile StateTables tables = StateTables.inMemory();
    private volatile Duration work = Duration.ZERO;
    private volatile long lastCommand = Long.MAX_VALUE;
    private volatile long heapBytes;
    private volatile long heapBytesPerCommand;
    private volatile Referee.Next next = Referee.Next.APPLY;
    private volatile Referee.@Nullable Member member;
    private volatile int rowsPerCommand;
    private volatile int rowBytes;
    private volatile boolean snapshotsFail;
    private volatile boolean mayTakeOver = true;

    /** A shorter time also ends the command in progress. */
    public PacedStateMachine takes(Duration perCommand) {
        work = perCommand;
        return this;
    }

    /** The command after that many does not end, as behind a long query. */
    public PacedStateMachine stopsAfter(long count) {
        lastCommand = count;
        return this;
    }

    /** Ends the command in progress, and every delay. */
    public void runsAtFullSpeed() {
        takes(Duration.ZERO).stopsAfter(Long.MAX_VALUE);
    }

    /** Snapshots have that size, and grow with each command. The state takes no heap. */
    public PacedStateMachine holds(long bytes, long bytesPerCommand) {
        heapBytes = bytes;
        heapBytesPerCommand = bytesPerCommand;
        return this;
    }

    /** What the member does with its entries from now on. With {@code APPLY}, it returns to those that it has passed over. */
    public void treatsEntries(Referee.Next treatment) {
        next = treatment;
        if (treatment == Referee.Next.APPLY) {
            Referee.Member running = Objects.requireNonNull(member);
            running.betweenEntries(running::applyPassedEntries);
        }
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
        while (System.nanoTime() - start < work.toNanos() || commands.get() >= lastCommand) {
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
        long padding = heapBytes + fixed * heapBytesPerCommand;
        return out -> {
            new DataOutputStream(out).writeLong(fixed);
            byte[] block = new byte[64 << 10];
            for (long left = padding; left > 0; left -= block.length) {
                out.write(block, 0, (int) Math.min(left, block.length));
            }
        };
    }

    @Override
    public void restore(StoredSnapshot snapshot) throws IOException {
        try (DataInputStream in = new DataInputStream(snapshot.open())) {
            commands.set(in.readLong());
            in.transferTo(OutputStream.nullOutputStream());
        }
        tables = Objects.requireNonNull(snapshot.tables());
    }

    @Override
    public Standby standby() {
        return new Referee() {
            @Override
            public void start(Referee.Member started) {
                member = started;
            }

            @Override
            public Next next() {
                return next;
            }

            @Override
            public boolean mayTakeOver() {
                return mayTakeOver;
            }
        };
    }
}
