package io.raftify.cli.legacy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftify.cli.migration.MigrationException;
import io.raftify.member.dedup.MigratedEntries;
import io.raftify.member.wire.Entry;
import io.raftify.member.wire.Key;
import io.raftify.replication.hash.Sha256;
import io.raftify.replication.wire.CommandEnvelope;
import io.raftify.storage.DamagedException;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts the data of log entries one to one, so that every member has the same bytes at the same index. Duplicates stay in the
 * log; {@link MigratedEntries} drops them on replay.
 */
final class LegacyEntries {

    private static final int FORMAT = 2;

    private final boolean customStateMachine;
    private final long snapshotIndex;
    private final Set<Long> givenUp = new HashSet<>();

    LegacyEntries(LegacyStore store, long snapshotIndex, boolean customStateMachine)
            throws IOException, DamagedException {
        this.customStateMachine = customStateMachine;
        this.snapshotIndex = snapshotIndex;
        if (store.hasRecord("give-ups")) {
            DataInputStream in = store.record("give-ups");
            List<Long> promised = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                promised.add(in.readLong());
                in.skipNBytes(Long.BYTES);
            }
            for (int left = in.readInt(); left > 0; left--) {
                givenUp.add(in.readLong());
            }
            for (long index : promised) {
                requireDecided(index);
            }
        }
    }

    /** One directory cannot show whether an entry that gives a command up is committed; only the member's record can. */
    private void requireDecided(long index) throws MigrationException {
        if (index > snapshotIndex && !givenUp.contains(index)) {
            throw needsSnapshot(
                    "This member stopped before it learned whether the command in entry " + index + " was given up.");
        }
    }

    private static MigrationException needsSnapshot(String cause) {
        return new MigrationException(
                cause + " Run the cluster on preview 1 until every member has a snapshot that covers"
                        + " the entry (raftify.snapshot.entries=1), then stop it and migrate every member again.");
    }

    /** The data does not fit the option {@code --custom-state-machine}. */
    static MigrationException wrongStateMachine(String what, boolean customStateMachine) {
        return new MigrationException(
                what
                        + (customStateMachine
                                ? " was written by replicated beans. Remove --custom-state-machine."
                                : " was not written by the replicated beans of preview 1. If the application implements StateMachine, add --custom-state-machine."));
    }

    byte[] convert(long index, ByteString data) throws MigrationException {
        Entry.Builder entry = Entry.newBuilder()
                .setFormatVersion(MigratedEntries.FORMAT_VERSION)
                .setTag(MigratedEntries.TAG);
        Wire.Entry old = parse(data);
        if (customStateMachine) {
            if (old != null
                    && old.getCommand().hasId()
                    && !old.getCommand().getCodec().isEmpty()) {
                throw wrongStateMachine("Entry " + index, true);
            }
            if (givenUp.contains(index)) {
                throw needsSnapshot("Entry " + index + " was given up, which a custom state machine cannot replay.");
            }
            return entry.setCommand(data).build().toByteArray();
        }
        if (old == null) {
            throw wrongStateMachine("Entry " + index, false);
        }
        // Entries without a command stay too, because they advance log time.
        entry.setProposer(old.getProposer()).setProposedAtMillis(old.getProposedAtMillis());
        switch (old.getContentCase()) {
            case COMMAND -> setCommand(entry, old.getCommand(), givenUp.contains(index));
            case OPEN_SESSION -> entry.setSince(index);
            case RESOLVE -> setId(entry, old.getResolve().getId());
            case GIVE_UP -> requireDecided(old.getGiveUp().getIndex());
            case ADMIT -> {}
            case CONTENT_NOT_SET -> throw wrongStateMachine("Entry " + index, false);
        }
        return entry.build().toByteArray();
    }

    private static Wire.@Nullable Entry parse(ByteString data) {
        try {
            Wire.Entry entry = Wire.Entry.parseFrom(data);
            return entry.getFormatVersion() == FORMAT ? entry : null;
        } catch (InvalidProtocolBufferException notOfBeans) {
            return null;
        }
    }

    private static void setId(Entry.Builder entry, Wire.Id id) {
        entry.setSince(id.getSession()).setSequence(id.getSequence());
    }

    private static void setCommand(Entry.Builder entry, Wire.Command old, boolean givenUp) {
        setId(entry, old.getId());
        entry.setAnsweredBelow(old.getAnsweredBelow());
        if (old.hasIdempotencyKey()) {
            ByteString arguments = sha256(old.hasArgumentsDigest() ? old.getArgumentsDigest() : old.getPayload());
            entry.setKey(key(old.getCommand(), old.getIdempotencyKey(), old.getVersion(), arguments));
        }
        entry.setCommand(CommandEnvelope.newBuilder()
                .setCodec(old.getCodec())
                .setCommand(old.getCommand())
                .setVersion(old.getVersion())
                .setSeed(old.getSeed())
                .setPayload(old.getPayload())
                .setAtomic(true)
                .setMigrated(true)
                .setGivenUp(givenUp)
                .build()
                .toByteString());
    }

    /** See {@link io.raftify.seam.MigratedKeys}. */
    static Key key(String command, ByteString keyDigest, int version, ByteString arguments) {
        return Key.newBuilder()
                .setName(sha256(ByteString.copyFromUtf8(command)).concat(keyDigest))
                .setForm(version)
                .setArguments(arguments)
                .build();
    }

    private static ByteString sha256(ByteString bytes) {
        return ByteString.copyFrom(Sha256.begin().digest(bytes.toByteArray()));
    }
}
