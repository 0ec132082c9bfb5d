package io.raftify.replication.lost;

import java.lang.reflect.Field;
import java.util.Set;

/**
 * A change that counts as saved because a command receives its new value.
 *
 * @param before the baseline without the change
 * @param revision the revision of the copy once it had accepted the change
 */
record AssumedSave(WatchedCopy copy, Baseline before, Change change, int revision) {

    /** Counts the change as unsaved again if the command has written only other fields. */
    void verify(Set<String> writtenFields) {
        Field field = before.fieldOf(change);
        if (field != null && !writtenFields.contains(field.getName())) {
            copy.revoke(this);
        }
    }
}
