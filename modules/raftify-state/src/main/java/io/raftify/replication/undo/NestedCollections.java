package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.types.ClassModel;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides which nested collections get a facade. Only their class and their content decide, so all members decide alike. */
final class NestedCollections {

    /** A collection of at most so many immutable values is saved whole. */
    private static final int SMALL = 64;

    private static final Object FIRST = new Object();
    private static final Object SECOND = new Object();

    private NestedCollections() {}

    static boolean needFacade(Object collection) {
        return !isCheapToSave(collection) && !(collection instanceof LinkedHashMap && isInOrderOfAccess(Kinds.asMap(collection)));
    }

    /**
     * Saving mutable elements could lead from one small collection to the next, through the whole state. A queue always gets a facade,
     * because only a facade equals both the queue and another facade of it.
     */
    private static boolean isCheapToSave(Object collection) {
        if (!ClassModel.of(collection.getClass()).hasEquals() || Kinds.keysOf(collection).size() > SMALL) {
            return false;
        }
        for (Object part : Contents.of(collection)) {
            if (!Layout.isLeaf(part)) {
                return false;
            }
        }
        return true;
    }

    /** Only a {@code get} shows that order, and a clone would copy the map. Two keys of our own keep the application's code out of it. */
    private static boolean isInOrderOfAccess(Map<@Nullable Object, @Nullable Object> map) {
        Headroom.requireForWrite();
        map.put(FIRST, null);
        map.put(SECOND, null);
        try {
            Iterator<?> keys = map.keySet().iterator();
            var unused = map.get(FIRST);
            keys.next();
            return false;
        } catch (ConcurrentModificationException moved) {
            return true;
        } finally {
            map.remove(FIRST);
            map.remove(SECOND);
        }
    }
}
