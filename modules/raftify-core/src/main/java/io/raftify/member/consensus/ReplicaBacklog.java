package io.raftify.member.consensus;

/**
 * What the engine needs to know about a replica's backlog: the committed entries that the replica has neither applied nor passed over.
 * The defaults describe a replica without a limit. Thread-safe, and no method blocks.
 *
 * @since 0.1.0
 */
public interface ReplicaBacklog {

    ReplicaBacklog UNLIMITED = new ReplicaBacklog() {};

    long NO_LIMIT = Long.MAX_VALUE;

    /** The size of the backlog, in bytes, above which the member stores no further commands. */
    default long limit() {
        return NO_LIMIT;
    }

    /** The last entry before the backlog. */
    default long deliveredIndex() {
        return 0;
    }

    /** The engine has refused commands because of the {@link #limit}. */
    default void heldBack() {}
}
