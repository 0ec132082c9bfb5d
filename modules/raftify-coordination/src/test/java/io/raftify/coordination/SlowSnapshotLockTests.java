package io.raftify.coordination;

import static io.raftify.coordination.TestApplication.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.node.RaftNode;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.StreamedState;
import io.raftify.test.ApplicationVersion;
import io.raftify.test.RaftCluster;
import io.raftify.test.RaftClusterNode;
import io.raftify.test.RaftClusterTest;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Import;

@Tag("slow")
@RaftClusterTest(classes = SlowSnapshotLockTests.Application.class, timeout = "90s")
class SlowSnapshotLockTests {

    private static final Duration SNAPSHOT = Duration.ofSeconds(7);
    private static final Duration LEASE = Duration.ofSeconds(10);

    @Import({TestApplication.class, SlowCounter.class})
    static class Application {}

    static class SlowCounter implements StreamedState {
        private int count;

        @ReplicatedCommand("counter.increment")
        public int increment() {
            return ++count;
        }

        @Override
        public StateSnapshot snapshot() {
            byte[] fixed = digest();
            // The start checks that the initial state can be written.
            Duration delay = count == 0 ? Duration.ZERO : SNAPSHOT;
            return out -> {
                try {
                    Thread.sleep(delay.toMillis());
                } catch (InterruptedException interrupted) {
                    throw new InterruptedIOException();
                }
                out.write(fixed);
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = new DataInputStream(in).readInt();
        }

        @Override
        public byte[] digest() {
            return ByteBuffer.allocate(Integer.BYTES).putInt(count).array();
        }
    }

    @Test
    void holderKeepsItsLeaseThroughTheSwitchToAHarmlessEdit(RaftCluster cluster) throws Exception {
        TestApplication.awaitAdmission(cluster);
        RaftClusterNode holder = cluster.leader();
        RaftNode member = holder.bean(RaftNode.class);
        holder.bean(SlowCounter.class).increment();
        String oldBuild = member.deployment().deciding();
        RaftClusterNode[] others =
                cluster.nodes().stream().filter(node -> !node.equals(holder)).toArray(RaftClusterNode[]::new);

        try (Lease lease =
                holder.bean(RaftLocks.class).acquire("lock", LEASE, MINUTE).orElseThrow()) {
            cluster.deploy(ApplicationVersion.current().withProperties("raftify.deployment.revision=2"), others);
            await().atMost(MINUTE)
                    .untilAsserted(
                            () -> assertThat(member.deployment().deciding()).isNotEqualTo(oldBuild));

            assertThat(holder.bean(SlowCounter.class).increment()).isEqualTo(2);
            assertThat(others[0].bean(RaftLocks.class).acquire("lock", LEASE, LEASE))
                    .isEmpty();
            assertThat(lease.valid()).isTrue();
        }
    }
}
