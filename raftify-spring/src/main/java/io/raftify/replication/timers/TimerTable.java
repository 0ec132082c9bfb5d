package io.raftify.replication.timers;

import io.raftify.node.StateSnapshot;
import io.raftify.replication.state.StreamedPart;
import io.raftify.replication.upgrade.AppliedCommands.Applied;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The pending timers and effects. The rows are replicated state, changed only by the apply thread. Which of them this member is working on,
 * and when it retries them, is local. The digest is maintained incrementally, so pending rows cost other commands nothing.
 */
public final class TimerTable implements StreamedPart {

    /** The bean name in snapshots. */
    static final String BEAN = Applied.TIMER_TABLE;

    static final int CAPACITY = 100_000;

    private static final int FORMAT = 1;
    private static final int BUFFER_BYTES = 64 << 10;

    /** A row and this member's progress with it, which only the holder of the claim changes. */
    public static final class Slot {

        public final TimerRow row;
        public volatile int failures;

        /** Whether the effect has run here, so that only its removal is left. */
        volatile boolean performed;

        private long nextAttempt;

        private Slot(TimerRow row) {
            this.row = row;
            this.nextAttempt = row.due();
        }
    }

    private static final Comparator<Slot> BY_DUE = Comparator.comparing(slot -> slot.row, TimerRow.EARLIEST_FIRST);
    private static final Comparator<Slot> BY_NEXT_ATTEMPT =
            Comparator.<Slot>comparingLong(slot -> slot.nextAttempt).thenComparing(BY_DUE);

    private record Task(NavigableSet<Slot> all, NavigableSet<Slot> unclaimed) {

        long nextAttempt() {
            return unclaimed.isEmpty() ? Long.MAX_VALUE : unclaimed.first().nextAttempt;
        }
    }

    private final Map<TimerRow.Name, Slot> slots = new HashMap<>();
    private final Map<String, Task> tasks = new TreeMap<>();
    private long hashSum;
    private Runnable listener = () -> {};

    /** Sets a listener, which must not block, for rows that become the next of their task. */
    synchronized void onEarlierRow(Runnable listener) {
        this.listener = listener;
    }

    public synchronized int size() {
        return slots.size();
    }

    public synchronized int size(String task) {
        Task rows = tasks.get(task);
        return rows == null ? 0 : rows.all().size();
    }

    synchronized @Nullable TimerRow get(TimerRow.Name name) {
        Slot slot = slots.get(name);
        return slot == null ? null : slot.row;
    }

    synchronized void put(TimerRow row) {
        Task task = tasks.computeIfAbsent(
                row.task(), name -> new Task(new TreeSet<>(BY_DUE), new TreeSet<>(BY_NEXT_ATTEMPT)));
        boolean earlier = row.due() < task.nextAttempt();
        remove(row.name());
        Slot slot = new Slot(row);
        slots.put(row.name(), slot);
        task.all().add(slot);
        task.unclaimed().add(slot);
        hashSum += row.id().getLeastSignificantBits();
        if (earlier) {
            listener.run();
        }
    }

    synchronized void remove(TimerRow.Name name) {
        Slot slot = slots.remove(name);
        if (slot != null) {
            taskOf(slot).all().remove(slot);
            taskOf(slot).unclaimed().remove(slot);
            hashSum -= slot.row.id().getLeastSignificantBits();
        }
    }

    /** The table's one command, called by reflection: removes a row, unless a later entry has replaced it. */
    public synchronized void complete(String task, String key, long index) {
        TimerRow row = get(new TimerRow.Name(task, key));
        if (row != null && row.index() == index) {
            remove(row.name());
        }
    }

    private Task taskOf(Slot slot) {
        return Objects.requireNonNull(tasks.get(slot.row.task()));
    }

