package io.raftify.coordination;

import io.raftify.test.RaftCluster;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class ClientLeaseLossTests extends LeaseLossTests {

    ClientLeaseLossTests(RaftCluster cluster) {
        super(cluster);
    }

    @Override
    Caller caller(RaftCluster cluster) {
        return Caller.of(cluster.client());
    }

    /** Not a test here: a client resolves its request instead, which {@link LockClientTests} covers. */
    @Override
    void requestThatIsAppliedAfterItsReleaseIsReleasedAgain() {}
}
