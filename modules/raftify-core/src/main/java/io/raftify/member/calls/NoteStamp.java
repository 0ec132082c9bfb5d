package io.raftify.member.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.member.wire.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;

/** Makes the changes of the leader in a serialized entry. */
final class NoteStamp {

    private static final int TIME_SIZE =
            CodedOutputStream.computeSFixed64Size(Entry.PROPOSED_AT_MILLIS_FIELD_NUMBER, 0);

    private NoteStamp() {}

    static byte[] withCommand(byte[] entry, ByteBuffer command) {
        try {
            return Entry.newBuilder()
                    .mergeFrom(entry)
                    .setCommand(ByteString.copyFrom(command))
                    .build()
                    .toByteArray();
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("A reviewed entry cannot be parsed", impossible);
        }
    }

    /**
     * Appends the leader's fields to a serialized entry. Protobuf keeps the last value of a field, so they replace the proposer's.
     *
     * @param note empty if the entry keeps its own
     * @param millis empty if the entry keeps the proposer's time
     */
    static byte[] add(byte[] entry, ByteString note, OptionalLong millis) {
        int noteSize = note.isEmpty() ? 0 : CodedOutputStream.computeBytesSize(Entry.NOTE_FIELD_NUMBER, note);
        int added = noteSize + (millis.isPresent() ? TIME_SIZE : 0);
        byte[] stamped = Arrays.copyOf(entry, entry.length + added);
        CodedOutputStream out = CodedOutputStream.newInstance(stamped, entry.length, added);
        try {
            if (!note.isEmpty()) {
                out.writeBytes(Entry.NOTE_FIELD_NUMBER, note);
            }
            if (millis.isPresent()) {
                out.writeSFixed64(Entry.PROPOSED_AT_MILLIS_FIELD_NUMBER, millis.getAsLong());
            }
        } catch (IOException impossible) {
            throw new IllegalStateException("The stamps of an entry exceed their computed size", impossible);
        }
        return stamped;
    }
}
