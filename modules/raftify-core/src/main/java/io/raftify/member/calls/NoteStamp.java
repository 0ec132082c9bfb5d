package io.raftify.member.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.raftify.member.wire.Entry;
import io.raftify.node.LeaderNotes;
import io.raftify.node.Standby;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Adds the {@link LeaderNotes} to serialized entries. */
final class NoteStamp {

    /** Well within {@link Calls#ENTRY_OVERHEAD}. */
    private static final int BYTES_BESIDE_COMMAND = 192;

    /** An entry this short has no command, or one that leaves room in any frame. */
    private static final int SHORT_ENTRY_BYTES = 256;

    private static final int BYTES_IN_SHORT_ENTRY = 16 << 10;

    private NoteStamp() {}

    /** An unreadable entry counts as one without a command; no member will apply it. */
    static Entry parse(byte[] entry) {
        try {
            CodedInputStream input = UnsafeByteOperations.unsafeWrap(entry).newCodedInput();
            input.enableAliasing(true);
            return Entry.parser().parseFrom(input);
        } catch (InvalidProtocolBufferException unreadable) {
            return Entry.getDefaultInstance();
        }
    }

    /** Entries without a command always pass, because they bring about the comparison that ends a refusal. */
    static @Nullable String refusal(LeaderNotes notes, long term, Entry entry) {
        String refusal = notes.refusal(term);
        return entry.hasCommand() ? refusal : null;
    }

    /** The proposer checks this too, but may not have heard of it yet. */
    static @Nullable String rejection(LeaderNotes notes, Entry entry) {
        return notes.hasDisabledCommands() ? notes.rejection(entry.getCommand().toByteArray()) : null;
    }

    /** See {@link Standby#review}. */
    static Standby.@Nullable Objection review(Standby standby, Entry entry) {
        return standby.build() != 0 && entry.hasCommand()
                ? standby.review(entry.getProposer(), entry.getCommand().asReadOnlyByteBuffer())
                : null;
    }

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

    static byte[] add(LeaderNotes notes, byte[] entry) {
        byte[] note = notes.next(entry.length <= SHORT_ENTRY_BYTES ? BYTES_IN_SHORT_ENTRY : BYTES_BESIDE_COMMAND);
        if (note.length == 0) {
            return entry;
        }
        byte[] field = Entry.newBuilder()
                .setNote(UnsafeByteOperations.unsafeWrap(note))
                .build()
                .toByteArray();
        return ByteBuffer.allocate(entry.length + field.length)
                .put(entry)
                .put(field)
                .array();
    }
}
