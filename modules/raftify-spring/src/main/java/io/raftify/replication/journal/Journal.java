package io.raftify.replication.journal;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.internal.FormatFeature;
import io.raftify.replication.StoredMap;
import io.raftify.replication.apply.AppliedContext;
import io.raftify.replication.stored.BulkStep;
import io.raftify.replication.stored.RangeMap;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A history that commands add to. The leader hands it to one {@link JournalReceiver}: in order, in batches of whole commands, and exactly
 * once. Declare a bean that extends this class, and keep that bean's name.
 *
 * <pre>
 * &#64;Component("postings")
 * class Postings extends Journal&lt;Posting&gt; {}
 * </pre>
 *
 * <p>The protected members are raftify's own, and are no supported API. Neither call nor override them.
 *
 * <p>The effect {@code NAME.send} sends the entries. Its key {@code again} always stays pending, because an idle leader reads the
 * receiver's position every 10 s.
 *
 * <p>A command that can add to an empty journal is rejected until the receiver is known to be at {@code 0:0}. If a command holds its
 * journal as a plain {@code Journal<Posting>}, it waits for every empty journal, so inject your own class.
 *
 * <p>To remove a journal, first deploy a build whose commands no longer add entries. Wait until {@code raftify status} shows that all
 * entries are sent. Then deploy a build without the journal and its receiver, and with the beans
 * {@code new RetiredBean("postings", "postings.")} and {@code new RetiredCommand("postings.send")}. If the application has no timer or
 * effect left, also declare {@code new RetiredBean("raftifyTimers")}.
 *
 * @param <E> a type that a {@link StoredMap} can hold as a value
 * @since 0.1.0
 */
@NullMarked
public abstract class Journal<E> {

    /**
     * The place after an entry. A receiver stores its text, which has at most 40 characters.
     *
     * @param number counts the entries from 1, without gaps
     * @param mark a hash of the commands that added this entry and all earlier ones, which tells two histories apart
     */
    public record Position(long number, long mark) {

        /** The place before the first entry. Its text is {@code 0:0}. */
        public static final Position START = new Position(0, 0);

        private static final long LARGEST_NUMBER = 999_999_999_999_999_999L;

        public Position {
            if (number < 0 || number > LARGEST_NUMBER) {
                throw new IllegalArgumentException("A journal has no position with the number " + number
                        + ". Pass a position that its receiver has stored.");
            }
        }

        /**
         * Reads the result of {@link #toString}.
         *
         * @throws IllegalArgumentException for any other text
         */
        public static Position parse(String text) {
            if (!text.matches("[0-9]{1,18}:[0-9a-f]{1,16}")) {
                throw new IllegalArgumentException("'" + text
                        + "' is no position of a journal. Store the text of batch.to(), and begin with 0:0.");
            }
            int colon = text.indexOf(':');
            return new Position(
                    Long.parseLong(text.substring(0, colon)), Long.parseUnsignedLong(text.substring(colon + 1), 16));
        }

        @Override
        public String toString() {
            return number + ":" + Long.toHexString(mark);
        }
    }

    /**
     * One value of the history.
     *
     * @param time of the command that added it
     * @param endsCommand whether it is the last entry of that command
     */
    public record Entry<E>(Position position, Instant time, E value, boolean endsCommand) {}

    /** The entries of one or more whole commands, which directly follow the position {@code from}. */
    public record Batch<E>(Position from, List<Entry<E>> entries) {

        public Batch {
            entries = List.copyOf(entries);
        }

        /** The position after the last entry. */
        public Position to() {
            return entries.isEmpty() ? from : entries.get(entries.size() - 1).position();
        }
    }

    /** The history of the receiver is unknown or is not that of the journal, or the journal no longer has the entries that it lacks. */
    public static final class MismatchException extends IllegalStateException {

        private static final long serialVersionUID = 1L;

        public MismatchException(String message) {
            super(message);
        }
    }

    /**
     * What a receiver lacks. No supported API.
     *
     * @param steps the number of commands that will be needed to remove the batch
     * @param hasMore whether further entries follow the batch
     * @param wentBack whether the receiver has lost entries that count as sent
     */
    protected record Lack<E>(Batch<E> batch, int steps, boolean hasMore, boolean wentBack) {}

    /**
     * The unsent entries. No supported API.
     *
     * @param oldest the time of the first of them
     */
    protected record Backlog(long entries, @Nullable Instant oldest) {}

