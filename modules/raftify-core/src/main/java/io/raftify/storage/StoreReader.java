package io.raftify.storage;

import com.alipay.sofa.jraft.entity.LogEntry;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a {@link MemberStore}, for tools. It creates, changes and locks no file. Damage is reported as the
 * {@link io.raftify.node.NodeStartException} that a member would fail with.
 */
public interface StoreReader extends Closeable {

    /** The name of the record that says to which member and data directory the log belongs. */
    String IDENTITY = "identity";

    /** The indexes of the log when this reader was opened. */
    LogBounds bounds();

    /** Reads and verifies an entry within the bounds. */
    LogEntry entry(long index) throws IOException;

    /** Every record written by {@link MemberStore#keep}, and {@link #IDENTITY}. Excludes the store's own bookkeeping. */
    Map<String, byte[]> records() throws IOException;

    /** The last entry that holds a membership, or null if the log has none. */
    default @Nullable LogEntry lastConfiguration() throws IOException {
        LogBounds bounds = bounds();
        for (long index = bounds.last(); index >= bounds.first(); index--) {
            LogEntry entry = entry(index);
            if (EntryLog.isConfiguration(entry)) {
                return entry;
            }
        }
        return null;
    }
}
