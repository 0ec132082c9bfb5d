package io.raftify.replication.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.replication.hash.Sha256;
import io.raftify.replication.wire.BusinessException;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.replication.wire.CommandOutcome;
import org.jspecify.annotations.Nullable;

/** The parts of replaying and retrying a command of preview 1 that differ from an ordinary command. */
public final class MigratedCommands {

    private MigratedCommands() {}

    /** The outcome of a command that the members gave up. Its arguments are not deserialized, since that may be what hung. */
    public static CommandOutcome givenUp(long index, CommandEnvelope envelope) {
        return CommandOutcome.newBuilder()
                .setIndex(index)
                .setCommand(envelope.getCommand())
                .setVersion(envelope.getVersion())
                .setCodec(envelope.getCodec())
                .setException(BusinessException.newBuilder()
                        .setType("io.raftify.replication.CommandGivenUpException")
                        .setMessage("The command '" + envelope.getCommand() + "' in entry " + index
                                + " did not end, and the members gave it up. It was rolled back."))
                .build();
    }

    /** See {@link io.raftify.node.MigratedKeys#migratedKeyName}. */
    public static byte @Nullable [] keyName(byte[] command) {
        CommandEnvelope envelope;
        try {
            envelope = CommandEnvelope.parseFrom(command);
        } catch (InvalidProtocolBufferException reportedWhenApplied) {
            return null;
        }
        if (envelope.getKeyDigest().isEmpty()) {
            return null;
        }
        byte[] name = Sha256.begin().digest(envelope.getCommandBytes().toByteArray());
        return ByteString.copyFrom(name).concat(envelope.getKeyDigest()).toByteArray();
    }
}
