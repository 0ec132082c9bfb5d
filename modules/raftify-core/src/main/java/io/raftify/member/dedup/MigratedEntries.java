package io.raftify.member.dedup;

import com.google.protobuf.ByteString;
import io.raftify.member.consensus.Outcome;
import io.raftify.member.wire.Entry;
import io.raftify.member.wire.Key;
import io.raftify.node.StateMachine;
import io.raftify.seam.Referee;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates entries converted by {@code raftify migrate} by the rules of preview 1. One member may have such an entry in
 * its snapshot while another replays it, so both must end with the same sessions and keys.
 */
public final class MigratedEntries {

    /** The tag of every migrated session: "bc57241" in ASCII. Its {@code since} is the index of the entry that opened it. */
    public static final long TAG = 0x62_6335_3732_3431L;

    /** Releases that lack these rules reject this format version, instead of replaying the entry differently. */
    public static final int FORMAT_VERSION = 0;

    private MigratedEntries() {}

    static boolean isMigrated(Entry entry) {
        return entry.getFormatVersion() == FORMAT_VERSION && entry.getTag() == TAG;
    }

    /** @param run applies the entry's command; called at most once */
    static Outcome apply(
            long index, long now, Entry entry, Sessions sessions, KeyedOutcomes keyed, Supplier<Outcome> run) {
        CommandId id = CommandId.of(entry);
        if (id.sequence() == 0) {
            if (entry.getSince() == index) {
                sessions.openMigrated(id.session(), now);
            }
            return runUnlessKeyIsKnown(now, entry, keyed, run);
        }
        return switch (sessions.standingOfMigrated(id, now)) {
            case OVER -> sessions.outcome(id);
            case FORGOTTEN -> Outcome.of(Outcome.Kind.FORGOTTEN);
            case NEW -> {
                Outcome outcome = runUnlessKeyIsKnown(now, entry, keyed, run);
                sessions.keepMigrated(id, outcome, entry.getAnsweredBelow());
                yield outcome;
            }
        };
    }

    private static Outcome runUnlessKeyIsKnown(long now, Entry entry, KeyedOutcomes keyed, Supplier<Outcome> run) {
        if (!entry.hasCommand()) {
            return Outcome.of(Outcome.Kind.RESOLVED);
        }
        if (!entry.hasKey()) {
            return run.get();
        }
        Outcome outcome = keyed.find(entry.getKey());
        if (outcome == null) {
            outcome = run.get();
            keyed.keep(entry.getKey(), outcome, now);
            // That release also expired keys here, and by the latest clock.
            keyed.expire(now);
        }
        return outcome;
    }

    /** The outcome of the call that used this entry's key before the migration, or null if there was none. */
    static @Nullable Outcome findKey(Entry entry, KeyStore keyed, StateMachine stateMachine) {
        if (!keyed.hasMigratedKeys()) {
            return null;
        }
        byte[] name =
                Referee.of(stateMachine).migratedKeyName(entry.getCommand().toByteArray());
        if (name == null) {
            return null;
        }
        Key.Builder key = entry.getKey().toBuilder().setName(ByteString.copyFrom(name));
        Outcome outcome = keyed.find(key.build());
        // That release hashed the digest of the arguments a second time, unless only a custom codec could serialize
        // them.
        return outcome != null && outcome.kind() == Outcome.Kind.KEY_REUSED
                ? keyed.find(key.setArguments(sha256(key.getArguments())).build())
                : outcome;
    }

    private static ByteString sha256(ByteString bytes) {
        return ByteString.copyFrom(sha256().digest(bytes.toByteArray()));
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform provides SHA-256", e);
        }
    }
}
