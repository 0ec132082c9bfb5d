package io.raftify.replication.codec;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.format.CborFormat;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The arguments of a call, some of which are {@linkplain ValueGraphs object graphs}. Part of the stored format:
 *
 * <pre>
 * payload = trees graphs?
 * trees   = [ tree | NO_TREE ... ]   one for each argument
 * graphs  = [ null | bytes ... false? true ] one for each argument; a graph takes the place of its tree
 * </pre>
 *
 * <p>A tree beside a graph serves upcasters, and releases that ignore the graphs. Those fail at {@link #NO_TREE}. The
 * {@code false} says that each graph has a tree and adds only an order to it, so that an upcaster may edit that tree.
 *
 * @since 0.1.0
 */
public final class CallPayload {

    /** A byte string, which no type with parts accepts. */
    static final byte[] NO_TREE = "raftify:graph".getBytes(StandardCharsets.US_ASCII);

    private final CborFormat format;
    private final ArrayNode trees;
    private final List<JsonNode> originals = new ArrayList<>();
    private final JsonNode stored;
    private final JsonNode graphs;

    /** Parses a payload for its upcasters. */
    CallPayload(CborFormat format, byte[] payload) {
        this.format = format;
        stored = format.readTree(payload);
        trees = (ArrayNode) stored.deepCopy();
        graphs = graphsIn(format, payload);
        for (int i = 0; i < trees.size(); i++) {
            if (graphs.path(i).isBinary() && trees.get(i).isBinary()) {
                trees.set(i, new Opaque());
            }
            originals.add(trees.get(i));
        }
    }

    /** The array of graphs; a missing node if there are none. */
    static JsonNode graphsIn(CborFormat format, byte[] payload) {
        try (JsonParser in = format.mapper().createParser(payload)) {
            in.nextToken();
            in.skipChildren();
            return in.nextToken() == JsonToken.START_ARRAY
                    ? format.treeReader().readTree(in)
                    : MissingNode.getInstance();
        }
    }

    /** The trees and the graphs in one array. */
    public static JsonNode withGraphs(CborFormat format, byte[] payload) {
        return format.mapper().createArrayNode().add(format.readTree(payload)).add(graphsIn(format, payload));
    }

    /** Whether only a graph holds one of the arguments. False for the payload of another codec. */
    public static boolean lacksTree(CborFormat format, byte[] payload) {
        try {
            return hasGraphs(format, payload)
                    && format.readTree(payload)
                            .valueStream()
                            .anyMatch(tree -> tree.isBinary() && Arrays.equals(tree.binaryValue(), NO_TREE));
        } catch (RuntimeException ofAnotherCodec) {
            return false;
        }
    }

    /** Whether a payload has graphs. */
    public static boolean hasGraphs(CborFormat format, byte[] payload) {
        return mayHaveGraphs(payload) && !graphsIn(format, payload).isEmpty();
    }

    /** The graphs are an array of indefinite length that ends with an extra {@code true}, so most payloads need no search for them. */
    public static boolean mayHaveGraphs(byte[] payload) {
        return payload.length > 2
                && payload[payload.length - 2] == (byte) 0xf5
                && payload[payload.length - 1] == (byte) 0xff;
    }

    static byte[] join(CborFormat format, byte[] trees, List<byte @Nullable []> graphs, boolean treesMayBeEdited) {
        if (graphs.stream().allMatch(Objects::isNull)) {
            return trees;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(trees);
        try (JsonGenerator out = format.mapper().createGenerator(bytes)) {
            out.writeStartArray();
            for (byte[] graph : graphs) {
                if (graph == null) {
                    out.writeNull();
                } else {
                    out.writeBinary(graph);
                }
            }
            if (treesMayBeEdited) {
                out.writeBoolean(false);
            }
            out.writeBoolean(true);
            out.writeEndArray();
        }
        return bytes.toByteArray();
    }

    /** What the first upcaster gets. */
    ArrayNode trees() {
        return trees;
    }

    /**
     * The payload with the arguments that the last upcaster returned. A graph follows its tree to any position. An edited tree replaces
     * its graph, if that adds only an order.
     *
     * @param onLoss runs if a graph was replaced
     * @throws UnfitValueException if that could lose content, a constant or the lookups of a map
     */
    @SuppressWarnings("ReferenceEquality")
    byte[] with(ArrayNode upcast, Runnable onLoss) {
        List<byte @Nullable []> moved = new ArrayList<>();
        boolean hasNewObjects = false;
        for (int to = 0; to < upcast.size() && !graphs.isEmpty(); to++) {
            JsonNode argument = upcast.get(to);
            int from = IntStream.range(0, originals.size())
                    .filter(i -> originals.get(i) == argument)
                    .findFirst()
                    .orElse(-1);
            boolean unchanged = argument instanceof Opaque || argument.equals(stored.path(from));
            boolean graph = unchanged && graphs.path(from).isBinary();
            if (graph) {
                upcast.set(to, stored.get(from));
            }
            hasNewObjects |= argument.isContainer() && !unchanged;
            moved.add(graph ? graphs.get(from).binaryValue() : null);
        }
        if (hasNewObjects
                && moved.stream().filter(Objects::nonNull).count()
                        < graphs.valueStream().filter(JsonNode::isBinary).count()) {
            if (graphs.valueStream().noneMatch(BooleanNode.FALSE::equals)) {
                throw notEditable();
            }
            onLoss.run();
        }
        return join(format, format.writeTree(upcast), moved, false);
    }

    private static UnfitValueException notEditable() {
        return new UnfitValueException(
                "an argument is an object graph, which an upcaster can only move or drop; pass its node on unchanged, and change its classes as those of state");
    }

    /** Stands for a graph without a tree. Reading it throws, where an empty node would give an upcaster zeros. */
    @SuppressWarnings({"serial", "unchecked"})
    private static final class Opaque extends ObjectNode {

        Opaque() {
            super(JsonNodeFactory.instance, new AbstractMap<>() {
                @Override
                public Set<Map.Entry<String, JsonNode>> entrySet() {
                    throw notEditable();
                }

                @Override
                public JsonNode put(String name, JsonNode value) {
                    throw notEditable();
                }
            });
        }

        @Override
        public JsonNode get(int index) {
            throw notEditable();
        }

        @Override
        public JsonNode path(int index) {
            throw notEditable();
        }
    }
}
