package io.raftify.replication.replay;

import io.raftify.replication.divergence.Verification;
import io.raftify.replication.state.LibraryState;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The last command in the state, and the code that wrote the snapshot it came from. Stored after another library section,
 * because earlier releases ignore trailing bytes there but reject an unknown section.
 */
public final class StateOrigin implements LibraryState {

    private final LibraryState host;
    private final Verification verification;
    private volatile long lastCommand;
    private volatile long ownCode;
    private volatile long snapshotCode;

    public StateOrigin(LibraryState host, Verification verification) {
        this.host = host;
        this.verification = verification;
    }

    public void runs(long fingerprint) {
        ownCode = fingerprint;
    }

    public void applied(long index) {
        lastCommand = index;
    }

    /** The log index of the last command in the state; 0 if there is none or it is unknown. */
    public long lastCommand() {
        return lastCommand;
    }

    public boolean isSnapshotOfOtherCode() {
        return snapshotCode != 0 && snapshotCode != ownCode;
    }

    @Override
    public String name() {
        return host.name();
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
        host.write(out);
        out.writeLong(lastCommand);
        out.writeLong(ownCode);
        verification.write(out);
    }

    @Override
    public Runnable read(DataInputStream in) throws IOException {
        Runnable restoreHost = host.read(in);
        int size = 2 * Long.BYTES + Verification.STORED_BYTES;
        ByteBuffer trailer = ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(size), size));
        return () -> {
            restoreHost.run();
            lastCommand = trailer.getLong(0);
            snapshotCode = trailer.getLong(Long.BYTES);
            verification.restore(trailer.position(2 * Long.BYTES));
        };
    }
}
