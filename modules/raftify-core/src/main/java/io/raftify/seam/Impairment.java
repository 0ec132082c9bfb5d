package io.raftify.seam;

/** Why a running member cannot replace one that fails. */
public enum Impairment {

    /** It has lost its disk, and does not vote until it has caught up. */
    REJOINING,

    /** It does not lead, and below half of its reserve it stores no commands. */
    LOW_DISK_SPACE
}
