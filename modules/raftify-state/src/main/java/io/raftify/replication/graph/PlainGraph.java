package io.raftify.replication.graph;

import io.raftify.replication.encoding.schema.SchemaType;
import io.raftify.replication.graph.GraphIndex.Content;
import io.raftify.replication.graph.GraphIndex.Form;
import io.raftify.replication.graph.Shape.Kind;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Reads a graph or a tree without the application's classes. It does not hold the content of a graph in the heap.
 *
 * <p>A graph yields the same values as a tree, in which a {@link Supplier} stands for a value and an {@link Iterator} for a
 * list. The receiver must consume them depth-first, before it returns. A shared object has an {@code $id} where it first occurs, and
 * is a {@code $ref} elsewhere.
 */
public final class PlainGraph {

    /** Deeper objects are passed on separately, because JSON parsers limit the nesting. */
    private static final int MAX_DEPTH = 24;

    /** Receives one root. */
    public interface Visitor {

        /** The root is neither a map nor a collection, or has occurred before. */
        void value(@Nullable Object value);

        /**
         * The root is a map or a collection, whose content follows.
         *
         * @param id null unless it is shared
         */
        void container(boolean map, int size, @Nullable Integer id);

        void entry(@Nullable Object key, @Nullable Object value);

        void element(@Nullable Object value);

        /** An object that was too deeply nested, and so has occurred only as a reference. */
        void object(@Nullable Object value);
    }

    private record Postponed(int object, SchemaType type) {}

    private final LongFunction<InputStream> graph;
    private final GraphIndex index;
    private final BitSet occurred = new BitSet();
    private final Deque<Postponed> postponed = new ArrayDeque<>();

    /** Indexes the graph, which the function opens at an offset. */
    public PlainGraph(LongFunction<InputStream> graph) {
        this.graph = graph;
        this.index = new GraphIndex(graph);
    }

    /** Reads a value that is a tree, such as an argument or a row, into maps, lists, strings, numbers, booleans and byte arrays. */
    public static @Nullable Object readTree(byte[] cbor, SchemaType type) {
        return PlainValues.read(cbor, type);
    }

    /** Reads a root that is stored as one tree. */
    public static void readTree(InputStream content, SchemaType type, Visitor visitor) {
        try (JsonParser parser = PlainValues.parser(content)) {
            parser.nextToken();
            visitor.value(PlainValues.read(parser, type));
        }
    }

