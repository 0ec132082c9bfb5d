package io.raftify.benchmarks.deploy;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.StreamedState;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

/** Makes every snapshot and every copy of the state take longer. */
@Component("slowSnapshots")
@ConditionalOnProperty(SlowSnapshots.PROPERTY)
class SlowSnapshots implements StreamedState {

    static final String PROPERTY = "benchmarks.snapshot-seconds";

    /** Is 0 until the first command, because a member checks at its start that it can write the initial state. */
    private int seconds;

    @ReplicatedCommand("snapshots.delay")
    public void delayBy(int delay) {
        seconds = delay;
    }

    @Override
    public StateSnapshot snapshot() {
        int delay = seconds;
        return out -> {
            try {
                Thread.sleep(delay * 1_000L);
            } catch (InterruptedException interrupted) {
                throw new InterruptedIOException();
            }
            out.write(delay);
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        seconds = in.read();
    }

    @Override
    public byte[] digest() {
        return new byte[] {(byte) seconds};
    }
}
