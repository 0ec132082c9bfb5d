package io.raftify.node;

/**
 * There is too little room for another entry on the disks of too many members; see {@link
 * RaftNodeSettings#minFreeSpace()}. Reads go on. Trying again helps once there is room; no restart is needed.
 * Commands that delete data can run after {@link RaftNode#openDiskReserve}.
 */
public final class DiskFullException extends ProposalRejectedException {

    private static final long serialVersionUID = 1553732809047054438L;

    public DiskFullException(String message) {
        super(message);
    }
}
