package io.raftify.member.dedup;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.wire.Entry;

/** Deserializes the entries of the log. */
public final class Entries {

    private Entries() {}

    /** The command and the note of the result are views of the given bytes. */
    public static Entry parse(ByteString bytes) throws InvalidProtocolBufferException {
        CodedInputStream input = bytes.newCodedInput();
        input.enableAliasing(true);
        Entry entry = Entry.parser().parseFrom(input);
        input.checkLastTagWas(0);
        return entry;
    }
}
