package io.raftify.replication.agreement;

import java.util.List;

/** The parts of the rules that outlive a term, and that a leader reads or changes. */
record MemberView(
        LogPosition log,
        OwnState state,
        OwnOutcomes outcomes,
        Snapshots snapshots,
        Peers peers,
        LeaderRole leaderRole,
        Gate gate,
        Claims claims,
        SealRequest sealRequest,
        Succession succession,
        Ticks ticks,
        List<Action> actions) {}
