package io.raftify.member.running;

import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.Announcements;
import io.raftify.member.peers.MemberClock;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.storage.MemberStore;
import io.raftify.transport.MemberTransport;
import java.util.function.Function;

/** The inputs of a {@link RunningMember} that stay the same when a repair restarts it. */
public record MemberSetup(
        RaftNodeSettings settings,
        StateMachine stateMachine,
        Function<RaftNodeSettings, MemberStore> stores,
        Function<RaftNodeSettings, MemberTransport> transports,
        Consensus.Factory engines,
        MemberClock clock,
        Listeners listeners,
        Announcements announcements) {

    public MemberSetup with(RaftNodeSettings other) {
        return new MemberSetup(other, stateMachine, stores, transports, engines, clock, listeners, announcements);
    }
}
