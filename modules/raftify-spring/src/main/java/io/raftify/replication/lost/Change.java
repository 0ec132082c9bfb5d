package io.raftify.replication.lost;

import io.raftify.replication.isolation.Parts;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change of one field or container. Each element of a collection is wrapped in a list, and so are a key and its value.
 *
 * @param name what was changed, as in {@code Room.open}
 * @param field the index of the field; {@link #CONTENT} for the content of a container
 * @param added the new value of a field, or the new elements
 * @param removed the elements that are gone without a replacement
 * @param now the parts of the changed object
 */
record Change(String name, int field, List<@Nullable Object> added, List<@Nullable Object> removed, Parts now) {

    static final int CONTENT = -1;

    /** Stays the same for as long as nobody changes the object again. */
    int fingerprint() {
        return now.kind() == Parts.Kind.CLONE
                ? Arrays.deepHashCode(now.values().toArray())
                : now.values().stream().map(Values::key).toList().hashCode();
    }
}
