package io.raftify.member.running;

import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.Announcements;
import io.raftify.member.peers.MemberClock;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.storage.MemberStore;
import io.raftify.transport.MemberTransport;
import java.util.function.Function;

/**
 * The inputs of a {@link RunningMember} that stay the same when a repair restarts it.
 *
 * @param highestLevel the highest format level that the member can apply
 */
public record MemberSetup(
        RaftNodeSettings settings,
        StateMachine stateMachine,
        Function<RaftNodeSettings, MemberStore> stores,
        Function<RaftNodeSettings, MemberTransport> transports,
        Consensus.Factory engines,
        MemberClock clock,
        int highestLevel,
        Listeners listeners,
        Announcements announcements) {

    public MemberSetup with(RaftNodeSettings other) {
        return new MemberSetup(
                other, stateMachine, stores, transports, engines, clock, highestLevel, listeners, announcements);
    }
}
