package io.raftify.replication.replay;

import io.raftify.node.StateSnapshot;
import io.raftify.replication.deploy.Deployment;
import io.raftify.replication.deploy.Deployments;
import io.raftify.replication.state.LibraryState;
import io.raftify.replication.wire.StoredSummary;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The last command in the state, the code that wrote the snapshot it came from, and what the log has said about it. Stored after another
 * library section, because earlier releases ignore trailing bytes there but reject an unknown section.
 */
public final class StateOrigin implements LibraryState {

    /**
     * Preview 5 has stored its doubts here: the last verified entry, three entries that it doubted if they are higher, whether data was
     * dropped, and since when the state had answered. Zeros mean no doubt.
     */
    private static final int DOUBT_BYTES = 5 * Long.BYTES + 1;

    private final LibraryState host;
    private final Deployments deployments;
    private volatile long lastCommand;
    private volatile long ownCode;
    private volatile long snapshotCode;

    // What the last restore has found.

    private @Nullable StoredSummary summary;
    private boolean doubted;

    public StateOrigin(LibraryState host, Deployments deployments) {
        this.host = host;
        this.deployments = deployments;
    }

    public void runs(long fingerprint) {
        ownCode = fingerprint;
    }

    public void applied(long index) {
        lastCommand = index;
    }

    /** Passes on what the snapshot or copy that was just restored has carried. */
    public void restored(boolean copy) {
        deployments.ifPresent(deployment -> deployment.restored(summary, lastCommand, copy, doubted));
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
    }

    @Override
    public StateSnapshot trailer() {
        Deployment deployment = deployments.current();
        Supplier<StoredSummary> described = deployment == null ? null : deployment.describe();
        return out -> {
            if (described != null) {
                out.write(new byte[DOUBT_BYTES]);
                described.get().writeDelimitedTo(out);
            }
        };
    }

    @Override
    @SuppressWarnings("DistinctVarargsChecker")
    public Runnable read(DataInputStream in) throws IOException {
        Runnable restoreHost = host.read(in);
        int size = 2 * Long.BYTES + DOUBT_BYTES;
        ByteBuffer trailer = ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(size), size));
        StoredSummary stored = StoredSummary.parseDelimitedFrom(in);
        return () -> {
            restoreHost.run();
            lastCommand = trailer.rewind().getLong();
            snapshotCode = trailer.getLong();
            long verified = trailer.getLong();
            long lastDoubt = Math.max(trailer.getLong(), trailer.getLong());
            // The third doubt is one within a build, which the next seal settles anyway.
            trailer.getLong();
            boolean dropped = trailer.get() != 0;
            doubted = lastDoubt > verified || (dropped && isSnapshotOfOtherCode());
            summary = stored;
        };
    }
}
