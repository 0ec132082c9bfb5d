package io.raftify.replication.encoding.certain;

import io.raftify.replication.types.Constants;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The state of one check: its depth, and the objects that it has passed. Not thread-safe. */
final class Walk {

    /** Far below the depth at which a reader or the stack fails. */
    private static final int MAX_DEPTH = 32;

    private int depth;

    /** Most values have only one object with an identity, and need no set. */
    private @Nullable Object first;

    private @Nullable Set<Object> others;

    /** Begins the parts of a value. Returns false if they are nested too deeply, which ends the walk. */
    boolean descend() {
        return ++depth <= MAX_DEPTH;
    }

    void ascend() {
        depth--;
    }

    /**
     * Notes a reference to an object other than a record or a scalar. Returns false for the second reference to an object that can
     * change, because a copy has two objects in its place.
     */
    @SuppressWarnings("ReferenceEquality")
    boolean refersTo(Object value) {
        if (first == null) {
            first = value;
            return true;
        }
        if (others == null) {
            others = Collections.newSetFromMap(new IdentityHashMap<>());
        }
        return (value != first && others.add(value)) || Constants.isFrozen(value);
    }
}
