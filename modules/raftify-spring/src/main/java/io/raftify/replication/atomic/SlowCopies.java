package io.raftify.replication.atomic;

import io.raftify.replication.state.CopiedPart;
import io.raftify.replication.state.StateImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs once for each command whose copies for a rollback are always slow. The times differ between members, so nothing else depends on
 * them. Used by the apply thread.
 */
final class SlowCopies {

    private static final Logger log = LoggerFactory.getLogger(SlowCopies.class);

    private static final long SLOW_MILLIS = 1;

    /** A pause of the collector, or code that is not compiled yet, delays fewer. */
    private static final int IN_A_ROW = 100;

    private final LongSupplier nanoTime;
    private final Map<String, Integer> slowInARow = new HashMap<>();
    private final Set<String> reported = new HashSet<>();

    SlowCopies(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Takes a copy.
     *
     * @param largestPart describes that copy afterwards
     */
    StateImage.Replacement measure(
            String command, Supplier<StateImage.Replacement> copy, Supplier<Optional<CopiedPart>> largestPart) {
        long start = nanoTime.getAsLong();
        StateImage.Replacement taken = copy.get();
        long nanos = nanoTime.getAsLong() - start;
        if (nanos <= TimeUnit.MILLISECONDS.toNanos(SLOW_MILLIS)) {
            slowInARow.remove(command);
        } else if (!reported.contains(command) && slowInARow.merge(command, 1, Integer::sum) == IN_A_ROW) {
            reported.add(command);
            largestPart.get().ifPresent(part -> report(command, part, nanos));
        }
        return taken;
    }

    private static void report(String command, CopiedPart largest, long nanos) {
        log.warn(
                "The atomic command '{}' is slow, because it first copies the heap state for a rollback. {} copies in a row took over"
                        + " {} ms each, the last one {} ms, and all other commands wait meanwhile. The largest part is {}. Keep its entries in a"
                        + " StoredMap, which needs no copy: declare a final field of type StoredMap<K, V> with StoredMap.create(), and"
                        + " put each value back after you change it. If a Map keeps its field's name, the next start moves its entries.",
                command,
                IN_A_ROW,
                SLOW_MILLIS,
                TimeUnit.NANOSECONDS.toMillis(nanos),
                largest.description());
    }
}
