package io.raftify.replication.timers;

import io.raftify.replication.wire.TaskState;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The timer table in a snapshot.
 *
 * <pre>
 * table = 1 count (task count (key due index)*)*    all rows; up to format level 2, and for a table that was never used
 *       | 2 length TaskState                        the rows are in the snapshot's tables
 * </pre>
 */
final class TableFormat {

    private static final int ROWS = 1;
    private static final int TOTALS = 2;
    private static final int BUFFER_BYTES = 64 << 10;

    /** Either the rows, or the state that goes with rows on disk. */
    record Content(List<TimerRow> rows, @Nullable TaskState onDisk) {}

    private TableFormat() {}

    /** @param tasks the rows of each task that has some */
    static void writeRows(List<List<TimerRow>> tasks, OutputStream target) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target, BUFFER_BYTES));
        out.writeByte(ROWS);
        out.writeInt(tasks.size());
        for (List<TimerRow> rows : tasks) {
            out.writeUTF(rows.get(0).task());
            out.writeInt(rows.size());
            for (TimerRow row : rows) {
                out.writeUTF(row.key());
                out.writeLong(row.due());
                out.writeLong(row.index());
            }
        }
        out.flush();
    }

    static void writeTotals(TaskState state, OutputStream out) throws IOException {
        out.write(ByteBuffer.allocate(1 + Integer.BYTES)
                .put((byte) TOTALS)
                .putInt(state.getSerializedSize())
                .array());
        state.writeTo(out);
    }

    static Content read(InputStream source) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(source));
        int format = in.readUnsignedByte();
        Content content = switch (format) {
            case ROWS -> new Content(readRows(in), null);
            case TOTALS -> new Content(List.of(), readTotals(in));
            default ->
                throw new IOException(
                        "The timer table has the unknown format " + format + ". Deploy a newer version of raftify.");
        };
        if (in.read() != -1) {
            throw new IOException("The timer table is malformed: data follows its last row.");
        }
        return content;
    }

    private static TaskState readTotals(DataInputStream in) throws IOException {
        int length = count(in, Integer.MAX_VALUE);
        byte[] state = in.readNBytes(length);
        if (state.length < length) {
            throw new EOFException("The timer table is malformed: its totals are truncated.");
        }
        return TaskState.parseFrom(state);
    }

    private static List<TimerRow> readRows(DataInputStream in) throws IOException {
        List<TimerRow> rows = new ArrayList<>();
        for (int tasksLeft = count(in, TimerTable.HEAP_CAPACITY); tasksLeft > 0; tasksLeft--) {
            String task = in.readUTF();
            for (int left = count(in, TimerTable.HEAP_CAPACITY - rows.size()); left > 0; left--) {
                rows.add(TimerRow.of(task, in.readUTF(), in.readLong(), in.readLong()));
            }
        }
        return rows;
    }

    private static int count(DataInputStream in, int limit) throws IOException {
        int count = in.readInt();
        if (count < 0 || count > limit) {
            throw new IOException("The timer table is malformed: it declares " + count + " items.");
        }
        return count;
    }
}
