package io.raftify.storage;

import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store's failed state: goes up once, stays up. For stores, which raise it before an operation that failed returns or
 * throws; see {@link MemberStore}. Thread-safe.
 */
public final class FailureFlag {

    private static final Logger LOG = LoggerFactory.getLogger(FailureFlag.class);

    private final String log;
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

    /** @param log the log and where it is, to begin a sentence with */
    public FailureFlag(String log) {
        this.log = log;
    }

    /** The failure; null while the flag is down. */
    public @Nullable String get() {
        return failure.get();
    }

    public boolean isUp() {
        return failure.get() != null;
    }

    /**
     * Puts the flag up, or does nothing if it is up already.
     *
     * @param message what was found and what may be done, in one sentence or two, for an operator
     * @param cause what the operation met
     */
    public void raise(String message, Throwable cause) {
        if (failure.compareAndSet(null, message)) {
            LOG.error("The log store failed and takes no more writes: {}", message, cause);
        }
    }

    /** Puts the flag up for a request that would break the log; false, for the caller to return. */
    public boolean refuse(String why) {
        raise(
                log + " refused a write: " + why
                        + ". This member stops, since the engine takes the log for another than it is; restart it.",
                new IllegalStateException(why));
        return false;
    }

    /** Puts the flag up for damage; what to throw. */
    public LogEntryCorruptedException damaged(String found) {
        LogEntryCorruptedException met = new LogEntryCorruptedException(Failures.damage(log, found));
        raise(String.valueOf(met.getMessage()), met);
        return met;
    }
}
