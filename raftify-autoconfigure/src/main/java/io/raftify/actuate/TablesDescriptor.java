package io.raftify.actuate;

import io.raftify.seam.InternalNode;
import io.raftify.seam.TableSpace;
import java.util.List;
import java.util.Map;

/**
 * A member's table file and stored maps, as the status and the console show them. Internal to raftify.
 *
 * @see TableSpace
 */
public record TablesDescriptor(long fileBytes, long freeBytes, List<MapDescriptor> maps) {

    /**
     * One stored map.
     *
     * @param name {@code bean.field}
     * @param bytes of the serialized keys and values
     */
    public record MapDescriptor(String name, long entries, long bytes) {}

    /** Takes the entries and the bytes by the name of their map. */
    public static TablesDescriptor of(InternalNode node, Map<String, Long> entries, Map<String, Long> bytes) {
        TableSpace space = node.tableSpace();
        if (space.fileBytes() == 0 && node.status().parked() != null) {
            // A member that parks at its snapshot has only the initial values, which would look like lost data.
            return new TablesDescriptor(0, 0, List.of());
        }
        return new TablesDescriptor(
                space.fileBytes(),
                space.freeBytes(),
                entries.entrySet().stream()
                        .map(map ->
                                new MapDescriptor(map.getKey(), map.getValue(), bytes.getOrDefault(map.getKey(), 0L)))
                        .toList());
    }
}
