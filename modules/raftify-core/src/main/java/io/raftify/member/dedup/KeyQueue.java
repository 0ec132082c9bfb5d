package io.raftify.member.dedup;

import com.google.protobuf.ByteString;
import io.raftify.member.consensus.Outcome;
import io.raftify.node.StateTable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Idempotency keys and their results in order of arrival. Rows are numbered consecutively, so finding the oldest never scans over
 * deleted ones.
 */
@NullMarked
final class KeyQueue {

    static final int ID_BYTES = 16;

    /** The time of a row that does not exist. */
    static final long NEVER = Long.MAX_VALUE;

    private static final long NOT_READ = Long.MIN_VALUE;

    /** One key. Its encoding is part of the persistent format. */
    record Row(long since, ByteString id, int form, ByteString arguments, Outcome outcome) {

        private static final int FIXED_BYTES = Long.BYTES + ID_BYTES + 2 * Integer.BYTES + 1;

        @SuppressWarnings("EnumOrdinal") // Kinds are stored by ordinal.
        byte[] encode() {
            ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + arguments.size() + outcome.weight());
            id.copyTo(out.putLong(since));
            arguments.copyTo(
                    out.putInt(form).put((byte) outcome.kind().ordinal()).putInt(arguments.size()));
            return out.put(outcome.result()).array();
        }

        static Row decode(byte @Nullable [] bytes) {
            if (bytes == null || bytes.length < FIXED_BYTES) {
                throw damaged();
            }
            ByteBuffer in = ByteBuffer.wrap(bytes);
            long since = in.getLong();
            ByteString id = ByteString.copyFrom(in, ID_BYTES);
            int form = in.getInt();
            Outcome.Kind kind = Outcome.Kind.of(in.get());
            int length = in.getInt();
            if (length < 0 || length > in.remaining()) {
                throw damaged();
            }
            ByteString arguments = ByteString.copyFrom(in, length);
            byte[] result = Arrays.copyOfRange(bytes, in.position(), bytes.length);
            return new Row(since, id, form, arguments, new Outcome(kind, result, ""));
        }

        private static UncheckedIOException damaged() {
            return new UncheckedIOException(new IOException(
                    "A stored idempotency key is missing or malformed. Run 'raftify repair' on this member."));
        }

        Row withoutResult() {
            return new Row(since, id, form, arguments, Outcome.of(Outcome.Kind.NOT_KEPT));
        }
    }

    private final StateTable rows;
    private long head;
    private long tail;

    /** Rows before this one have no result. Like {@link #resultBytes}, it can differ between members. */
    private long firstResult;

    private long resultBytes;
    private long oldestSince = NOT_READ;

    KeyQueue(StateTable rows) {
        this.rows = rows;
    }

    long head() {
        return head;
    }

    long tail() {
        return tail;
    }

    long size() {
        return tail - head;
    }

    long resultBytes() {
        return resultBytes;
    }

    Row get(long number) {
        return Row.decode(rows.get(bytesOf(number)));
    }

    long oldestSince() {
        if (head == tail) {
            return NEVER;
        }
        if (oldestSince == NOT_READ) {
            oldestSince = get(head).since();
        }
        return oldestSince;
    }

    void add(Row row) {
        rows.put(bytesOf(tail++), row.encode());
        resultBytes += row.outcome().weight();
    }

    Row removeOldest() {
        Row row = get(head);
        rows.remove(bytesOf(head++));
        firstResult = Math.max(firstResult, head);
        release(row);
        oldestSince = NOT_READ;
        return row;
    }

    long oldestResultSince() {
        return resultBytes == 0 ? NEVER : get(firstResult).since();
    }

    /** Advances by one row, and returns whether it had a result to drop. */
    boolean dropOldestResult() {
        long number = firstResult++;
        Row row = get(number);
        release(row);
        if (row.outcome().weight() == 0) {
            return false;
        }
        rows.put(bytesOf(number), row.withoutResult().encode());
        return true;
    }

    /** A standby takes the total from a peer, whose older results may have had other sizes, so it is only an estimate. */
    private void release(Row row) {
        resultBytes = firstResult == tail
                ? 0
                : Math.max(0, resultBytes - row.outcome().weight());
    }

    void writePositions(DataOutputStream out) throws IOException {
        out.writeLong(head);
        out.writeLong(tail);
        out.writeLong(firstResult);
        out.writeLong(resultBytes);
    }

    void readPositions(DataInputStream in) throws IOException {
        head = in.readLong();
        tail = in.readLong();
        firstResult = in.readLong();
        resultBytes = in.readLong();
    }

    static byte[] bytesOf(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
