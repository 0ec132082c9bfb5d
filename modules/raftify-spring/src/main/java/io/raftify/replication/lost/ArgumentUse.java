package io.raftify.replication.lost;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a command did with its arguments. It holds no object of the state.
 *
 * @param stored the objects that are now in the state
 * @param storedChanges what the command changed in those objects, as in {@code Room.id}
 * @param unstoredChanges the changes that went nowhere
 * @param writtenFields the names of the fields of the state that it wrote; null if they prove nothing about the purpose of a value
 */
record ArgumentUse(
        Set<Role> stored,
        Set<String> storedChanges,
        Map<Role, Set<String>> unstoredChanges,
        @Nullable Set<String> writtenFields) {}