    /** The time of the next attempt for an unclaimed row; {@code Long.MAX_VALUE} if there is none. */
    synchronized long nextAttempt() {
        return tasks.values().stream().mapToLong(Task::nextAttempt).min().orElse(Long.MAX_VALUE);
    }

    /** Whether every due row is a failed effect that waits for its retry. */
    public synchronized boolean isIdle(long now) {
        return tasks.values().stream()
                .allMatch(task -> task.all().stream()
                        .takeWhile(slot -> slot.row.due() <= now)
                        .allMatch(slot -> slot.failures > 0 && !slot.performed && slot.nextAttempt > now));
    }

    synchronized List<String> readyTasks(long now) {
        return tasks.entrySet().stream()
                .filter(task -> task.getValue().nextAttempt() <= now)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Takes the oldest ready row of these tasks, which must be {@linkplain #release released} afterwards. */
    synchronized @Nullable Slot claim(List<String> candidates, long now) {
        return candidates.stream()
                .map(tasks::get)
                .filter(task -> task != null && task.nextAttempt() <= now)
                .map(Task::unclaimed)
                .min(Comparator.comparing(NavigableSet::first, BY_NEXT_ATTEMPT))
                .map(NavigableSet::pollFirst)
                .orElse(null);
    }

    /** Offers the row again at the given time, if it is still pending. */
    synchronized void release(Slot slot, long nextAttempt) {
        if (slot.equals(slots.get(slot.row.name()))) {
            slot.nextAttempt = Math.max(nextAttempt, slot.row.due());
            taskOf(slot).unclaimed().add(slot);
        }
    }

    public synchronized List<Slot> earliest(Predicate<String> task, int limit) {
        return tasks.entrySet().stream()
                .filter(each -> task.test(each.getKey()))
                .flatMap(each -> each.getValue().all().stream().limit(limit))
                .sorted(BY_DUE)
                .limit(limit)
                .toList();
    }

    @Override
    public synchronized StateSnapshot snapshot() {
        Map<String, Slot[]> captured = new TreeMap<>();
        tasks.forEach((name, task) -> captured.put(name, task.all().toArray(Slot[]::new)));
        captured.values().removeIf(rows -> rows.length == 0);
        return target -> {
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target, BUFFER_BYTES));
            out.writeByte(FORMAT);
            out.writeInt(captured.size());
            for (Map.Entry<String, Slot[]> task : captured.entrySet()) {
                out.writeUTF(task.getKey());
                out.writeInt(task.getValue().length);
                for (Slot slot : task.getValue()) {
                    out.writeUTF(slot.row.key());
                    out.writeLong(slot.row.due());
                    out.writeLong(slot.row.index());
                }
            }
            out.flush();
        };
    }

    @Override
    public void restore(InputStream source) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(source));
        int format = in.readUnsignedByte();
        if (format != FORMAT) {
            throw new IOException(
                    "The timer table has the unknown format " + format + ". Deploy a newer version of raftify.");
        }
        List<TimerRow> rows = new ArrayList<>();
        for (int tasksLeft = count(in, CAPACITY); tasksLeft > 0; tasksLeft--) {
            String task = in.readUTF();
            for (int left = count(in, CAPACITY - rows.size()); left > 0; left--) {
                rows.add(new TimerRow(task, in.readUTF(), in.readLong(), in.readLong()));
            }
        }
        if (in.read() != -1) {
            throw new IOException("The timer table is malformed: data follows its last row.");
        }
        synchronized (this) {
            slots.clear();
            tasks.clear();
            hashSum = 0;
            rows.forEach(this::put);
        }
    }

    private static int count(DataInputStream in, int limit) throws IOException {
        int count = in.readInt();
        if (count < 0 || count > limit) {
            throw new IOException("The timer table is malformed: it declares " + count + " items.");
        }
        return count;
    }

    @Override
    public synchronized byte[] digest() {
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(hashSum)
                .putInt(slots.size())
                .array();
    }

    @Override
    public boolean isBounded() {
        return true;
    }
}
