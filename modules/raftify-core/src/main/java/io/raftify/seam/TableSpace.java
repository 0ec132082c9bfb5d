package io.raftify.seam;

import io.raftify.node.StateTables;

/**
 * The disk space of the file that holds a member's {@linkplain StateTables tables}. Changed rows reach it with the next checkpoint.
 *
 * @param fileBytes the size of the file
 * @param freeBytes approximately the part of the file in free pages, which later writes reuse
 * @since 0.1.0
 */
public record TableSpace(long fileBytes, long freeBytes) {

    /** Of a member that is not running, has no such file yet, or keeps its tables in the heap. */
    public static final TableSpace NONE = new TableSpace(0, 0);
}
