package io.raftify.coordination;

import io.raftify.coordination.ValueTable.Operation;
import io.raftify.coordination.ValueTable.Result;
import io.raftify.coordination.ValueTable.Space;
import io.raftify.coordination.ValueTable.Status;
import io.raftify.coordination.ValueTable.Write;
import io.raftify.node.OverloadedException;
import org.jspecify.annotations.Nullable;

/** One adapter's access to the {@link ValueTable}, with argument checks and errors at the limits. */
final class Values {

    static final int MAX_VALUE_LENGTH = 16_384;

    private final ValueTable table;
    private final Space space;
    private final String description;

    Values(ValueTable table, Space space, String description) {
        this.table = table;
        this.space = space;
        this.description = description;
    }

    @Nullable String get(String key) {
        return table.get(space, checkKey(key));
    }

    @Nullable String remove(String key) {
        return write(Operation.SET, key, null, null, 0).found();
    }

    Result write(Operation operation, String key, @Nullable String expected, @Nullable String value, long ttlMillis) {
        Result result = table.apply(new Write(space, operation, checkKey(key), expected, value, ttlMillis), null);
        if (result.status() == Status.FULL) {
            // Only the table of ShedLock is in the heap, and has this limit.
            throw new OverloadedException("The " + description + " key '" + Arguments.printable(key)
                    + "' was not stored: the table is at its limit of " + ValueSpace.MAX_ENTRIES + " entries or "
                    + ValueSpace.MAX_CHARACTERS + " characters. Use fewer lock names or shorter durations.");
        }
        return result;
    }

    String checkKey(String key) {
        return Arguments.name(description + " key", key);
    }

    String checkValue(String value) {
        return Arguments.text(description + " value", value, MAX_VALUE_LENGTH);
    }
}
