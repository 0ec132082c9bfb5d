package io.raftify.coordination;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LibraryBean;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.coordination.ValueSpace.Row;
import io.raftify.internal.FormatFeature;
import io.raftify.node.ClusterClock;
import io.raftify.replication.StoredMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of the ShedLock, metadata and Bucket4j adapters. It only compares and swaps opaque strings, so no library's
 * version affects how the log is applied.
 *
 * <p>From format level 3, metadata and buckets are on disk. Those of an upgraded cluster move there a few per command, and each key
 * is in one place at a time. Old entries below that level use only the heap.
 */
@LibraryBean
class ValueTable {

    static final long RESERVATION_MILLIS = 250;

    /** Changes no value. It is a write, so that the table needs no further command. */
    static final Write SWEEP = new Write(Space.BUCKETS, Operation.SWAP, "", null, null, 0);

    private static final int ROWS_PER_WRITE = 4;
    private static final int ROWS_PER_SWEEP = 256;
    private static final long SWEEP_DELAY_MILLIS = 60_000;
    private static final List<Space> STORED_SPACES = List.of(Space.METADATA, Space.BUCKETS);

    enum Space {
        SHEDLOCK,
        METADATA,
        BUCKETS
    }

    enum Operation {
        SET,
        SWAP,
        /** A swap that, if it fails, reserves the next one for the proposer. Members nearer to the leader would otherwise always win. */
        SWAP_OR_RESERVE,
        /** A swap whose time to live counts from the previous write. */
        SWAP_BACKDATED
    }

    enum Status {
        WRITTEN,
        CONFLICT,
        FULL
    }

    /** A null stands for an absent value. */
    record Write(
            Space space,
            Operation operation,
            String key,
            @Nullable String expected,
            @Nullable String value,
            long ttlMillis) {

        /**
         * Many clients share a proposer, so a client that reserves a bucket puts its id and a space before the expected Base64. In
         * old entries below format level 3, the id has no such meaning.
         */
        @Nullable String client() {
            if (space != Space.BUCKETS || operation != Operation.SWAP_OR_RESERVE || expected == null) {
                return null;
            }
            int end = expected.indexOf(' ');
            return end < 0 ? null : expected.substring(0, end);
        }

        Write withoutClient() {
            String client = client();
            return client == null || expected == null
                    ? this
                    : new Write(space, operation, key, expected.substring(client.length() + 1), value, ttlMillis);
        }
    }

    /** {@code found} is set only after a conflict or an unconditional removal, which keeps stored outcomes small. */
    record Result(Status status, @Nullable String found) {

        boolean written() {
            return status == Status.WRITTEN;
        }
    }

    @ReplicatedState
    private final Map<Space, ValueSpace> spaces = new TreeMap<>();

    @ReplicatedState
    private final StoredMap<String, Row> storedRows = StoredMap.create();

    @ReplicatedState
    private final StoredMap<StoredValues.Expiry, Boolean> storedExpiries = StoredMap.create();

    @ReplicatedState
    private StoredValues.Cursor expiryCursor = new StoredValues.Cursor();

    private final ClusterClock clock;
    private final IntSupplier formatLevel;

    ValueTable(ClusterClock clock, IntSupplier formatLevel) {
        this.clock = clock;
        this.formatLevel = formatLevel;
    }

    @ReplicatedCommand(value = "raftify.values.apply", atomic = false)
    public Result apply(Write write, @Nullable CommandContext context) {
        long now = Objects.requireNonNull(context).time().toEpochMilli();
        String client = write.client();
        return client != null && FormatFeature.VALUES_ON_DISK.isOn(formatLevel.getAsInt())
                ? write(write.withoutClient(), client, now)
                : write(write, context.proposer(), now);
    }

    private Result write(Write write, String member, long now) {
        ValueRows space = prepare(write, now);
        Row old = space.get(write.key(), now);
        String found = old == null ? null : old.value();
        boolean reserved =
                old != null && old.reservedUntil() > now && !old.member().equals(member);
        if (write.operation() != Operation.SET && (reserved || !Objects.equals(found, write.expected()))) {
            if (write.operation() == Operation.SWAP_OR_RESERVE && old != null && !reserved) {
                Row row = new Row(old.value(), member, old.writtenAt(), old.expiresAt(), now + RESERVATION_MILLIS);
                space.put(write.key(), row, now, Long.MIN_VALUE);
            }
            return new Result(Status.CONFLICT, found);
        }
        String value = write.value();
        if (value == null) {
            space.remove(write.key());
            return new Result(Status.WRITTEN, write.operation() == Operation.SET ? found : null);
        }
        long from = write.operation() == Operation.SWAP_BACKDATED && old != null ? old.writtenAt() : now;
        Row row = new Row(value, member, from, from + Math.min(write.ttlMillis(), ValueSpace.NEVER - from), 0);
        // A retention that is configured later must be able to free a metadata store that is already full.
        long evictBefore = write.space() == Space.METADATA ? now - write.ttlMillis() : Long.MIN_VALUE;
        return new Result(space.put(write.key(), row, now, evictBefore) ? Status.WRITTEN : Status.FULL, null);
    }

    /** Returns the rows that the write applies to. */
    private ValueRows prepare(Write write, long now) {
        ValueSpace heap = spaces.computeIfAbsent(write.space(), unused -> new ValueSpace());
        if (!FormatFeature.VALUES_ON_DISK.isOn(formatLevel.getAsInt()) || !STORED_SPACES.contains(write.space())) {
            return heap;
        }
        int limit = write.equals(SWEEP) ? ROWS_PER_SWEEP : ROWS_PER_WRITE;
        moveToDisk(now, limit);
        stored().purge(now, limit);
        ValueRows disk = stored().of(write.space());
        heap.move(write.key(), disk, now);
        return disk;
    }

    private void moveToDisk(long now, int limit) {
        int moved = 0;
        for (Space space : STORED_SPACES) {
            ValueSpace heap = spaces.get(space);
            for (String key; heap != null && moved < limit && (key = heap.firstKey()) != null; moved++) {
                heap.move(key, stored().of(space), now);
            }
        }
    }

    private StoredValues stored() {
        return new StoredValues(storedRows, storedExpiries, expiryCursor);
    }

    /** Whether rows are still in the heap, or writes have not kept up with expiry. */
    @ReplicatedQuery(ReadConsistency.LOCAL)
    public boolean needsSweep() {
        return stored().mayHaveExpired(clock.millis() - SWEEP_DELAY_MILLIS)
                || STORED_SPACES.stream().map(spaces::get).anyMatch(heap -> heap != null && heap.firstKey() != null);
    }

    @ReplicatedQuery
    public @Nullable String get(Space space, String key) {
        ValueSpace values = spaces.get(space);
        long now = clock.millis();
        Row row = values == null ? null : values.get(key, now);
        if (row == null) {
            row = stored().of(space).get(key, now);
        }
        return row == null ? null : row.value();
    }

    /** The rows in the heap, which for ShedLock are all. */
    @ReplicatedQuery
    public Map<String, Row> rows(Space space) {
        ValueSpace values = spaces.get(space);
        return values == null ? Map.of() : values.live(clock.millis());
    }

    /** Throws inside a command, like every call of a library bean. For callers that hand their work to another thread. */
    @ReplicatedQuery(ReadConsistency.LOCAL)
    public void checkCaller() {}
}
