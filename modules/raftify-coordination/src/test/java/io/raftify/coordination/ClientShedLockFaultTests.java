package io.raftify.coordination;

import io.raftify.test.RaftCluster;

class ClientShedLockFaultTests extends ShedLockFaultTests {

    private final RaftCluster cluster;

    ClientShedLockFaultTests(RaftCluster cluster) {
        super(cluster);
        this.cluster = cluster;
    }

    @Override
    Caller victim() {
        return Caller.of(cluster.client("raftify.client.timeout=2s"));
    }
}
