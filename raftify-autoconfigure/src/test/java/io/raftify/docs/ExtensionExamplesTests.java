package io.raftify.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftify.member.FreePorts;
import io.raftify.node.CommittedCommand;
import io.raftify.node.PeerAddress;
import io.raftify.node.RaftNode;
import io.raftify.node.RaftNodeSettings;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import io.raftify.replication.StreamedState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Examples from docs/extension-points.md. */
@NullMarked
class ExtensionExamplesTests {

    @Test
    void nodeWithoutSpringKeepsItsStateAcrossRestarts(@TempDir Path directory) {
        assertThat(propose(directory, new Register(), new byte[] {1})).isEmpty();
        assertThat(propose(directory, new Register(), new byte[] {2})).containsExactly(1);
    }

    private static byte[] propose(Path directory, StateMachine stateMachine, byte[] command) {
        PeerAddress address = new PeerAddress("127.0.0.1", FreePorts.find(1).get(0));
        RaftNodeSettings settings = RaftNodeSettings.builder()
                .nodeId("n1")
                .dataDir(directory)
                .peer("n1", address)
                .build();
        try (RaftNode node = RaftNode.create(settings, stateMachine)) {
            node.start();
            return node.propose(command, Duration.ofSeconds(30)).join();
        }
    }

    /** Stores each command and returns the previous one. */
    private static final class Register implements StateMachine, StreamedState {

        private byte[] image = {};

        @Override
        public byte[] apply(CommittedCommand command) {
            byte[] previous = image;
            image = command.bytes();
            return previous;
        }

        @Override
        public StateSnapshot snapshot() {
            byte[] captured = image; // commands replace the array and never modify it
            return out -> out.write(captured);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            image = in.readAllBytes();
        }

        @Override
        public void restore(StoredSnapshot snapshot) throws IOException {
            try (InputStream in = snapshot.open()) {
                restore(in);
            }
        }
    }
}
