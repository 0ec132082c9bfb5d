package io.raftify.coordination;

import io.raftify.test.RaftCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class ClientCoordinationTests extends CoordinationTests {

    private static List<Caller> clients = List.of();

    private final RaftCluster cluster;

    ClientCoordinationTests(RaftCluster cluster) {
        super(cluster);
        this.cluster = cluster;
    }

    @BeforeAll
    static void startClients(RaftCluster cluster) {
        clients = Stream.generate(() -> Caller.of(cluster.client())).limit(3).toList();
    }

    @Override
    List<Caller> callers() {
        return clients;
    }

    @Override
    Caller victim() {
        return Caller.of(cluster.client());
    }
}
