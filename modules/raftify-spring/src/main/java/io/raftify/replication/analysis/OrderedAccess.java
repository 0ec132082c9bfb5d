package io.raftify.replication.analysis;

import io.raftify.replication.bytecode.LibraryCode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Decides whether a call may depend on the order of a sorted collection. Only calls that are known not to are exempt. */
@NullMarked
final class OrderedAccess {

    private static final Set<String> BY_KEY = Set.of(
            "get",
            "getOrDefault",
            "put",
            "putIfAbsent",
            "replace",
            "merge",
            "compute",
            "computeIfAbsent",
            "computeIfPresent",
            "add",
            "remove",
            "contains",
            "containsKey",
            "containsValue",
            "size",
            "isEmpty",
            "clear",
            "entry",
            "of",
            "noneOf",
            "<init>");

    private static final Pattern TAKES_A_COLLECTION =
            Pattern.compile("\\(.*Ljava/(lang/Iterable|util/[\\w/]*(Collection|Set|Map|Queue));.*\\).*");

    private OrderedAccess() {}

    static boolean isPossible(Class<?> caller, Class<?> owner, String name, String descriptor) {
        if (name.equals("copyOf")
                && (owner == Set.class || owner == Map.class || (owner == List.class && caller.isRecord()))) {
            // The copy has no order, or is the defensive one of a record's component.
            return false;
        }
        if (owner.getName().equals("io.raftify.replication.StoredIndex")) {
            // Even the entries with one index key come in the order of the map's keys.
            return true;
        }
        if (LibraryCode.isUnread(owner)
                && TAKES_A_COLLECTION.matcher(descriptor).matches()) {
            return true;
        }
        if (owner == Collection.class || Queue.class.isAssignableFrom(owner)) {
            // The order decides where a priority queue puts an element, and with it the order of equal ones.
            return !name.equals("size") && !name.equals("isEmpty");
        }
        boolean mayBeSorted = Map.class.isAssignableFrom(owner)
                || (Iterable.class.isAssignableFrom(owner) && !List.class.isAssignableFrom(owner));
        return mayBeSorted && !BY_KEY.contains(name);
    }
}
