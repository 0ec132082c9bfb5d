package io.raftify.node;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster is to become: who belongs to it, and who leads it. Whatever is not named stays as it is, and what is so already is left
 * alone, so that the same change can be asked for again.
 *
 * <p>The cluster remembers the last request for each of 100 members, so that a later request wins over an earlier one
 * that is still waiting.
 *
 * @param members by node id
 * @param leader who is to lead in the end; null if that does not matter
 */
public record ClusterChange(
        Map<String, Target> members, @Nullable String leader) {

    /** What a member is to the cluster. */
    public enum Part {
        /** Counts for majorities, and can lead. */
        VOTER,
        /** Gets everything and serves queries, but counts for nothing: a copy far away, or one that is being filled. */
        LEARNER,
        /** Does not belong to it. */
        NONE
    }

    /** @param address where it is; null if the members know */
    public record Target(Part part, @Nullable PeerAddress address) {}

    public ClusterChange {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
        members.keySet().forEach(RaftNodeSettings::checkNodeId);
        if (leader != null) {
            RaftNodeSettings.checkNodeId(leader);
        }
    }

    private ClusterChange(String nodeId, Part part, @Nullable PeerAddress address) {
        this(Map.of(nodeId, new Target(part, address)), null);
    }

    /** A member that runs, with an empty data directory. It gets what it lacks first, and votes when it is level with the others. */
    public static ClusterChange add(String nodeId, PeerAddress address) {
        return new ClusterChange(nodeId, Part.VOTER, address);
    }

    /** As {@link #add}, but it does not vote until it is promoted. */
    public static ClusterChange addLearner(String nodeId, PeerAddress address) {
        return new ClusterChange(nodeId, Part.LEARNER, address);
    }

    /** Lets a learner vote. */
    public static ClusterChange promote(String nodeId) {
        return new ClusterChange(nodeId, Part.VOTER, null);
    }

    /** Makes a voter a learner. */
    public static ClusterChange demote(String nodeId) {
        return new ClusterChange(nodeId, Part.LEARNER, null);
    }

    /** A member that runs or does not. */
    public static ClusterChange remove(String nodeId) {
        return new ClusterChange(nodeId, Part.NONE, null);
    }

    /** Hands leadership to a member. */
    public static ClusterChange lead(String nodeId) {
        return new ClusterChange(Map.of(), nodeId);
    }

    /** Both at once: members are added before others are removed, one after the other. The other one counts where they differ. */
    public ClusterChange and(ClusterChange other) {
        Map<String, Target> both = new TreeMap<>(members);
        both.putAll(other.members);
        return new ClusterChange(both, other.leader != null ? other.leader : leader);
    }
}
