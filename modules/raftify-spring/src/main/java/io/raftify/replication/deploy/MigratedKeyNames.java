package io.raftify.replication.deploy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.replication.hash.Sha256;
import io.raftify.replication.wire.CommandEnvelope;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The names that the idempotency keys of preview 1 have after the migration. */
@NullMarked
final class MigratedKeyNames {

    private MigratedKeyNames() {}

    /** See {@link io.raftify.seam.MigratedKeys#migratedKeyName}. */
    static byte @Nullable [] of(byte[] command) {
        CommandEnvelope envelope;
        try {
            envelope = CommandEnvelope.parseFrom(command);
        } catch (InvalidProtocolBufferException _) {
            // The state machine reports it when it applies the entry.
            return null;
        }
        if (envelope.getKeyDigest().isEmpty()) {
            return null;
        }
        byte[] name = Sha256.begin().digest(envelope.getCommandBytes().toByteArray());
        return ByteString.copyFrom(name).concat(envelope.getKeyDigest()).toByteArray();
    }
}
