package io.raftify.node;

import org.jspecify.annotations.Nullable;

/**
 * The number of the library's formats: of log entries, snapshots, stored files and messages between members, which change
 * together.
 *
 * <p>Changes that an earlier release cannot ignore do not change this number. They are enabled by the cluster's
 * {@linkplain RaftNode#formatLevel() format level}.
 */
public final class FormatVersion {

    /** What this release writes. */
    public static final int WRITTEN = 1;

    /** What this release reads for the next one to write; equal to {@link #WRITTEN} while no new format is on its way. */
    private static final int NEWEST_READ = 1;

    private static final int OLDEST_READ = Math.max(1, WRITTEN - 1);

    private FormatVersion() {}

    /** Why this release cannot read something of that version, as a clause; null if it can. */
    public static @Nullable String refusal(long version) {
        if (OLDEST_READ <= version && version <= NEWEST_READ) {
            return null;
        }
        String read = OLDEST_READ == NEWEST_READ ? "" + NEWEST_READ : OLDEST_READ + " to " + NEWEST_READ;
        return "it has format version " + version + ", and this release of raftify reads " + read
                + "; upgrade one release at a time, and do not go back by more than one";
    }
}
