package io.raftify.coordination;

import io.raftify.test.RaftCluster;
import java.util.List;

/** The clients keep their default timeout, which ends a zero wait. */
class ClientLockWaitTests extends LockWaitTests {

    private final RaftCluster cluster;

    ClientLockWaitTests(RaftCluster cluster) {
        super(cluster);
        this.cluster = cluster;
    }

    @Override
    List<Caller> callers() {
        return List.of(onLeader());
    }

    @Override
    Caller onLeader() {
        return Caller.of(cluster.client());
    }

    @Override
    Caller onFollower() {
        return Caller.of(cluster.client());
    }
}
