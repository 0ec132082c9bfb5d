package io.raftify.replication.upgrade;

import io.raftify.node.UnsupportedEntryException;
import io.raftify.replication.state.BeanNames;
import io.raftify.replication.state.LibraryState;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Which commands were applied at least once, as the log says; the same on every member at the same index.
 *
 * <p>A member that lacks one of them is parked already or will be, so holding the command back would spare nobody. And a
 * build that lacks one cannot take over a state that holds what the command did. The set grows by one entry for each
 * command, version, codec and bean that the application ever had.
 *
 * <p>Changed by the thread that applies; any thread may ask.
 */
public final class AppliedCommands implements LibraryState {

    /** The index of the first entry that applied it. */
    private volatile Map<Applied, Long> first = new ConcurrentHashMap<>();

    private Set<String> beansInSnapshot = Set.of();

    private final Predicate<Applied> known;
    private final Predicate<String> skipped;
    private @Nullable Supplier<Set<String>> tasksInUse;

    /**
     * A command as entries hold it, and the bean whose state it changed.
     *
     * @param version 0 for a command that was called within another one: which version that was, or whether the command was
     *     called at all, is decided by the build that applied the outer one
     * @param codec the id of the one that wrote the arguments; empty for a command within another one
     */
    public record Applied(String command, int version, String codec, String bean) {

        /** The name of the bean that holds timers and effects. */
        public static final String TIMER_TABLE = "raftifyTimers";

        /** The prefix of that bean's commands. */
        public static final String TIMER_COMMANDS = "raftify.timers.";

        private static final Comparator<Applied> ORDER = Comparator.comparing(Applied::command)
                .thenComparing(Applied::version)
                .thenComparing(Applied::codec)
                .thenComparing(Applied::bean);

        /** Lets no version of the command into the log, but its bean must be there wherever the state is restored. */
        public static Applied within(String command, String bean) {
            return new Applied(command, 0, "", bean);
        }

        /** A timer or effect of this task was scheduled. */
        public static Applied task(String task) {
            return within(task, TIMER_TABLE);
        }

        private Applied withBean(String name) {
            return new Applied(command, version, codec, name);
        }

        public boolean isTask() {
            return isWithin() && bean.equals(TIMER_TABLE);
        }

        public boolean isWithin() {
            return version == 0;
        }
    }

    /** @param known whether this build of the application can hold a state in which that was applied */
    public AppliedCommands(Predicate<Applied> known) {
        this(known, command -> false);
    }

    /** @param skipped whether this build skips the entries of a command, because its library bean is retired */
    public AppliedCommands(Predicate<Applied> known, Predicate<String> skipped) {
        this.known = known;
        this.skipped = skipped;
    }

    /** Lets a build read a snapshot without the beans and tasks that hold no data there, as a rollback needs. */
    public void forgetUnused(Supplier<Set<String>> tasksInUse) {
        this.tasksInUse = tasksInUse;
    }

    public void add(Applied applied, long index) {
        first.putIfAbsent(applied, index);
    }

    /** Whether a command was applied to the bean, according to the snapshot that was read last. */
    public boolean snapshotUses(String bean) {
        return beansInSnapshot.contains(bean);
    }

    /** Whether the command of any entry was applied to the bean. */
    public boolean uses(String bean) {
        return first.keySet().stream()
                .anyMatch(applied -> !applied.isWithin() && applied.bean().equals(bean));
    }

    public boolean isEmpty() {
        return first.isEmpty();
    }

    public boolean contains(Applied applied) {
        return first.containsKey(applied);
    }

    @Override
    public String name() {
        return "applied-commands";
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        write(out, BeanNames.UNCHANGED);
    }

