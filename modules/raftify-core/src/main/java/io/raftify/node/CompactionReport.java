package io.raftify.node;

import java.util.List;

/**
 * The result of {@link RaftNode#compact}.
 *
 * @param index whatever was removed up to this log index is erased
 * @param members every member, by node id
 * @param retained describes the data outside the application's own fields that is still part of the state, and so was not erased
 * @since 0.1.0
 */
public record CompactionReport(long index, List<DirectorySize> members, List<String> retained) {

    public CompactionReport {
        members = List.copyOf(members);
        retained = List.copyOf(retained);
    }

    /** The size of a member's data directory or, with the {@code memory} store, of its snapshots. */
    public record DirectorySize(String nodeId, long bytesBefore, long bytesAfter) {}
}
