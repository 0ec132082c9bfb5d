package io.raftify.member.apply;

/**
 * One measurement of the space that a member has for its next snapshot, and of what that snapshot may take. All sizes are in bytes.
 *
 * @param free what is free on the disk; negative if the member has no disk, or cannot measure it
 * @param reserve what is to stay free
 * @param snapshot the size of the last snapshot, or 0 if there is none
 * @param log the size of the log
 * @param tableFile the size of the table file
 */
record SnapshotSpace(long free, long reserve, long snapshot, long log, long tableFile) {

    static final SnapshotSpace UNKNOWN = new SnapshotSpace(-1, 0, 0, 0, 0);

    /**
     * The free space that is enough for either kind of snapshot. The whole log may have added state. To install the leader's snapshot, the
     * member needs the received rows and a new table file.
     */
    long needed() {
        return reserve + snapshot + log + install();
    }

    /** What is free beyond the larger of the two needs. It is negative if one kind of snapshot may not fit. */
    long spare() {
        return free - reserve - snapshot - Math.max(log, install());
    }

    private long install() {
        return tableFile * 9 / 4;
    }

    boolean isShort() {
        return free < needed();
    }

    /** Why the disk is short, as a clause. */
    String shortage() {
        return free < 0
                ? "it has no disk whose free space it can measure"
                : "its next snapshot may need " + roundedUp(needed()) + " MiB of free space, of which it has "
                        + (free >> 20) + " MiB";
    }

    static long roundedUp(long bytes) {
        return (bytes + (1 << 20) - 1) >> 20;
    }
}
