package io.raftify.member;

/** The parts that change the membership and transfer leadership. */
record ChangeParts(LeadershipTransfer transfer, ChangeCoordinator coordinator, MembershipChanges requests) {

    static ChangeParts create(MemberContext context, Consensus consensus, PeerParts peers, CallParts calls) {
        LeadershipTransfer transfer = new LeadershipTransfer(
                context.self(), consensus, peers.watch(), peers.probe(), context.settings().electionTimeout());
        ChangeSteps steps = new ChangeSteps(
                context, consensus, peers, transfer, calls.commands()::appendNothing, calls.format()::level);
        ChangeCoordinator coordinator = new ChangeCoordinator(context, consensus, peers, steps);
        return new ChangeParts(transfer, coordinator, new MembershipChanges(context, peers, coordinator));
    }

    void close() {
        transfer.close();
        requests.close();
    }
}
