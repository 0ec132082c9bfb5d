package com.example.ledger;

import io.raftify.annotation.ReplicatedCommand;
import io.raftify.node.StateSnapshot;
import io.raftify.replication.StreamedState;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

/** Delays every snapshot and every copy of the state. The delay is replicated, so it does not slow down the first start. */
@Component
@ConditionalOnProperty("ledger.slow-snapshots")
public class SlowSnapshots implements StreamedState {

    private byte seconds;

    @ReplicatedCommand("snapshots.delay")
    public void delayBy(int delay) {
        seconds = (byte) delay;
    }

    @Override
    public StateSnapshot snapshot() {
        byte delay = seconds;
        return out -> {
            try {
                TimeUnit.SECONDS.sleep(delay);
            } catch (InterruptedException interrupted) {
                throw new InterruptedIOException("Interrupted during a slow snapshot");
            }
            out.write(delay);
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        seconds = (byte) in.read();
    }

    @Override
    public byte[] digest() {
        return new byte[] {seconds};
    }
}
