package io.raftify.member.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftify.member.wire.Entry;

/** Marks the entries that have priority. The field comes first, so that the leader need not parse every entry. */
final class Priority {

    static final int MAX_PENDING = 10_000;
    static final long MAX_PENDING_BYTES = 32L << 20;

    private static final ByteString MARK =
            Entry.newBuilder().setPriority(true).build().toByteString();

    private Priority() {}

    static byte[] mark(Entry entry) {
        return MARK.concat(entry.toByteString()).toByteArray();
    }

    static boolean isMarked(ByteString entry) {
        return entry.startsWith(MARK);
    }

    static boolean isMarked(byte[] entry) {
        return entry.length >= MARK.size()
                && entry[0] == MARK.byteAt(0)
                && isMarked(UnsafeByteOperations.unsafeWrap(entry));
    }
}
