package io.raftify.replication.replay;

import io.raftify.replication.divergence.Answers;
import io.raftify.replication.divergence.Verification;
import io.raftify.replication.state.LibraryState;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The last command in the state, who answered it, and the code that wrote the snapshot it came from. Stored after another library section,
 * because earlier releases ignore trailing bytes there but reject an unknown section.
 */
public final class StateOrigin implements LibraryState {

    private final LibraryState host;
    private final Verification verification;
    private final Answers answers;
    private volatile long lastCommand;
    private volatile long ownCode;
    private volatile long snapshotCode;

    /** Whether a build has dropped data of this state, and has decided no command since. The deciding build still has that data. */
    private boolean incomplete;

    /** How many entries before the last command the restored state began to answer callers; 0 if it did not, or that is unknown. */
    private long answeredEntries;

    public StateOrigin(LibraryState host, Verification verification, Answers answers) {
        this.host = host;
        this.answers = answers;
        this.verification = verification;
    }

    public void runs(long fingerprint) {
        ownCode = fingerprint;
    }

    public void applied(long index, boolean ownDecision) {
        lastCommand = index;
        incomplete &= !ownDecision;
    }

    /** Makes a snapshot wait for a comparison with the leader, if the build that wrote it had dropped data. */
    public void doubtIfIncomplete() {
        if (incomplete && isSnapshotOfOtherCode() && lastCommand > 0) {
            verification.foreign(lastCommand);
        }
    }

    /** This build may have dropped data of the state that it has just restored. */
    public void droppedData() {
        incomplete |= isSnapshotOfOtherCode();
    }

    /** The log index of the last command in the state; 0 if there is none or it is unknown. */
    public long lastCommand() {
        return lastCommand;
    }

    /** Right after a restore, the last command whose caller was not answered from that state. */
    public long lastFollowed() {
        return lastCommand - answeredEntries;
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
        long answered = answers.isActive() ? Math.max(0, lastCommand - answers.lastFollowed()) : 0;
        boolean continued = incomplete || answered > 0;
        verification.write(out, continued);
        if (continued) {
            out.writeBoolean(incomplete);
            out.writeLong(answered);
        }
    }

    @Override
    public Runnable read(DataInputStream in) throws IOException {
        Runnable restoreHost = host.read(in);
        int size = 3 * Long.BYTES + Verification.STORED_BYTES + 1;
        ByteBuffer trailer = ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(size), size));
        return () -> {
            restoreHost.run();
            lastCommand = trailer.getLong(0);
            snapshotCode = trailer.getLong(Long.BYTES);
            verification.restore(trailer.position(2 * Long.BYTES));
            incomplete = trailer.get() != 0;
            answeredEntries = trailer.getLong();
        };
    }
}
