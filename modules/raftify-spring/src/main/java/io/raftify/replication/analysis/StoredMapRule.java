package io.raftify.replication.analysis;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Finds a command that creates a stored map. Only the map of a bean's own field gets a table, a rollback and a place in snapshots. */
@NullMarked
record StoredMapRule(Findings findings) {

    private static final Pattern CREATES = Pattern.compile("io/raftify/replication/StoredMap create\\(");

    void check(Call call) {
        if (call.is(CREATES)) {
            findings.add(Cause.NEW_STORED_MAP, call, call.describe());
        }
    }
}
