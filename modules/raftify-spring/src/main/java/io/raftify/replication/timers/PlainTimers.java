package io.raftify.replication.timers;

import com.google.protobuf.MessageLite;
import io.raftify.replication.hash.Sha256;
import io.raftify.replication.wire.Series;
import io.raftify.replication.wire.TaskRow;
import io.raftify.replication.wire.TaskState;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The timers and effects of a snapshot, for a reader that lacks the application's classes. Not thread-safe. */
public final class PlainTimers {

    /** The bean whose streamed state this is. */
    public static final String BEAN = TimerTable.BEAN;

    private static final String ROWS_PREFIX = TaskQueue.TABLE_PREFIX + "rows.";

    private final List<TimerRow> inImage;
    private final TaskState onDisk;
    private final MessageDigest sha256 = Sha256.begin();
    private long hashSum;

    public PlainTimers(InputStream content) throws IOException {
        TableFormat.Content read = TableFormat.read(content);
        TaskState state = read.onDisk();
        inImage = read.rows();
        onDisk = state == null ? TaskState.getDefaultInstance() : state;
        onDisk.getSeriesMap().forEach((task, series) -> add(task, "", series));
    }

    /** The task whose rows a table holds; null for any other table. */
    public static @Nullable String taskOf(String table) {
        return table.startsWith(ROWS_PREFIX) ? table.substring(ROWS_PREFIX.length()) : null;
    }

    public static String tableOf(String task) {
        return ROWS_PREFIX + task;
    }

    public static TimerRow decode(String task, byte[] key, byte[] value) throws IOException {
        TaskRow state = TaskRow.parseFrom(value);
        return new TimerRow(task, RowKeys.fromTable(key, state), state);
    }

    /** The key of a row whose value is lost; null if the table has only its hash. */
    public static @Nullable String keyOf(byte[] key) {
        String text = RowKeys.fromTable(key, TaskRow.getDefaultInstance());
        return text.isEmpty() && key.length > 1 ? null : text;
    }

    /** The rows that are not in tables. */
    public List<TimerRow> rows() {
        return inImage;
    }

    /** The recurring tasks by name. */
    public Map<String, Series> series() {
        return new TreeMap<>(onDisk.getSeriesMap());
    }

    /** The number of rows in the table of each task. */
    public Map<String, Long> sizes() {
        Map<String, Long> sizes = new TreeMap<>();
        onDisk.getQueuesList().forEach(queue -> sizes.put(queue.getTask(), queue.getPending() + queue.getDead()));
        return sizes;
    }

    /** Adds a row of a table to those that {@link #isComplete} checks. */
    public void count(String task, byte[] key, byte[] value) {
        try {
            TimerRow row = decode(task, key, value);
            add(task, row.key(), row.state());
        } catch (IOException malformed) {
            // The sum lacks the row, so it will not match.
        }
    }

    private void add(String task, String key, MessageLite state) {
        hashSum += TimerTable.hash(sha256, task, key, state);
    }

    /** Whether the counted rows are exactly those of all tasks at the snapshot. */
    public boolean isComplete() {
        return hashSum == onDisk.getHashSum();
    }
}
