package io.raftify.member.calls;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.raftify.member.wire.Entry;

/** An entry on its way into the log. It has both forms, so that a leader does not parse what it has just serialized. */
@SuppressWarnings("ArrayRecordComponent") // Passed on, and never compared.
record ProposedEntry(byte[] bytes, Entry fields) {

    /** An unreadable entry counts as one without a command, because no member will apply it. */
    static ProposedEntry parse(byte[] bytes) {
        try {
            CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
            input.enableAliasing(true);
            return new ProposedEntry(bytes, Entry.parser().parseFrom(input));
        } catch (InvalidProtocolBufferException unreadable) {
            return new ProposedEntry(bytes, Entry.getDefaultInstance());
        }
    }

    boolean hasPriority() {
        return Priority.isMarked(bytes);
    }
}
