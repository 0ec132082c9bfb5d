package io.raftify.member.calls;

import io.raftify.member.wire.Entry;
import io.raftify.node.WorkReferee.Origin;
import org.jspecify.annotations.NullMarked;

/**
 * Names the queue in which an entry waits on the leader.
 *
 * @param member empty unless the group is {@link Group#MEMBER}
 */
@NullMarked
record Sender(Group group, String member) {

    enum Group {
        CLIENTS,
        TIMERS,
        EFFECTS,
        MEMBER
    }

    private static final Sender CLIENTS = new Sender(Group.CLIENTS, "");
    private static final Sender TIMERS = new Sender(Group.TIMERS, "");
    private static final Sender EFFECTS = new Sender(Group.EFFECTS, "");

    /** The first match counts, so the locks of a client or an effect stay behind its commands. */
    static Sender of(Attempt attempt, Origin origin) {
        Entry entry = attempt.entry().fields();
        if (entry.hasClient()) {
            return CLIENTS;
        }
        if (origin == Origin.TIMER) {
            return TIMERS;
        }
        if (origin == Origin.EFFECT || (attempt.ofEffect() && entry.hasCommand())) {
            return EFFECTS;
        }
        return new Sender(Group.MEMBER, entry.getProposer());
    }
}