    /** The name of the bean. {@link Journals} sets it before any command runs. */
    String name = "journal";

    // The following fields, and what the commands do with them, are part of the stored format. The fields in the heap
    // are immutable, so
    // that a command which exceeds the size limit can be rolled back.

    @ReplicatedState
    private final StoredMap<Stamp, E> entries = StoredMap.create();

    /** See {@link StoringTimes}. */
    @ReplicatedState
    private final StoredMap<Long, Long> storingTimes = StoredMap.create();

    /** The entries up to here are no longer on disk. */
    @ReplicatedState
    private Position removed = Position.START;

    /** The number of the receiver's position, as it was last seen. */
    @ReplicatedState
    private long sent;

    /** Read without a lock, it tells whether the journal has ever had an entry. */
    @ReplicatedState
    Position last = Position.START;

    protected Journal() {}

    /**
     * Adds an entry. Call it from the command that makes the change, and pass on that command's context.
     *
     * @throws IllegalStateException unless the outermost command or timer is {@linkplain ReplicatedCommand#atomic() atomic}
     */
    @ReplicatedCommand(value = "{bean}.add", atomic = true)
    public void add(E value, @Nullable CommandContext context) {
        CommandContext command = requireAtomic(context);
        Objects.requireNonNull(value, "A journal has no null entries.");
        Stamp stamp = Stamp.after(
                last, hashedName(command), command.commandId(), command.time().toEpochMilli(), BulkStep.sizeOf(value));
        new SendTask(name, command).added(stamp.number(), sent == last.number());
        entries.put(stamp, value);
        last = stamp.position();
    }

    /**
     * Continues a history that the receiver has and this journal lacks, such as after a restore of the cluster. Call it first in the atomic
     * command that adopts the receiver's entries, and do not add those entries again. It removes the entries that the journal has kept.
     *
     * @param from the position that the receiver has stored with the entry before the first adopted one, or else {@link Position#START}.
     *     Read it from the receiver. The result of {@link #lastPosition} would hide entries that the receiver lacks, and discard them
     * @param to the position of the last adopted entry. The last adoption must reach the receiver's position
     * @param count the number of adopted entries
     * @return false if the journal is at {@code to} already. The calling command must then change nothing
     * @throws IllegalArgumentException if the count shows a gap in the adopted entries
     * @throws MismatchException if the journal does not end at {@code from}
     */
    @ReplicatedCommand(value = "{bean}.continue-after", atomic = true)
    public boolean continueAfter(Position from, Position to, long count, @Nullable CommandContext context) {
        CommandContext command = requireAtomic(context);
        if (count < 0 || to.number() - from.number() != count || (count == 0 && !from.equals(to))) {
            throw new IllegalArgumentException(
                    "The journal '" + name + "' has adopted nothing: " + count
                            + " entries do not lead from " + from + " to " + to
                            + ". Read all of the receiver's entries in that range, including any that it has set aside as rejected.");
        }
        if (last.equals(to)) {
            return false;
        }
        if (!last.equals(from)) {
            throw new MismatchException("The journal '" + name + "' has adopted nothing: it does not end at " + from
                    + ", but has " + last.number() + " entries. Begin after the receiver's entry with that number."
                    + " If you have done so, a timer or a caller has added entries that the receiver lacks."
                    + " Restore the cluster again and keep both away, or rebuild the receiver from the beans.");
        }
        SendTask task = new SendTask(name, command);
        task.cancelAll(sent, last.number());
        task.runAgainNow();
        entries.clear();
        storingTimes.clear();
        removed = to;
        sent = to.number();
        last = to;
        return true;
    }

    /** Without the name, two journals that get the same entries have the same positions, and could share one receiver's row. */
    private String hashedName(CommandContext command) {
        boolean named = command instanceof AppliedContext applied
                && FormatFeature.NAMED_JOURNAL_POSITIONS.isOn(applied.effects().formatLevel());
        return named ? name : "";
    }

    /** Only the flag of the log entry decides, because a member's own declaration or property could make a replay differ. */
    private CommandContext requireAtomic(@Nullable CommandContext context) {
        Objects.requireNonNull(context, "The journal was called past its proxy. Pass the context of the command.");
        if (context instanceof AppliedContext applied && !applied.effects().isAtomic()) {
            throw new IllegalStateException("The journal '" + name + "' was not changed, because the command '"
                    + applied.effects().command().command()
                    + "' is not atomic. The changes that it has made before this call remain."
                    + " Declare that command with atomic = true.");
        }
        return context;
    }

