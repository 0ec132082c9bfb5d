package io.raftify.storage.lmdb;

import io.raftify.storage.DamagedException;
import io.raftify.storage.EntryLog;
import io.raftify.storage.LogBounds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of checking a whole file, so that damage is found before the member votes or answers.
 *
 * @param commit the last complete commit
 * @param lowestStored the lowest entry in the database, which may already be truncated
 * @param configurations the indexes of the configuration entries within the bounds
 */
record StoredLog(Meta commit, Header header, LogBounds bounds, long lowestStored, List<Long> configurations) {

    /**
     * Checks the last complete commit. That may be the one whose meta page looks older: LMDB restores the previous ID after
     * a failed write of the page, and a flipped bit has the same effect on an acknowledged commit. Keeping a complete commit
     * is correct in both cases.
     */
    static StoredLog check(DataFile file, DataFile.Commits commits) throws IOException, DamagedException {
        long latest = commits.latest().transaction();
        if (commits.previous().transaction() != latest - 1) {
            throw new DamagedException("the LMDB meta pages have the non-consecutive transaction IDs "
                    + commits.previous().transaction() + " and " + latest);
        }
        try {
            return check(file, commits.previous().withTransaction(latest + 1));
        } catch (DamagedException noLaterCommit) {
            return check(file, commits.latest());
        }
    }

    private static StoredLog check(DataFile file, Meta commit) throws IOException, DamagedException {
        Header header = Header.decode(file.get(commit.main(), Header.INDEX));
        LogBounds bounds = header.bounds(file.lastKey(commit.main()));
        // Keys are unique and ordered, so there is no gap if none is below this one. One key is the header's.
        long lowest = bounds.last() + 1 - (commit.main().size().entries() - 1);
        List<Long> configurations = new ArrayList<>();
        StructureCheck.run(file, commit, (index, value) -> {
            if (index == Header.INDEX) {
                return;
            }
            if (EntryLog.isConfiguration(Values.decode(index, value)) && bounds.contains(index)) {
                configurations.add(index);
            }
            if (index < lowest || lowest > bounds.first()) {
                throw new DamagedException(
                        "entries are missing in the log from " + bounds.first() + " to " + bounds.last());
            }
        });
        return new StoredLog(commit, header, bounds, lowest, configurations);
    }
}
