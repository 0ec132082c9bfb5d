package io.raftify.replication.agreement;

/** Identifies a state, together with the outcomes that led to it. */
public interface Digest {

    /** Stands for the digest of a log that has no seal yet. It matches nothing. */
    Digest NONE = other -> false;

    /** Whether both states could be compared and are the same. */
    boolean matches(Digest other);

    /**
     * Whether a copy of that matching state would answer retries better than this one. For example, another build has put other fields
     * into an exception.
     */
    default boolean prefersCopyOf(Digest sealed) {
        return false;
    }
}