    @Override
    public void write(DataOutputStream out, BeanNames names) throws IOException {
        SortedMap<Applied, Long> inOrder = new TreeMap<>(Applied.ORDER);
        first.forEach(
                (applied, index) -> inOrder.merge(applied.withBean(names.stored(applied.bean())), index, Math::min));
        out.writeInt(inOrder.size());
        for (Map.Entry<Applied, Long> each : inOrder.entrySet()) {
            out.writeUTF(each.getKey().command());
            out.writeInt(each.getKey().version());
            out.writeUTF(each.getKey().codec());
            out.writeUTF(each.getKey().bean());
            out.writeLong(each.getValue());
        }
        // Earlier releases ignore what follows.
        if (tasksInUse != null
                && inOrder.keySet().stream().anyMatch(applied -> applied.bean().equals(Applied.TIMER_TABLE))) {
            Set<String> tasks = tasksInUse.get();
            out.writeBoolean(true);
            out.writeInt(tasks.size());
            for (String task : tasks) {
                out.writeUTF(task);
            }
        }
    }

    /**
     * Reads what {@link #write} wrote.
     *
     * @throws UnsupportedEntryException if a command was applied that this build does not know, or to a bean that it does not
     *     have: it would lose what the command did, without a word, and hand the rest on to others
     */
    @Override
    public Runnable read(DataInputStream in) throws IOException {
        return read(in, BeanNames.UNCHANGED);
    }

    @Override
    public Runnable read(DataInputStream in, BeanNames names) throws IOException {
        Set<String> beans = new HashSet<>();
        Map<Applied, Long> read = new ConcurrentHashMap<>();
        Map<Applied, Long> stored = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            stored.put(new Applied(in.readUTF(), in.readInt(), in.readUTF(), in.readUTF()), in.readLong());
        }
        Set<String> tasks = readTasksInUse(in);
        for (Map.Entry<Applied, Long> each : stored.entrySet()) {
            Applied written = each.getKey();
            long index = each.getValue();
            Applied applied = written.withBean(names.current(written.bean()));
            if (!known.test(applied)) {
                applied = written.withBean(names.successor(written.bean()));
            }
            if (!known.test(applied)) {
                if (tasksInUse != null && leftNoData(written, names, tasks)) {
                    continue;
                }
                throw unknown(written, index);
            }
            beans.add(written.bean());
            // A member that skips a command does not park at it, so it must be held back again if the bean returns.
            read.merge(
                    skipped.test(applied.command()) ? Applied.within(applied.command(), applied.bean()) : applied,
                    index,
                    Math::min);
        }
        beansInSnapshot = beans;
        return () -> first = read;
    }

    /** Null if the snapshot does not say. */
    private static @Nullable Set<String> readTasksInUse(DataInputStream in) throws IOException {
        if (in.read() <= 0) {
            return null;
        }
        Set<String> tasks = new HashSet<>();
        for (int left = in.readInt(); left > 0; left--) {
            tasks.add(in.readUTF());
        }
        return tasks;
    }

    private static boolean leftNoData(Applied applied, BeanNames names, @Nullable Set<String> tasks) {
        if (!applied.bean().equals(Applied.TIMER_TABLE)) {
            return !names.hasUnclaimedData(applied.bean());
        }
        return tasks != null && (applied.isTask() ? !tasks.contains(applied.command()) : tasks.isEmpty());
    }

    private static UnsupportedEntryException unknown(Applied applied, long index) {
        if (applied.isTask()) {
            return new UnsupportedEntryException("The snapshot may hold timers or effects of the task '"
                    + applied.command() + "', first scheduled at entry " + index
                    + ", and this application has no handler for it. Deploy a version that has one. To delete them, declare the bean new RetiredCommand(\""
                    + applied.command() + "\"), or new RetiredBean(\"" + applied.bean() + "\") if no handler is left.");
        }
        return new UnsupportedEntryException("The snapshot holds what the command '" + applied.command() + "'"
                + (applied.isWithin() ? ", as part of another one," : " version " + applied.version())
                + " did to the bean '" + applied.bean() + "', first at entry " + index
                + ", and this application does not have " + (applied.isWithin() ? "the bean" : "both")
                + ": deploy here a version that does. If the bean was renamed, keep its name, as in @Component(\""
                + applied.bean() + "\"), or mark its class @Formerly(\""
                + applied.bean() + "\"); if its fields moved to another bean, declare @ReplicatedState(formerly = \""
                + applied.bean()
                + ".field\") on each; if the command was removed on purpose, say so by a bean: new RetiredCommand(\""
                + applied.command() + "\"). If the whole bean was removed, new RetiredBean(\"" + applied.bean()
                + "\") deletes its state.");
    }
}
