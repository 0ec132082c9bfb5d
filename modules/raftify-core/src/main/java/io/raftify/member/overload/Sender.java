package io.raftify.member.overload;

import io.raftify.member.wire.Entry;
import io.raftify.seam.WorkReferee.Origin;
import org.jspecify.annotations.NullMarked;

/**
 * Names the queue in which an entry waits on the leader.
 *
 * @param member empty unless the group is {@link Group#MEMBER}
 */
@NullMarked
public record Sender(Group group, String member) {

    enum Group {
        CLIENTS,
        TIMERS,
        EFFECTS,
        MEMBER
    }

    private static final Sender CLIENTS = new Sender(Group.CLIENTS, "");
    private static final Sender TIMERS = new Sender(Group.TIMERS, "");
    private static final Sender EFFECTS = new Sender(Group.EFFECTS, "");

    /**
     * The first match counts, so the locks of a client or an effect stay behind its commands.
     *
     * @param ofEffect whether an effect on this member has called the command
     */
    public static Sender of(Entry entry, Origin origin, boolean ofEffect) {
        if (entry.hasClient()) {
            return CLIENTS;
        }
        if (origin == Origin.TIMER) {
            return TIMERS;
        }
        if (origin == Origin.EFFECT || (ofEffect && entry.hasCommand())) {
            return EFFECTS;
        }
        return new Sender(Group.MEMBER, entry.getProposer());
    }
}
