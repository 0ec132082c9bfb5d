package io.raftify.node;

import org.jspecify.annotations.Nullable;

/**
 * Implemented by the {@link StateMachine} of replicated beans; not meant for applications. Preview 1 stored only a hash of each
 * idempotency key, from which {@link CallKey#name()} cannot be derived, so a retry is also looked up under its former name.
 */
public interface MigratedKeys {

    /** The length of a migrated name: the SHA-256 of the command's name, then that of the key. Other names are shorter. */
    int NAME_BYTES = 64;

    /** The name that this command's key has in migrated data, or null if it has none. Must depend on the bytes alone. */
    byte @Nullable [] migratedKeyName(byte[] command);
}
