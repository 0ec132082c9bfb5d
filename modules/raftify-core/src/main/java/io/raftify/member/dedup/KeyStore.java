package io.raftify.member.dedup;

import io.raftify.member.consensus.Outcome;
import io.raftify.member.wire.Key;
import io.raftify.seam.KeyBudget;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The outcomes of calls with an idempotency key. Which keys it knows depends on the log alone. Used by the apply thread. */
@NullMarked
public sealed interface KeyStore permits KeyedOutcomes, StoredKeys {

    /** For monitoring; not part of the replicated state. {@code oldestSince} is 0 if there is no key to report. */
    record Usage(int keys, long oldestSince, long evictedEarly, KeyBudget budget) {}

    /** Callable from any thread. */
    Usage usage();

    /**
     * Called before each entry is applied.
     *
     * @param paced whether to remove only one key, unless the keys exceed their budget
     */
    void expire(LogTime time, boolean paced);

    /** The cluster time from which any entry would remove a key, or {@link Long#MAX_VALUE}. Callable from any thread. */
    default long nextRemoval() {
        return Long.MAX_VALUE;
    }

    /** The outcome of the first call with the key; null if this is the first. */
    @Nullable Outcome find(Key call);

    /** Makes room for a new key. If that is impossible, its command must not run. */
    boolean admit();

    /** Keeps the outcome of the first call with an admitted key. */
    void keep(Key call, Outcome outcome, long now);

    /** Whether any key may still have a {@linkplain io.raftify.seam.MigratedKeys migrated name}. */
    boolean hasMigratedKeys();

    void write(DataOutputStream out) throws IOException;
}
