package io.raftify.member.dedup;

import com.google.protobuf.ByteString;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.dedup.KeyQueue.Row;
import io.raftify.member.wire.Key;
import io.raftify.member.wire.KeyLimits;
import io.raftify.node.KeyPolicy;
import io.raftify.node.StateTable;
import io.raftify.node.StateTables;
import io.raftify.seam.KeyBudget;
import io.raftify.seam.MigratedKeys;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Idempotency keys in {@link StateTables}, from format level 2 on. The constants and rules here are part of the persistent format.
 *
 * <p>Admission and eviction depend only on the number and age of keys. Results can differ in size between members, so they have
 * their own half of the budget, and dropping one leaves its key in place.
 */
@NullMarked
public final class StoredKeys implements KeyStore {

    static final Duration SHORT_RETENTION = Duration.ofMinutes(5);

    /** So many short-lived keys outlast their retention, because cluster time can jump between two attempts of one call. */
    static final int SHORT_LIVED_RESERVE = 100_000;

    /** The most keys that one entry expires, and the most results that it drops. */
    static final int STEPS_PER_ENTRY = 16;

    /** Stands in a snapshot where {@link KeyedOutcomes} has its number of keys. */
    static final int MARKER = -1;

    private static final String INDEX = "raftify.keys";
    private static final String LONG_LIVED = "raftify.keys.long";
    private static final String SHORT_LIVED = "raftify.keys.short";

    /** From a key's id to the number of its row, which is inverted for a short-lived key. */
    private final StateTable index;

    private final KeyQueue longLived;
    private final KeyQueue shortLived;
    private final MessageDigest sha256 = MigratedEntries.sha256();
    private KeyPolicy policy = KeyPolicy.DEFAULT;

    /** The row after the last one with a migrated name. */
    private long migratedEnd;

    private long now;
    private long resultBytesBeforeEntry;
    private long evictedEarly;
    private long rejected;
    private long droppedResults;
    private volatile long nextRemoval = KeyQueue.NEVER;
    private volatile Usage usage = new Usage(0, 0, 0, KeyBudget.NONE);

    private StoredKeys(StateTables tables) {
        this.index = tables.table(INDEX);
        this.longLived = new KeyQueue(tables.table(LONG_LIVED));
        this.shortLived = new KeyQueue(tables.table(SHORT_LIVED));
    }

    /** Moves the keys of format level 1 into empty tables. */
    static StoredKeys takeOver(KeyedOutcomes previous, StateTables tables, KeyPolicy policy) {
        StoredKeys keys = new StoredKeys(tables);
        keys.policy = policy;
        previous.drain(kept -> {
            keys.add(keys.longLived, keys.rowOf(kept.call(), kept.outcome(), kept.since()));
            if (kept.call().getName().size() == MigratedKeys.NAME_BYTES) {
                keys.migratedEnd = keys.longLived.tail();
            }
        });
        keys.publishUsage();
        return keys;
    }

    public static KeyLimits limitsOf(KeyPolicy policy) {
        return KeyLimits.newBuilder()
                .setRetentionMillis(policy.retention().toMillis())
                .setMinimumMillis(policy.minimum().toMillis())
                .setBudgetBytes(policy.budgetBytes())
                .build();
    }

    void limit(KeyLimits limits) {
        policy = new KeyPolicy(
                Duration.ofMillis(limits.getRetentionMillis()),
                Duration.ofMillis(limits.getMinimumMillis()),
                limits.getBudgetBytes());
        publishUsage();
    }

    @Override
    public Usage usage() {
        return usage;
    }

    @Override
    public long nextRemoval() {
        return nextRemoval;
    }

    /** When {@link #expireOne} or, above the capacity, {@link #evictOne} first succeeds. */
    private long findNextRemoval() {
        long shortRetention = dueAt(shortLived, SHORT_RETENTION);
        if (size() > policy.capacity()) {
            return Math.min(
                    shortRetention, Math.min(dueAt(longLived, policy.minimum()), dueAt(shortLived, policy.minimum())));
        }
        return Math.min(
                dueAt(longLived, policy.retention()),
                shortLived.size() > SHORT_LIVED_RESERVE
                        ? shortRetention
                        : Math.max(shortRetention, dueAt(shortLived, policy.retention())));
    }

    private static long dueAt(KeyQueue queue, Duration age) {
        return queue.size() == 0 ? KeyQueue.NEVER : queue.oldestSince() + age.toMillis();
    }

    private void publishUsage() {
        nextRemoval = findNextRemoval();
        usage = new Usage(
                (int) size(),
                longLived.size() == 0 ? 0 : longLived.oldestSince(),
                evictedEarly,
                new KeyBudget(policy, policy.capacity(), resultBytes(), rejected, droppedResults));
    }

    private long size() {
        return longLived.size() + shortLived.size();
    }

    private long resultBytes() {
        return longLived.resultBytes() + shortLived.resultBytes();
    }

