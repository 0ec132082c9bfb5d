package io.raftify.member.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.raftify.member.wire.Entry;
import io.raftify.node.CallReferee;
import io.raftify.node.Standby;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Shows proposed entries to the {@link CallReferee}, and adds its notes to them. */
final class NoteStamp {

    private NoteStamp() {}

    

    /** The proposer checks this too, but may not have heard of it yet. */
    static @Nullable String rejection(CallReferee referee, Entry entry) {
        return entry.hasCommand() ? referee.rejection(entry.getCommand().asReadOnlyByteBuffer()) : null;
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

    /** @param proposed the entry's own note, to which the leader's is appended */
    static byte[] add(byte[] entry, ByteString proposed, byte[] note) {
        if (note.length == 0) {
            return entry;
        }
        byte[] field = Entry.newBuilder()
                .setNote(proposed.concat(UnsafeByteOperations.unsafeWrap(note)))
                .build()
                .toByteArray();
        return ByteBuffer.allocate(entry.length + field.length)
                .put(entry)
                .put(field)
                .array();
    }
}