    /** Reads a container that is stored as an array of trees. The keys and values of a map alternate. */
    public static void readTrees(InputStream content, SchemaType type, Visitor visitor) {
        int width = type.isMap() ? 2 : 1;
        List<@Nullable Object> places = new ArrayList<>();
        try (JsonParser parser = PlainValues.parser(content)) {
            parser.nextToken();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                places.add(PlainValues.read(parser, type.argument(places.size() % width)));
            }
        }
        visitor.container(type.isMap(), places.size() / width, null);
        for (int at = 0; at < places.size(); at += width) {
            if (type.isMap()) {
                visitor.entry(places.get(at), places.get(at + 1));
            } else {
                visitor.element(places.get(at));
            }
        }
    }

    /** The number of roots that can be read, which are fewer than the fields if the graph is malformed. */
    public int roots() {
        return index.roots().size();
    }

    public void read(int number, SchemaType type, Visitor visitor) {
        GraphIndex.Root root = index.roots().get(number);
        Kind kind = root.form().kind();
        try (JsonParser in = PlainValues.parser(graph.apply(root.offset()))) {
            boolean container = in.nextToken() != JsonToken.VALUE_NULL
                    && (kind == Kind.MAP || kind == Kind.COLLECTION)
                    && !occurred.get(in.getIntValue());
            if (container) {
                readContainer(in.getIntValue(), type, visitor);
            } else {
                visitor.value(place(in, root.form(), type, 0));
            }
        }
        for (Postponed next = postponed.poll(); next != null; next = postponed.poll()) {
            visitor.object(new Reader(next.object(), next.type(), 0).identified());
        }
    }

    private void readContainer(int object, SchemaType type, Visitor visitor) {
        Reader reader = new Reader(object, type, 0);
        boolean map = reader.content.form().kind() == Kind.MAP;
        boolean shared = index.isShared(object) && !reader.content.isEmptyConstant();
        occurred.set(object, shared);
        visitor.container(map, reader.content.places() / (map ? 2 : 1), shared ? object : null);
        while (reader.place < reader.content.places()) {
            if (map) {
                visitor.entry(reader.next(), reader.next());
            } else {
                visitor.element(reader.next());
            }
        }
    }

    private @Nullable Object place(JsonParser in, Form form, SchemaType type, int depth) {
        if (form.kind() == Kind.VALUE || in.currentToken() == JsonToken.VALUE_NULL) {
            return PlainValues.read(in, type);
        }
        if (form.kind() == Kind.SEALED) {
            return subtype(in, form, type, depth);
        }
        int object = in.getIntValue();
        Supplier<@Nullable Object> later = () -> object(object, type, depth);
        return later;
    }

    private @Nullable Object subtype(JsonParser in, Form sealed, SchemaType type, int depth) {
        int part = in.getIntValue();
        String tag = sealed.names().get(part);
        in.nextToken();
        Object value = place(in, index.formAt(sealed, part), type.subtype(tag), depth);
        if (value instanceof Supplier<?> object) {
            Supplier<@Nullable Object> later = () -> PlainValues.withSubtype(tag, object.get());
            return later;
        }
        return PlainValues.withSubtype(tag, value);
    }

    private @Nullable Object object(int object, SchemaType type, int depth) {
        if (occurred.get(object)) {
            return Map.of("$ref", object);
        }
        Reader reader = new Reader(object, type, depth);
        if (reader.content.isEmptyConstant()) {
            return reader.value();
        }
        occurred.set(object);
        if (depth >= MAX_DEPTH) {
            reader.in.close();
            postponed.add(new Postponed(object, type));
            return Map.of("$ref", object);
        }
        return index.isShared(object) ? reader.identified() : reader.value();
    }

    /** The places of one object. */
    private final class Reader {

        private final int object;
        private final SchemaType type;
        private final int depth;
        private final JsonParser in;
        private final Content content;
        private int place;

        Reader(int object, SchemaType type, int depth) {
            this.object = object;
            this.type = type;
            this.depth = depth;
            this.in = PlainValues.parser(graph.apply(index.offsetOf(object)));
            in.nextToken();
            this.content = index.head(in);
        }

        @Nullable Object next() {
            Form form = content.form();
            SchemaType part = switch (form.kind()) {
                case VALUES -> type;
                case OBJECT -> type.field(form.names().get(place));
                default -> type.argument(place % form.parts().size());
            };
            in.nextToken();
            Object value = place(in, index.formAt(form, place), part, depth + 1);
            if (++place == content.places()) {
                in.close(); // Returns its buffer for reuse.
            }
            return value;
        }

        Map<String, @Nullable Object> identified() {
            Map<String, @Nullable Object> members = new LinkedHashMap<>();
            members.put("$id", object);
            if (content.form().kind() == Kind.OBJECT) {
                return fields(members);
            }
            members.put("$value", value());
            return members;
        }

        @Nullable Object value() {
            int places = content.places();
            return switch (content.form().kind()) {
                case OBJECT -> fields(new LinkedHashMap<>());
                case ARRAY, COLLECTION ->
                    IntStream.range(0, places).mapToObj(any -> next()).iterator();
                case MAP ->
                    IntStream.range(0, places / 2).mapToObj(any -> entry()).iterator();
                default -> places == 0 ? null : next();
            };
        }

        private Map<String, @Nullable Object> entry() {
            Map<String, @Nullable Object> entry = new LinkedHashMap<>();
            entry.put("key", next());
            entry.put("value", next());
            return entry;
        }

        private Map<String, @Nullable Object> fields(Map<String, @Nullable Object> members) {
            for (String name : content.form().names()) {
                members.put(name.startsWith("$") ? "$" + name : name, next());
            }
            return members;
        }
    }
}
