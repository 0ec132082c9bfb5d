package io.raftify.storage.table;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The keys that have changed in a member's tables between some log entry and the creation of this object. Immutable. */
public final class TableChanges {

    private final @Nullable LongFunction<SortedSet<byte[]>> keys;

    /** Of the tables that were neither created nor replaced since. */
    private final Map<String, Long> ids = new HashMap<>();

    private final Set<String> unchanged = new HashSet<>();

    /** No table may change meanwhile. */
    TableChanges(TableSet set, long base) {
        this.keys = set.journal().after(base);
        for (String name : set.names()) {
            Table table = set.table(name);
            if (keys != null && table.createdAt() <= base) {
                ids.put(name, table.id());
                if (table.changedAt() <= base) {
                    unchanged.add(name);
                }
            }
        }
    }

    public boolean areKnown(String table) {
        return ids.containsKey(table);
    }

    public boolean isUnchanged(String table) {
        return unchanged.contains(table);
    }

    /** Only if they {@link #areKnown}. */
    public List<byte[]> keys(String table) {
        return isUnchanged(table)
                ? List.of()
                : List.copyOf(Objects.requireNonNull(keys).apply(Objects.requireNonNull(ids.get(table))));
    }
}
