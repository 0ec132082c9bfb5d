package io.raftify.cli;

import static io.raftify.cli.Raftify.text;

import io.raftify.engine.MemberFiles;
import io.raftify.node.NodeStartException;
import io.raftify.replication.state.MapSizes;
import java.io.IOException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The field {@code tables} of a member's status or of a data directory: the size of the tables and of each stored map. */
final class TableSizes {

    private static final JsonMapper JSON = new JsonMapper();

    private TableSizes() {}

    /** Of the newest snapshot; null as JSON if there is none. Damage becomes the field {@code error}, so that the rest is still shown. */
    static JsonNode read(MemberFiles files) {
        ObjectNode sizes = JSON.createObjectNode();
        try {
            if (!(JSON.valueToTree(files.tables()) instanceof ObjectNode tables)) {
                return JSON.nullNode();
            }
            sizes.setAll(tables);
            var maps = files.state(MapSizes::in);
            ArrayNode list = sizes.putArray("maps");
            if (maps != null) {
                maps.forEach((name, size) -> list.addObject()
                        .put("name", name)
                        .put("entries", size.entries())
                        .put("bytes", size.bytes()));
            }
        } catch (IOException | NodeStartException unreadable) {
            sizes.put("error", "The sizes cannot be read (" + unreadable + "). Run 'raftify verify'.");
        }
        return sizes;
    }

    static void addToStatus(JsonNode tables, Table table) {
        if (tables.path("fileBytes").asLong(0) > 0) {
            table.row(
                    "table file", text(tables, "fileBytes") + " bytes, " + text(tables, "freeBytes") + " of them free");
        }
        addMaps(tables, table, "");
    }

    /** Takes what {@link #read} returned. */
    static void addToDirectory(JsonNode tables, Table table) {
        if (tables.path("bytes").asLong(0) > 0) {
            table.row("table bytes", text(tables, "bytes"));
        }
        addMaps(tables, table, " in the snapshot");
        if (tables.has("error")) {
            table.row("tables", text(tables, "error"));
        }
    }

    private static void addMaps(JsonNode tables, Table table, String suffix) {
        for (JsonNode map : tables.path("maps")) {
            String entries = text(map, "entries") + (map.path("entries").asLong(0) == 1 ? " entry, " : " entries, ");
            table.row("map", text(map, "name") + ": " + entries + text(map, "bytes") + " bytes" + suffix);
        }
    }
}
