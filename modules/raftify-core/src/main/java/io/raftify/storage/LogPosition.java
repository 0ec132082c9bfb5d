package io.raftify.storage;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import org.jspecify.annotations.Nullable;

/**
 * The term and index of a log's last entry. The greater position is the more up-to-date log (Raft paper, section 5.4.1). Internal.
 *
 * @since 0.1.0
 */
public record LogPosition(long term, long index) implements Comparable<LogPosition> {

    /** Null if the stored log has no entries, or if the store has failed to read the last one. May block on the disk. */
    public static @Nullable LogPosition endOf(MemberStore store) {
        try {
            LogEntry last = store.log().getEntry(store.log().getLastLogIndex());
            return last == null
                    ? null
                    : new LogPosition(last.getId().getTerm(), last.getId().getIndex());
        } catch (LogEntryCorruptedException reportedAsFailureOfTheStore) {
            return null;
        }
    }

    @Override
    public int compareTo(LogPosition other) {
        return term != other.term ? Long.compare(term, other.term) : Long.compare(index, other.index);
    }
}
