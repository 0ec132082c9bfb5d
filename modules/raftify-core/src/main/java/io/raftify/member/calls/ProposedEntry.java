package io.raftify.member.calls;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.raftify.member.dedup.Entries;
import io.raftify.member.wire.Entry;

/** An entry on its way into the log. It has both forms, so that a leader does not parse what it has just serialized. */
@SuppressWarnings("ArrayRecordComponent") // Passed on, and never compared.
record ProposedEntry(byte[] bytes, Entry fields) {

    /** An unreadable entry counts as one without a command, because no member will apply it. */
    static ProposedEntry parse(byte[] bytes) {
        try {
            return new ProposedEntry(bytes, Entries.parse(UnsafeByteOperations.unsafeWrap(bytes)));
        } catch (InvalidProtocolBufferException unreadable) {
            return new ProposedEntry(bytes, Entry.getDefaultInstance());
        }
    }

    boolean hasPriority() {
        return Priority.isMarked(bytes);
    }
}
