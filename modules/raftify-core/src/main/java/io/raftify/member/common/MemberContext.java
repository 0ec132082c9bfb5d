package io.raftify.member.common;

import io.raftify.node.RaftNodeSettings;
import io.raftify.storage.MemberStore;
import io.raftify.transport.MemberTransport;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The resources that all parts of a running member share.
 *
 * @param clock keeps deadlines, so its tasks must not block
 * @param disk runs the tasks that may block on the disk, one after another
 */
public record MemberContext(
        RaftNodeSettings settings,
        MemberStore store,
        MemberTransport transport,
        FailStop failStop,
        KnownLeader leader,
        ScheduledExecutorService clock,
        ExecutorService disk) {

    public static MemberContext create(
            RaftNodeSettings settings, MemberStore store, MemberTransport transport, FailStop failStop) {
        return new MemberContext(
                settings,
                store,
                transport,
                failStop,
                new KnownLeader(),
                MemberThreads.clock(settings.nodeId() + "-clock"),
                MemberThreads.pool(settings.nodeId() + "-disk", 1, 64));
    }

    /** The node id of this member. */
    public String self() {
        return settings.nodeId();
    }
}
