package io.raftify.seam;

import io.raftify.node.CallKey;
import org.jspecify.annotations.Nullable;

/**
 * What a member asks before it runs a command whose key it does not know. Preview 1 stored only a hash of each idempotency key, from
 * which {@link CallKey#name()} cannot be derived. So a retry is also looked up under its former name.
 */
public interface MigratedKeys {

    /** The length of a migrated name: the SHA-256 of the command's name, then that of the key. Other names are shorter. */
    int NAME_BYTES = 64;

    /** The name that this command's key has in migrated data, or null if it has none. Must depend on the bytes alone. */
    default byte @Nullable [] migratedKeyName(byte[] command) {
        return null;
    }
}
