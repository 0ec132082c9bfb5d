package io.raftify.replication.observe;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What one member knows about a journal. Internal to raftify.
 *
 * @param name of the journal's bean
 * @param unsent the number of entries that the receiver lacked when the leader last saw its position
 * @param oldestMillis the age of the first of them; 0 if there is none
 * @param mismatch whether the receiver cannot continue with this journal. Only the leader knows that
 * @param problem the cause and the action for a mismatch, or for a command that the receiver fails to store
 * @since 0.1.0
 */
@NullMarked
public record JournalStatus(
        String name,
        long unsent,
        long oldestMillis,
        boolean mismatch,
        @Nullable String problem) {}
