package io.raftify.node;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * How long a cluster retains idempotency keys.
 *
 * <p>An expired key and its result stay on disk until a log entry removes them. Each command removes one, so that the
 * first writes after a pause are not slowed down. The leader removes the rest with entries of its own, at up to 10,000
 * keys a second while it is nearly idle. Under load it removes 640 a second, and only keys that expired over a minute
 * ago. Adding or removing {@code raftify-lmdb} does not change a cluster's policy.
 *
 * <p>Most commands of a Java client store no key, because the client's session identifies them. A key is still stored
 * for the first calls of each command, for calls outside a stream, and for methods with advice other than security,
 * validation, transactions and Micrometer's.
 *
 * <p>If the budget is full and all keys are younger than the minimum, a call with a new key fails with {@link OverloadedException}.
 * When results fill 7/16 of the budget, the oldest are dropped. A retry of such a call gets {@link OutcomeUnknownException}, and is
 * not applied again.
 *
 * @param retention the age at which a key expires, from one second to ten years
 * @param minimum a younger key is never evicted; calls with new keys are rejected instead. From zero to the retention
 * @param budgetBytes space on each member, half for keys and half for their results, from 64 KB to 512 GB
 */
@NullMarked
public record KeyPolicy(Duration retention, Duration minimum, long budgetBytes) {

    /** What each key is charged, whatever its size, so that all members admit the same keys. */
    public static final int BYTES_PER_KEY = 256;

    /** Applies until another policy is set. Part of the persistent format. */
    public static final KeyPolicy DEFAULT = new KeyPolicy(Duration.ofDays(1), Duration.ofHours(1), 5L << 30);

    /** Replaces {@link #DEFAULT} in a cluster that reaches format level 2 without LMDB. Part of the persistent format. */
    public static final KeyPolicy HEAP_DEFAULT = new KeyPolicy(Duration.ofDays(1), Duration.ZERO, 128L << 20);

    public KeyPolicy {
        if (retention.compareTo(Duration.ofSeconds(1)) < 0 || retention.compareTo(Duration.ofDays(3650)) > 0) {
            throw new IllegalArgumentException("The retention must be between 1s and 3650d, but is " + retention);
        }
        if (minimum.isNegative() || minimum.compareTo(retention) > 0) {
            throw new IllegalArgumentException(
                    "The minimum must be between 0s and the retention of " + retention + ", but is " + minimum);
        }
        if (budgetBytes < (64L << 10) || budgetBytes > (512L << 30)) {
            throw new IllegalArgumentException(
                    "The budget must be between 64KB and 512GB, but is " + budgetBytes + " bytes");
        }
    }

    /** How many keys the budget holds. */
    public long capacity() {
        return budgetBytes / 2 / BYTES_PER_KEY;
    }
}
