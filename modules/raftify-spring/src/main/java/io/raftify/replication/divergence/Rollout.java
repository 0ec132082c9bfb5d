package io.raftify.replication.divergence;

import org.jspecify.annotations.Nullable;

/** What the comparison of members leaves to the deployment of another build. Implementations are thread-safe. */
public interface Rollout {

    /** No member stands by. */
    Rollout NONE = new Rollout() {};

    /** Whether all members stand by, instead of stopping, when they differ from another build. */
    default boolean isOn() {
        return false;
    }

    /** Called ten times a second. */
    default void check() {}

    /** This member has become the leader, or its state was contradicted. Must not block. */
    default void wake() {}

    /** Whether a follower can compare its state with the leader's within milliseconds. Must not block. */
    default boolean comparesCheaply() {
        return false;
    }

    /** Exchanges announcements with the peers now. */
    default void refreshPeers() {}

    /** Why this leader may not append commands although its state is verified, as a clause; null if it may. */
    default @Nullable String refusal(long term) {
        return null;
    }

    /** Called on the apply thread at an entry that asks for digests. The next entry waits for it. */
    default void atComparison() {}

    /** An operator vouches for this member's state. Returns whether that ended a wait for a peer's. */
    default boolean trust() {
        return false;
    }
}
