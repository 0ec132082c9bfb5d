package io.raftify.replication.lost;

import io.raftify.replication.isolation.PartsReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Matches objects in the arguments of a caller with the deserialized objects that the command receives.
 *
 * @param argument the index of the argument
 * @param declaration the class of an entity, or the field that leads to any other object
 */
record Role(int argument, Object declaration) {

    /** Groups the objects of the arguments, except those outside all entities. Throws if the arguments are too large. */
    static Map<Role, List<Baseline>> group(List<@Nullable Object> arguments, PartsReader reader) {
        Map<Role, List<Baseline>> groups = new HashMap<>();
        long remaining = WatchedCopy.MAX_BYTES;
        for (int i = 0; i < arguments.size(); i++) {
            ObjectGraph graph = ObjectGraph.of(arguments.get(i), reader, remaining);
            if (!graph.isComplete()) {
                throw new IllegalStateException("The arguments are too large to watch.");
            }
            remaining -= graph.bytes();
            for (Baseline baseline : graph.baselines().values()) {
                Object declaration = baseline.isEntity() ? baseline.object().getClass() : baseline.owner();
                if (declaration != null) {
                    groups.computeIfAbsent(new Role(i, declaration), role -> new ArrayList<>())
                            .add(baseline);
                }
            }
        }
        return groups;
    }
}
