package io.raftify.replication.undo;

import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.encoding.containers.Contents;
import io.raftify.replication.types.ClassModel;
import java.util.LinkedHashMap;

/** Decides which nested collections get a facade. Only their class and their content decide, so all members decide alike. */
final class NestedCollections {

    /** A collection of at most so many immutable values is saved whole. */
    private static final int SMALL = 64;

    private NestedCollections() {}

    /** A queue equals only itself, so it would not equal its facade where a command meets both. */
    static boolean needFacade(Object collection) {
        return ClassModel.of(collection.getClass()).hasEquals()
                && (Kinds.countsSeparately(collection) || !isCheapToSave(collection))
                && !(collection instanceof LinkedHashMap<?, ?> map && ContainerKind.isInOrderOfAccess(map));
    }

    /** Saving mutable elements could lead from one small collection to the next, through the whole state. */
    private static boolean isCheapToSave(Object collection) {
        if (Kinds.keysOf(collection).size() > SMALL) {
            return false;
        }
        for (Object part : Contents.of(collection)) {
            if (!Layout.isLeaf(part)) {
                return false;
            }
        }
        return true;
    }
}
