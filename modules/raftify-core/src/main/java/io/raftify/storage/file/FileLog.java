package io.raftify.storage.file;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftify.storage.EntryLog;
import io.raftify.storage.FailureFlag;
import io.raftify.storage.LogBounds;
import java.util.List;
import java.util.Optional;

/** The log in files. One call that writes is one sync; the engine gathers everything that waits into one call. */
final class FileLog extends EntryLog {

    private final FileMemberStore store;

    FileLog(FileMemberStore store, FailureFlag failure, LogFiles files) {
        super(failure, files.bounds(), files.configurations());
        this.store = store;
    }

    @Override
    protected Optional<LogEntry> read(long index) {
        return store.entry(index).map(CODEC.decoder()::decode);
    }

    @Override
    protected boolean write(String what, LogBounds before, LogBounds after, List<LogEntry> appended) {
        return after.equals(before)
                || store.write(what, new LogBounds(after.first(), after.last() - appended.size()), frame -> {
                    // Encoded in here, since what that throws has to fail the store before the engine sees it (guard
                    // G2).
                    for (LogEntry entry : appended) {
                        frame.add(
                                isConfiguration(entry) ? Frame.CONFIGURATION : Frame.ENTRY,
                                CODEC.encoder().encode(entry));
                    }
                });
    }
}
