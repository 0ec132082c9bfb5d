package io.raftify.replication;

import io.raftify.internal.DataLayout;
import io.raftify.node.InvalidSettingException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a member protects stored data from changes to the application.
 *
 * @param directory where the member records what its commands produced; null to record nothing
 * @param acceptThrough the last log index at which a replay may differ from the record; 0 for none
 * @param discard the fields whose stored data may be deleted, or changed by an edited constructor: {@code bean.field}, {@code Class.field} for a field of a
 *     value, or {@code bean} for streamed state
 * @param shutdownTimeout how long a graceful shutdown waits for its snapshot; zero to write none
 */
public record HistorySettings(
        @Nullable Path directory, long acceptThrough, Set<String> discard, Duration shutdownTimeout) {

    /** The name of {@link #directory()} within a member's data directory. */
    public static final String DIRECTORY_NAME = DataLayout.REPLAY;

    public HistorySettings {
        if (acceptThrough < 0) {
            throw new InvalidSettingException(
                    "raftify.replay.accept-through",
                    "The log index " + acceptThrough
                            + " is negative. Use the index that the parked member reports, or remove the property.");
        }
        if (shutdownTimeout.isNegative()) {
            throw new InvalidSettingException(
                    "raftify.snapshot.shutdown-timeout",
                    "The timeout is negative. Use a duration such as 20s, or 0 to write no snapshot at shutdown.");
        }
        discard = Set.copyOf(discard);
    }
}