    /** The position of the last entry; {@link Position#START} before the first. */
    @ReplicatedQuery
    public Position lastPosition() {
        return last;
    }

    /** The number of {@link #lastPosition}; 0 before the first entry. */
    @ReplicatedQuery
    public long lastNumber() {
        return last.number();
    }

    /** The number of entries that the receiver lacked when the leader last saw its position. An idle leader looks every 10 seconds. */
    @ReplicatedQuery
    public long unsent() {
        return last.number() - sent;
    }

    /** The number of entries on disk, whether they are sent or not. */
    @ReplicatedQuery
    public long size() {
        return last.number() - removed.number();
    }

    /** No supported API. */
    @ReplicatedQuery(ReadConsistency.LOCAL)
    protected Backlog backlog() {
        Stamp oldest = entries.ceilingKey(Stamp.lowest(sent + 1));
        return new Backlog(last.number() - sent, oldest == null ? null : Instant.ofEpochMilli(oldest.time()));
    }

    /** No supported API. It is not linearizable, because each batch would otherwise wait for all commands that are under way. */
    @ReplicatedQuery(ReadConsistency.LOCAL)
    protected Lack<E> after(Position receiver) {
        return lackOf(receiver);
    }

    /** No supported API. */
    @ReplicatedQuery
    protected Lack<E> confirmedAfter(Position receiver) {
        return lackOf(receiver);
    }

    private Lack<E> lackOf(Position receiver) {
        if (receiver.number() < removed.number()) {
            throw new MismatchException("The receiver of the journal '" + name + "' is at " + receiver
                    + ", but the entries up to " + removed.number() + " are removed. It was probably restored."
                    + " Restore a newer copy of it, or rebuild it from the beans.");
        }
        if (!contains(receiver) && last.equals(Position.START)) {
            throw new MismatchException(
                    "The receiver of the journal '" + name + "' is at " + receiver
                            + ", but the journal has no entries. If this cluster replaces an earlier one, import the receiver's data"
                            + " and call continueAfter. Otherwise give the receiver a position of its own, which begins with 0:0.");
        }
        if (!contains(receiver)) {
            throw new MismatchException("The receiver of the journal '" + name + "' is at " + receiver
                    + ", which is not in the journal's history. The cluster was probably restored, or another journal uses"
                    + " the same position. Keep callers away. Then adopt the receiver's entries, or rebuild the receiver from"
                    + " the beans.");
        }
        BatchReader<E> reader = new BatchReader<>(name, entries);
        Batch<E> batch = reader.read(receiver);
        return new Lack<>(batch, reader.steps(), !batch.to().equals(last), receiver.number() < sent);
    }

    private boolean contains(Position position) {
        if (position.equals(removed)) {
            return true;
        }
        Stamp stamp = entries.ceilingKey(Stamp.lowest(position.number()));
        return stamp != null && stamp.position().equals(position);
    }

    /**
     * No supported API. Records where the receiver is, even if it has gone back, and removes one step of the entries that are old enough.
     *
     * @param key that of the effect which calls this
     */
    @ReplicatedCommand(value = "{bean}.sent", atomic = false)
    protected CompletableFuture<Void> recordSent(
            Position receiver, long keepMillis, String key, @Nullable CommandContext context) {
        CommandContext command = Objects.requireNonNull(context);
        long now = command.time().toEpochMilli();
        SendTask task = new SendTask(name, command);
        StoringTimes times = new StoringTimes(storingTimes, keepMillis);
        if (contains(receiver)) {
            task.cancelSent(sent, receiver.number());
            times.moved(sent, receiver.number(), now);
            sent = receiver.number();
        }
        task.keepIfUnsent(key, sent, last.number());

        long expired = times.expiredUpTo(removed.number(), now);
        removeStepUpTo(expired);
        if (removed.number() < expired || sent < last.number()) {
            task.runAgainNow();
        } else {
            task.runAgainLater();
        }
        return CompletableFuture.completedFuture(null);
    }

    /** Reads no value, because the constructor of a later build may reject one. */
    private void removeStepUpTo(long number) {
        Step step = new Step();
        for (Stamp stamp : entries.headMap(Stamp.lowest(number + 1), false).keySet()) {
            if (!step.hasRoom()) {
                return;
            }
            ((RangeMap<?, ?>) entries).discard(stamp);
            removed = stamp.position();
            step.count(stamp);
        }
    }
}
