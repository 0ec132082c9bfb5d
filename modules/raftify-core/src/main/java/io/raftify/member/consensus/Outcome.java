package io.raftify.member.consensus;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.raftify.member.wire.ProposalAnswer;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * What became of an entry that was proposed.
 *
 * @param result of the state machine; empty for all kinds but {@link Kind#RESULT}
 * @param reason a clause for people; empty for what the log itself decided
 */
@SuppressWarnings("ArrayRecordComponent")
public record Outcome(Kind kind, byte[] result, String reason) {

    private static final byte[] NOTHING = {};

    /** What became of it. Sent and stored by ordinal: add at the end only. */
    public enum Kind {
        /** May be in the log, now or later. */
        UNKNOWN,
        /** Applied, now or before, and this is its result. */
        RESULT,
        /** Applied before; the result is not kept any more. */
        NOT_KEPT,
        /** Not applied now, since it may have been before, which is not known any more. */
        FORGOTTEN,
        /** Never applied: its outcome was asked for first. */
        RESOLVED,
        /** Never applied: its key was used before, with other arguments. */
        KEY_REUSED,
        /** Not in the log: this member does not lead, or cannot just now. Another try may help. */
        NOT_TAKEN,
        /** Not in the log: too much is under way. */
        OVERLOADED,
        /** Not in the log: too few members have room on their disks. */
        DISK_FULL,
        /** Not in the log: it is too large. */
        TOO_LARGE,
        /** Never applied: its key is new, and no other key is old enough to make room for it. */
        KEYS_FULL,
        /** Not in the log: the leader's build of the application cannot apply it. */
        UNSUPPORTED,
        /** As {@link #UNSUPPORTED}, but another build is about to take over. */
        UNSUPPORTED_FOR_NOW,
        /** Never applied: its client's session was forgotten. */
        SESSION_EXPIRED,
        /** Not in the log: the key of its client's earlier attempts may be forgotten by then. */
        KEY_EXPIRED;

        private static final Kind[] ALL = values();

        /** One of a later version counts as {@link #UNKNOWN}, which is always true. */
        public static Kind of(int number) {
            return number >= 0 && number < ALL.length ? ALL[number] : UNKNOWN;
        }
    }

    public static Outcome result(byte[] result) {
        return new Outcome(Kind.RESULT, result, "");
    }

    public static Outcome of(Kind kind) {
        return new Outcome(kind, NOTHING, "");
    }

    /** For what came to no result. */
    public static Outcome of(Kind kind, String reason) {
        return new Outcome(kind, NOTHING, reason);
    }

    /** How many bytes are saved by keeping that it was applied, and not its result. */
    public int weight() {
        return result.length;
    }

    public ByteString toBytes() {
        return ProposalAnswer.newBuilder()
                .setKind(kind.ordinal())
                .setResult(UnsafeByteOperations.unsafeWrap(result))
                .setReason(reason)
                .build()
                .toByteString();
    }

    public static Outcome parse(ByteString bytes) throws InvalidProtocolBufferException {
        ProposalAnswer answer = ProposalAnswer.parseFrom(bytes);
        return new Outcome(Kind.of(answer.getKind()), answer.getResult().toByteArray(), answer.getReason());
    }

    public void write(DataOutputStream out) throws IOException {
        out.writeByte(kind.ordinal());
        out.writeInt(result.length);
        out.write(result);
    }

    public static Outcome read(DataInputStream in) throws IOException {
        Kind kind = Kind.of(in.readByte());
        return new Outcome(kind, in.readNBytes(in.readInt()), "");
    }
}
