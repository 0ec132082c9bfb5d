package io.raftify.member.progress;

import io.raftify.member.wire.Pulse.Obstacle;

/** Describes a stalled member to operators. */
final class Obstacles {

    private Obstacles() {}

    /** Returns sentences with the event, the cause and the action. */
    static String describe(String member, Obstacle obstacle) {
        return "Member " + member + " is stalled: " + explain(obstacle) + ".";
    }

    private static String explain(Obstacle obstacle) {
        return switch (obstacle) {
            case DISK -> "it waits for its disk to store the log. Check its volume";
            case APPLYING ->
                "it waits to apply an entry that other members have applied. Take a thread dump of it, and look for a long"
                        + " query, blocked log output or a write to its disk";
            case ENTRIES ->
                "it waits for entries from the leader. Check its disk, and that the leader can reach its member port";
            case SNAPSHOT -> "it waits for the leader's snapshot to load. If this lasts, check its disk";
            case LEADER -> "its calls do not reach the leader. Check that it can open connections to the other members";
            case CALLERS -> "the calls of the other members do not reach it. Check the firewall of its member port";
            case ANSWERING ->
                "it has left calls unanswered as the leader. Take a thread dump of it, and check its disk";
            case NONE, UNRECOGNIZED -> "it makes no progress. See its own status and log";
        };
    }
}
