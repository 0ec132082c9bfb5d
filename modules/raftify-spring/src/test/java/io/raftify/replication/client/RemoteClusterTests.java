package io.raftify.replication.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemoteClusterTests {

    @Test
    void aLateAnswerOfARestoredClusterDoesNotHideALaterCommand() {
        RemoteCluster cluster = new RemoteCluster(null, List.of(), Duration.ofSeconds(1));
        cluster.seen(1_000);

        cluster.rewind(1_000, 5);
        assertThat(cluster.seenIndex()).isEqualTo(5);
        cluster.seen(7);
        cluster.rewind(1_000, 5);

        assertThat(cluster.seenIndex()).isEqualTo(7);
    }
}
