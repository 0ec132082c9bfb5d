package io.raftify.seam;

import io.raftify.node.KeyPolicy;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The limits on idempotency keys and their use, as one member sees them. The counters cover the entries that it has applied since
 * it started.
 *
 * @param policy null while the member is not running, or still replays entries of format level 1
 * @param capacity how many keys fit
 * @param resultBytes the size of the retained results
 * @param rejectedCalls calls that were rejected because no key was old enough to evict
 * @param droppedResults results that were dropped for lack of space while their keys were retained
 */
@NullMarked
public record KeyBudget(
        @Nullable KeyPolicy policy, long capacity, long resultBytes, long rejectedCalls, long droppedResults) {

    /** Of a member that is not running. */
    public static final KeyBudget NONE = new KeyBudget(null, 0, 0, 0, 0);
}
