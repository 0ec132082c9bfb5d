package io.raftify.replication.deploy;

import io.raftify.replication.agreement.Entry;
import io.raftify.replication.wire.LeaderNote;
import org.jspecify.annotations.Nullable;

/** Serializes the leader's note. The entries of a batch have the same one, so they share its bytes. Thread-safe. */
final class NoteWriter {

    /**
     * Preview 5 takes this for another build than its own. It then holds linearizable queries back, and takes no commands, until a
     * digest has confirmed its state. Later releases ignore the field in a note that has their own field for the build.
     */
    private static final long FOREIGN_TO_PREVIEW_5 = -1;

    /**
     * What a note is made from.
     *
     * @param mayDifferOnPreview5 see {@link LocalState#mayDifferOnPreview5}
     * @param outcomes null if callers have seen nothing that the log does not cover yet
     */
    record Content(
            long build, long term, Peers.Company company, boolean mayDifferOnPreview5, Entry.@Nullable Note outcomes) {}

    private @Nullable Content last;
    private byte[] bytes = {};

    /** The caller must not change the result. */
    synchronized byte[] write(Content content) {
        if (!content.equals(last)) {
            bytes = noteOf(content).toByteArray();
            last = content;
        }
        return bytes;
    }

    private static LeaderNote noteOf(Content content) {
        if (content.company.lacksAgreement()) {
            // Without the flag, this note is empty.
            return LeaderNote.newBuilder()
                    .setBesidePreview5(content.company.preview5())
                    .build();
        }
        // Without standbys, another build may throw other exceptions and publish other events.
        LeaderNote.Builder note = LeaderNote.newBuilder()
                .setBuild(content.build)
                .setTerm(content.term)
                .setHashesException(content.company.standbys())
                .setHashesEvents(content.company.standbys() && content.company.otherBuild());
        if (content.mayDifferOnPreview5) {
            note.setEarlierBuild(FOREIGN_TO_PREVIEW_5);
        }
        if (content.outcomes != null) {
            note.setCommand(content.outcomes.command()).setOutcomes(content.outcomes.outcomes());
        }
        return note.build();
    }
}
