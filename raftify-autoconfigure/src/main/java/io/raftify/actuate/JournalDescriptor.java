package io.raftify.actuate;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A journal, as the status and the meters show it. Internal to raftify.
 *
 * @since 0.1.0
 */
@NullMarked
public record JournalDescriptor(
        String name,
        long unsent,
        long oldestMillis,
        boolean mismatch,
        @Nullable String problem) {}
