package io.raftify.replication.agreement;

import io.raftify.replication.agreement.Entry.Note;
import io.raftify.replication.agreement.Entry.Seal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a snapshot, a backup or a copy carries besides the state, because the log before it may be gone. The components are described at
 * the fields of {@link LogPosition}, {@link OwnState} and {@link OwnOutcomes} that have the same names.
 */
public record Summary(
        long index,
        long term,
        long lastCommand,
        Seal lastSeal,
        List<Long> replaced,
        long openMark,
        boolean markHolds,
        long heldAfter,
        @Nullable Digest captured,
        List<Note> unchecked,
        @Nullable Loss loss) {

    /** The summary of the initial state, before the first entry. */
    public static final Summary INITIAL = new Summary(
            0,
            0,
            0,
            new Seal(0, Digest.NONE, Agreement.NONE),
            List.of(),
            0,
            false,
            Agreement.NEVER,
            null,
            List.of(),
            null);

    /** Says that {@code build} changed the state when it loaded it at {@code index}, for example by dropping a field. */
    public record Loss(long build, long index, Digest before, Digest after) {}
}
