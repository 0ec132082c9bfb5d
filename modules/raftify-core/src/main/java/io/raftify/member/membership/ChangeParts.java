package io.raftify.member.membership;

import io.raftify.member.calls.CallParts;
import io.raftify.member.common.MemberContext;
import io.raftify.member.consensus.Consensus;
import io.raftify.member.peers.PeerParts;
import io.raftify.seam.HandOverReferee;
import java.util.function.Predicate;

/** The parts that change the membership and transfer leadership. */
public record ChangeParts(
        LeadershipTransfer transfer, BusyLeader busyLeader, ChangeCoordinator coordinator, MembershipChanges requests) {

    public static ChangeParts create(
            MemberContext context,
            Consensus consensus,
            PeerParts peers,
            CallParts calls,
            HandOverReferee referee,
            BusyLeader.Queries queries,
            Predicate<String> stalled) {
        LeadershipTransfer transfer = new LeadershipTransfer(
                context.self(),
                consensus,
                peers.watch(),
                peers.probe(),
                referee,
                stalled,
                context.settings().electionTimeout());
        ChangeSteps steps = new ChangeSteps(
                context, consensus, peers, transfer, referee, calls.commands()::appendNothing, calls.format()::level);
        ChangeCoordinator coordinator = new ChangeCoordinator(context, consensus, peers, steps);
        return new ChangeParts(
                transfer,
                new BusyLeader(consensus, transfer, queries),
                coordinator,
                new MembershipChanges(context, peers, coordinator));
    }

    public void close() {
        transfer.close();
        requests.close();
    }
}
