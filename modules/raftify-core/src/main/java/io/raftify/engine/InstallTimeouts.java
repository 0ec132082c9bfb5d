package io.raftify.engine;

import io.raftify.transport.CallFailure;
import io.raftify.transport.MemberTransport;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How long a peer may take to download and load a snapshot. After a timeout the engine starts again from the first byte, so a fixed
 * limit would keep a peer on a slow link from ever finishing. Thread-safe.
 *
 * <p>The first limit is 5 minutes, plus 1 s per 2 MB of tables. It doubles after each timeout, at most six times.
 */
@NullMarked
final class InstallTimeouts {

    private static final Logger log = LoggerFactory.getLogger(InstallTimeouts.class);

    private static final long MIN_TABLE_BYTES_PER_MS = 2_000;
    private static final int MAX_DOUBLINGS = 6;

    private final Map<String, Integer> doublings = new ConcurrentHashMap<>();

    Duration next(String peer, Duration base, long tableBytes) {
        return base.plusMillis(tableBytes / MIN_TABLE_BYTES_PER_MS).multipliedBy(1L << doublings.getOrDefault(peer, 0));
    }

    /** Doubles the peer's limit if this attempt times out. */
    MemberTransport.Callback watching(String peer, Duration timeout, MemberTransport.Callback callback) {
        return (answer, failure) -> {
            if (failure != null && failure.kind() == CallFailure.Kind.TIMED_OUT) {
                doublings.merge(peer, 1, (before, one) -> Math.min(before + one, MAX_DOUBLINGS));
                log.warn(
                        "Member {} did not install a snapshot within {} s. It is sent again with a longer limit. Check that member's network and disk",
                        peer,
                        timeout.toSeconds());
            }
            callback.complete(answer, failure);
        };
    }
}
