package io.raftify.coordination;

import io.raftify.test.RaftCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

class ClientLibraryKitTests extends LibraryKitTests {

    @BeforeAll
    static void startClients(RaftCluster cluster) {
        use(List.of(cluster.client().context(), cluster.client().context()));
    }
}
