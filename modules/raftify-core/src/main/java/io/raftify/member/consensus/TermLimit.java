package io.raftify.member.consensus;

import org.jspecify.annotations.Nullable;

/**
 * Refuses terms that no elections can have made. A member takes over every higher term that it hears of and never goes back
 * (paper, figure 2). One forged message in the last term that a {@code long} can hold would leave no term for another
 * election, also after a restart of all members.
 *
 * <p>The limit is the same for every member, whatever term it is in itself: one that was away for years, or has an empty
 * disk, must be able to join the others. It grows with the wall clock, by a term a millisecond. So after a forged message
 * that went right up to it, there is still room for elections, which are much slower. Only then do clocks matter at all: a
 * member whose clock is behind waits for as long as it is behind.
 */
public final class TermLimit {

    /** A thousand elections a second, for 69 years. */
    private static final long MORE_THAN_EVER_NEEDED = 1L << 41;

    private TermLimit() {}

    static long now() {
        return MORE_THAN_EVER_NEEDED + Math.max(0, System.currentTimeMillis());
    }

    /** Why a message in this term is not an honest member's, as a clause; null if it may be. */
    public static @Nullable String refusal(long term) {
        return term < 0 || term > now()
                ? "it is in term " + Long.toUnsignedString(term)
                        + ", which no elections can have reached; the sender is no member, or its data directory is damaged"
                : null;
    }
}