    /** At this level every entry carries cluster time, so one proposer's entries are enough to expire keys. */
    @Override
    public void expire(LogTime time, boolean paced) {
        now = time.latest();
        resultBytesBeforeEntry = resultBytes();
        int removed = 0;
        int steps = paced && size() <= policy.capacity() ? 1 : STEPS_PER_ENTRY;
        while (removed < steps && (expireOne() || (size() > policy.capacity() && evictOne()))) {
            removed++;
        }
        // Starts below the limit, to leave room for a result that is larger than what one entry can free.
        long threshold = policy.budgetBytes() / 16 * 7;
        int dropped = 0;
        for (; dropped < STEPS_PER_ENTRY && resultBytes() > threshold; dropped++) {
            dropOldestResult();
        }
        if (removed + dropped > 0) {
            publishUsage();
        }
    }

    private boolean hasReached(long since, Duration age) {
        return since <= now - age.toMillis();
    }

    private boolean expireOne() {
        if (hasReached(longLived.oldestSince(), policy.retention())) {
            removeOldest(longLived);
            return true;
        }
        long since = shortLived.oldestSince();
        if (hasReached(since, SHORT_RETENTION)
                && (shortLived.size() > SHORT_LIVED_RESERVE || hasReached(since, policy.retention()))) {
            removeOldest(shortLived);
            return true;
        }
        return false;
    }

    private boolean evictOne() {
        if (hasReached(shortLived.oldestSince(), SHORT_RETENTION)) {
            removeOldest(shortLived);
            return true;
        }
        KeyQueue oldest = longLived.oldestSince() <= shortLived.oldestSince() ? longLived : shortLived;
        if (!hasReached(oldest.oldestSince(), policy.minimum())) {
            return false;
        }
        removeOldest(oldest);
        evictedEarly++;
        return true;
    }

    private void removeOldest(KeyQueue queue) {
        byte[] pointer = pointer(queue, queue.head());
        byte[] id = queue.removeOldest().id().toByteArray();
        // A key that was used again after it had expired has a newer row.
        if (Arrays.equals(index.get(id), pointer)) {
            index.remove(id);
        }
    }

    private void dropOldestResult() {
        long since = shortLived.oldestResultSince();
        if (hasReached(since, SHORT_RETENTION)) {
            shortLived.dropOldestResult();
            return;
        }
        long longSince = longLived.oldestResultSince();
        // The result of an expired key that awaits its removal is no loss.
        boolean expired = since >= longSince && hasReached(longSince, policy.retention());
        if ((since < longSince ? shortLived : longLived).dropOldestResult() && !expired) {
            droppedResults++;
        }
    }

    @Override
    public @Nullable Outcome find(Key call) {
        byte[] pointer = index.get(idOf(call));
        if (pointer == null) {
            return null;
        }
        long number = ByteBuffer.wrap(pointer).getLong();
        Row row = number < 0 ? shortLived.get(~number) : longLived.get(number);
        if (number >= 0 && hasReached(row.since(), policy.retention())) {
            return null;
        }
        return row.form() != call.getForm() || row.arguments().equals(call.getArguments())
                ? row.outcome()
                : Outcome.of(Outcome.Kind.KEY_REUSED);
    }

    @Override
    public boolean admit() {
        if (size() < policy.capacity() || expireOne() || evictOne()) {
            return true;
        }
        rejected++;
        publishUsage();
        return false;
    }

    @Override
    public void keep(Key call, Outcome outcome, long since) {
        Row row = rowOf(call, outcome, since);
        // While results exceed a budget that was lowered, a new one may take the space that this entry freed.
        if (resultBytes() + outcome.weight() > Math.max(policy.budgetBytes() / 2, resultBytesBeforeEntry)) {
            row = row.withoutResult();
            droppedResults++;
        }
        add(call.getShortLived() ? shortLived : longLived, row);
        publishUsage();
    }

    private void add(KeyQueue queue, Row row) {
        index.put(row.id().toByteArray(), pointer(queue, queue.tail()));
        queue.add(row);
    }

    private byte[] pointer(KeyQueue queue, long number) {
        return KeyQueue.bytesOf(queue.equals(shortLived) ? ~number : number);
    }

    private Row rowOf(Key call, Outcome outcome, long since) {
        return new Row(since, ByteString.copyFrom(idOf(call)), call.getForm(), call.getArguments(), outcome);
    }

    /** Short ids keep the index small, which is the only table with random writes. */
    private byte[] idOf(Key call) {
        return Arrays.copyOf(sha256.digest(call.getName().toByteArray()), KeyQueue.ID_BYTES);
    }

    @Override
    public boolean hasMigratedKeys() {
        return longLived.head() < migratedEnd;
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        out.writeInt(MARKER);
        longLived.writePositions(out);
        shortLived.writePositions(out);
        out.writeLong(migratedEnd);
        byte[] limits = limitsOf(policy).toByteArray();
        out.writeInt(limits.length);
        out.write(limits);
    }

    /** Reads what follows the {@link #MARKER}. The tables are those of the same snapshot. */
    static StoredKeys read(DataInputStream in, StateTables tables) throws IOException {
        StoredKeys keys = new StoredKeys(tables);
        keys.longLived.readPositions(in);
        keys.shortLived.readPositions(in);
        keys.migratedEnd = in.readLong();
        keys.limit(KeyLimits.parseFrom(in.readNBytes(in.readInt())));
        return keys;
    }
}
