package io.raftify.node;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Told of what changes in a member. Calls come in order, on one thread of the member's, a moment after what they tell; they may
 * ask the member anything. A call that blocks keeps all later ones waiting, and more than a thousand that wait are dropped
 * with a warning in the log.
 */
public interface RaftNodeListener {

    /** This member now knows {@code leaderId} as leader of {@code term}, or knows of no leader. */
    default void leaderChanged(long term, @Nullable String leaderId) {}

    /** This member started an election for {@code term}. */
    default void electionStarted(long term) {}

    /** This member parked before an entry that it cannot apply; see {@link NodeStatus#parked()}. */
    default void parked(String reason) {}

    /** This member fail-stopped and needs a restart; see {@link NodeStatus#failure()}. */
    default void failed(String reason) {}

    /** A repair of this member reached another stage. */
    default void repairChanged(RepairEvent event) {}

    /** The log says that other members belong to the cluster than before, by node id. */
    default void membersChanged(Set<String> voters, Set<String> learners) {}

    /** What another member tells its peers about its application has changed. Only raftify can read that content. */
    default void announced(String nodeId) {}
}
