package io.raftify.replication.apply;

import io.raftify.replication.wire.BusinessException;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.replication.wire.CommandOutcome;

/** The part of replaying a command of preview 1 that differs from an ordinary command. */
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
}
