package io.raftify.coordination;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.LibraryBean;
import io.raftify.annotation.ReadConsistency;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import io.raftify.coordination.ValueSpace.Row;
import io.raftify.node.ClusterClock;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of the ShedLock, metadata and Bucket4j adapters. It only compares and swaps opaque strings, so no library's
 * version affects how the log is applied.
 */
@LibraryBean
class ValueTable {

    static final long RESERVATION_MILLIS = 250;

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
            long ttlMillis) {}

    /** {@code found} is set only after a conflict or an unconditional removal, which keeps stored outcomes small. */
    record Result(Status status, @Nullable String found) {

        boolean written() {
            return status == Status.WRITTEN;
        }
    }

    @ReplicatedState
    private final Map<Space, ValueSpace> spaces = new TreeMap<>();

    private final ClusterClock clock;

    ValueTable(ClusterClock clock) {
        this.clock = clock;
    }

    @ReplicatedCommand("raftify.values.apply")
    public Result apply(Write write, @Nullable CommandContext context) {
        long now = Objects.requireNonNull(context).time().toEpochMilli();
        String member = context.proposer();
        ValueSpace space = spaces.computeIfAbsent(write.space(), unused -> new ValueSpace());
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

    @ReplicatedQuery
    public @Nullable String get(Space space, String key) {
        ValueSpace values = spaces.get(space);
        Row row = values == null ? null : values.get(key, clock.millis());
        return row == null ? null : row.value();
    }

    @ReplicatedQuery
    public Map<String, Row> rows(Space space) {
        ValueSpace values = spaces.get(space);
        return values == null ? Map.of() : values.live(clock.millis());
    }

    /** Throws inside a command, like every call of a library bean. For callers that hand their work to another thread. */
    @ReplicatedQuery(ReadConsistency.LOCAL)
    public void checkCaller() {}
}
