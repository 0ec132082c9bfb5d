package io.raftify.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.FreePorts;
import io.raftify.node.CommittedCommand;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import io.raftify.testing.ChildProcess;
import io.raftify.testing.Processes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole member, with snapshots and a log that is cut behind them. */
@Tag("slow")
class KilledMemberTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    /** Counts commands. */
    private static final class Counter implements StateMachine {
        private volatile long count;

        private byte[] bytes() {
            return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
        }

        @Override
        public byte[] apply(CommittedCommand command) {
            count++;
            return bytes();
        }

        @Override
        public StateSnapshot snapshot() {
            byte[] now = bytes();
            return out -> out.write(now);
        }

        @Override
        public void restore(StoredSnapshot snapshot) throws IOException {
            try (InputStream in = snapshot.open()) {
                count = ByteBuffer.wrap(in.readAllBytes()).getLong();
            }
        }
    }

    /** Says how many commands it finds, and then each that is acknowledged, until it is killed. */
    static final class Member {
        public static void main(String[] arguments) throws Exception {
            Counter counter = new Counter();
            RaftNode node = RaftNode.create(
                    RaftNodeSettings.builder()
                            .nodeId("n1")
                            .peer("n1", new PeerAddress("127.0.0.1", Integer.parseInt(arguments[1])))
                            .dataDir(Path.of(arguments[0]))
                            .storageType("rocksdb")
                            .snapshotEntries(50)
                            .build(),
                    counter);
            node.start();
            node.readIndex(PATIENCE).get();
            System.out.println("found " + counter.count);
            while (true) {
                byte[] count = node.propose(new byte[100], PATIENCE).get();
                System.out.println("acknowledged " + ByteBuffer.wrap(count).getLong());
            }
        }
    }

    @Test
    void what_it_acknowledged_before_kill_9_is_there_when_it_is_started_again() throws Exception {
        long acknowledged = 0;
        for (int round = 1; round <= 3; round++) {
            try (ChildProcess member = Processes.fork(Member.class, List.of(), directory, FreePorts.one())) {
                assertThat(number(member.lineStartingWith("found"))).isGreaterThanOrEqualTo(acknowledged);
                for (int i = 0; i < 200; i++) {
                    acknowledged = number(member.lineStartingWith("acknowledged"));
                }
                member.kill();
                // What it had said before it died counts too.
                for (String line = ""; line != null; line = member.lineStartingWith("acknowledged")) {
                    acknowledged = line.isEmpty() ? acknowledged : number(line);
                }
            }
        }
        assertThat(acknowledged).isGreaterThanOrEqualTo(600);
    }

    private static long number(String line) {
        assertThat(line).as("the member goes on until it is killed").isNotNull();
        return Long.parseLong(line.substring(line.indexOf(' ') + 1));
    }
}
