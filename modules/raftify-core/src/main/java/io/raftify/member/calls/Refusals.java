package io.raftify.member.calls;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Notices when this member keeps refusing commands because of their number or their work. Thread-safe. */
@NullMarked
public final class Refusals {

    /** Refusals are reported when they have lasted this long, and until there has been none for this long. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(5);

    private long count;
    private long firstAt;
    private long lastAt;

    synchronized void add(long now) {
        if (haveEnded(now)) {
            count = 0;
            firstAt = now;
        }
        count++;
        lastAt = now;
    }

    private boolean haveEnded(long now) {
        return count == 0 || now - lastAt >= LASTING_NANOS;
    }

    /** The notice for the status; null unless refusals last. */
    public synchronized @Nullable String notice(long now) {
        if (haveEnded(now) || lastAt - firstAt < LASTING_NANOS) {
            return null;
        }
        return "This member has refused " + count + " commands in the last "
                + TimeUnit.NANOSECONDS.toSeconds(now - firstAt)
                + " s, because more arrive than the cluster can run. Reduce the load, or make the commands faster"
                + " (docs/production.md#capacity).";
    }
}
