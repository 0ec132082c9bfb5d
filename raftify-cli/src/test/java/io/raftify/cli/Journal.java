package io.raftify.cli;

import io.raftify.node.CommittedCommand;
import io.raftify.node.StateMachine;
import io.raftify.node.StateSnapshot;
import io.raftify.node.StoredSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The custom state machine whose data is in {@code bc57241/journal.zip}. */
final class Journal implements StateMachine {

    private String text = "";

    @Override
    public byte[] apply(CommittedCommand command) {
        text = text.concat(new String(command.bytes(), StandardCharsets.UTF_8));
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public StateSnapshot snapshot() {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return out -> out.write(bytes);
    }

    @Override
    public void restore(StoredSnapshot snapshot) throws IOException {
        try (InputStream in = snapshot.open()) {
            text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
