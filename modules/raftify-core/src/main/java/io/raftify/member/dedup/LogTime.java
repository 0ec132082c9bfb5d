package io.raftify.member.dedup;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The time in the log: the latest at which any entry so far was proposed. It never goes back, and is the same on every
 * member at the same index. Entries carry {@link io.raftify.member.peers.ClusterTime}, or the proposer's clock if a leader of release 8d85181 appended them.
 *
 * <p>What may be forgotten goes by {@link #agreed()} instead, or the one clock would end every term of keeping at once.
 */
public final class LogTime {

    private record Latest(String proposer, long millis) {

        private static final Latest NEVER = new Latest("", 0);

        private void write(DataOutputStream out) throws IOException {
            out.writeUTF(proposer);
            out.writeLong(millis);
        }
    }

    private volatile Latest latest = Latest.NEVER;

    /** The same of all other proposers. */
    private Latest latestOfOthers = Latest.NEVER;

    /** @return the time of the entry that was proposed then */
    public long advance(String proposer, long proposedAtMillis) {
        boolean another = !proposer.equals(latest.proposer);
        if (proposedAtMillis > latest.millis) {
            if (another) {
                latestOfOthers = latest;
            }
            latest = new Latest(proposer, proposedAtMillis);
        } else if (another && proposedAtMillis > latestOfOthers.millis) {
            latestOfOthers = new Latest(proposer, proposedAtMillis);
        }
        return latest.millis;
    }

    /** The time of the last entry; 0 if there is none. Callable from any thread. */
    public long latest() {
        return latest.millis;
    }

    /** The latest time that the clocks of two proposers have reached; 0 as long as there was only one of them. */
    public long agreed() {
        return latestOfOthers.millis;
    }

    void write(DataOutputStream out) throws IOException {
        latest.write(out);
        latestOfOthers.write(out);
    }

    static LogTime read(DataInputStream in) throws IOException {
        LogTime time = new LogTime();
        time.latest = new Latest(in.readUTF(), in.readLong());
        time.latestOfOthers = new Latest(in.readUTF(), in.readLong());
        return time;
    }
}
