package io.raftify.replication.encoding.schema;

import io.raftify.replication.types.ValueType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A type as {@link StateSchema} describes it. Whatever it cannot tell is {@link #UNKNOWN}. */
public final class SchemaType {

    public static final SchemaType UNKNOWN = new SchemaType("", List.of(), Map.of());

    private static final String ARRAY = "[]";

    /** Starts the key of a subtype among the fields, and by itself marks a sealed type. */
    private static final String SUBTYPE = "\"";

    private static final int MAX_DEPTH = 500;

    private final String name;
    private final List<SchemaType> arguments;
    private final Map<String, SchemaType> fields;

    private SchemaType(String name, List<SchemaType> arguments, Map<String, SchemaType> fields) {
        this.name = name;
        this.arguments = arguments;
        this.fields = fields;
    }

    public static SchemaType parse(String schema) {
        return parse(schema, new HashMap<>());
    }

    /** Parses the schemas of one image, whose large types have their fields in its {@linkplain StateSchema#classesOf list of classes}. */
    public static Function<String, SchemaType> parser(String listed) {
        Map<String, Map<String, SchemaType>> classes = new HashMap<>();
        listed.lines().forEach(line -> parse(line, classes));
        return schema -> parse(schema, classes);
    }

    private static SchemaType parse(String schema, Map<String, Map<String, SchemaType>> classes) {
        try {
            return new Parser(schema, classes).schema();
        } catch (IllegalArgumentException malformed) {
            return UNKNOWN;
        }
    }

    public boolean is(Class<?> type) {
        return name.equals(type.getName());
    }

    /** The type argument at a position, or the element type of an array. */
    public SchemaType argument(int position) {
        return position < arguments.size() ? arguments.get(position) : UNKNOWN;
    }

    /** Whether it has the key and value types of a map. */
    public boolean isMap() {
        return name.startsWith("java.") && arguments.size() == 2;
    }

    public SchemaType field(String field) {
        return fields.getOrDefault(field, UNKNOWN);
    }

    public boolean hasField(String field) {
        return fields.containsKey(field);
    }

    public boolean isSealed() {
        return fields.containsKey(SUBTYPE);
    }

    /** The subtype with this {@linkplain SealedTypes.Subtype#tag() tag}. */
    public SchemaType subtype(String tag) {
        return field(SUBTYPE + tag);
    }

    /** A place whose type has changed, such as {@code Driver.license}. The place of a root is empty. */
    public record Change(String place, SchemaType was, ValueType now) {

        private Change into(ValueType.Part part) {
            if (now.isObject()) {
                return new Change(now.raw().getSimpleName() + "." + part.name(), was.field(part.name()), part.type());
            }
            boolean replacedBySealedType = !was.isSealed() && part.name().isEmpty();
            return new Change(place, replacedBySealedType ? was : was.subtype(part.name()), part.type());
        }

        /** The changes within a type that has gained or lost a wrapper, or that has another structure for a different reason. */
        private Stream<Change> inside() {
            if (!was.fields.isEmpty()) {
                ValueType content = now.kind() == ValueType.Kind.MAP ? now.content() : now;
                return was.fields.values().stream().map(field -> new Change("", field, content));
            }
            SchemaType content = was.isMap() ? was.argument(1) : now.isObject() ? was : was.argument(0);
            return now.treeTypes().stream()
                    .skip(now.kind() == ValueType.Kind.MAP ? 1 : 0)
                    .map(part -> new Change("", content, part));
        }

        @Override
        public String toString() {
            return place + " was " + was + " and is " + now;
        }
    }

    /** The places that have another type now, nearest first. A new name of a class and an added {@code Optional} do not count. */
    public List<Change> changesTo(ValueType root) {
        List<Change> changes = new ArrayList<>();
        Set<List<Object>> seen = new HashSet<>();
        Deque<Change> pending = new ArrayDeque<>(List.of(new Change("", this, root)));
        for (Change next = pending.poll(); next != null; next = pending.poll()) {
            SchemaType was = next.was;
            ValueType now = next.now;
            if (was.is(Optional.class) || was.is(AtomicReference.class)) {
                pending.add(new Change(next.place, was.argument(0), now));
            } else if (now.kind() == ValueType.Kind.OPTIONAL
                    || (now.kind() == ValueType.Kind.HOLDER && !was.is(now.raw()))) {
                pending.add(new Change(next.place, was, now.content()));
            } else if (!was.fields.isEmpty() && (now.isObject() || now.kind() == ValueType.Kind.SEALED)) {
                if (seen.add(List.of(was.toString(), now))) {
                    for (ValueType.Part part : now.treeParts()) {
                        pending.add(next.into(part));
                    }
                }
            } else if (was.arguments.size() == now.arguments().size()
                    && !was.arguments.isEmpty()
                    && (was.is(now.raw()) || (was.fields.isEmpty() && !now.isObject()))) {
                for (int i = 0; i < was.arguments.size(); i++) {
                    pending.add(new Change(
                            next.place, was.argument(i), now.arguments().get(i)));
                }
            } else if (!was.name.isEmpty() && !was.is(now.raw())) {
                changes.add(next);
                if (seen.add(List.of(was.toString(), now))) {
                    next.inside().forEach(pending::add);
                }
            }
        }
        return changes;
    }

    /** The type as it was declared, without the fields of its classes. */
    @Override
    public String toString() {
        if (name.equals(ARRAY)) {
            return argument(0) + ARRAY;
        }
        return arguments.isEmpty()
                ? name
                : arguments.stream().map(SchemaType::toString).collect(Collectors.joining(", ", name + "<", ">"));
    }

    private static final class Parser {

        private final String text;

        /** A schema lists the fields of a class only where it first names it. */
        private final Map<String, Map<String, SchemaType>> classes;

        private String endsOfName = "<>[{},;";
        private int at;

        Parser(String text, Map<String, Map<String, SchemaType>> classes) {
            this.classes = classes;
            this.text = text;
        }

        SchemaType schema() {
            SchemaType root = type(0);
            endsOfName += " ";
            while (skip("; ")) {
                Map<String, SchemaType> subtypes = type(0).fields;
                subtypes.put(SUBTYPE, UNKNOWN);
                require(" permits ");
                do {
                    require("\"");
                    String tag = until("\"");
                    require("\" ");
                    subtypes.put(SUBTYPE + tag, type(0));
                } while (skip(" | "));
            }
            return root;
        }

        SchemaType type(int depth) {
            if (depth > MAX_DEPTH) {
                throw new IllegalArgumentException();
            }
            String name = until(endsOfName);
            if (!text.startsWith(ARRAY, at) && skip("[")) {
                until("]");
                require("]");
            }
            List<SchemaType> arguments = new ArrayList<>();
            if (skip("<")) {
                do {
                    arguments.add(type(depth + 1));
                } while (skip(", "));
                require(">");
            }
            Map<String, SchemaType> fields = classes.computeIfAbsent(name + arguments, any -> new HashMap<>());
            if (skip("{") && !skip("}")) {
                do {
                    String field = until(":");
                    require(": ");
                    fields.put(field, type(depth + 1));
                } while (skip(", "));
                require("}");
            }
            SchemaType type = new SchemaType(name, arguments, fields);
            for (int dimensions = depth; dimensions < MAX_DEPTH && skip(ARRAY); dimensions++) {
                type = new SchemaType(ARRAY, List.of(type), Map.of());
            }
            return type;
        }

        private String until(String delimiters) {
            int start = at;
            while (at < text.length() && delimiters.indexOf(text.charAt(at)) < 0) {
                at++;
            }
            return text.substring(start, at);
        }

        private boolean skip(String expected) {
            boolean found = text.startsWith(expected, at);
            at += found ? expected.length() : 0;
            return found;
        }

        private void require(String expected) {
            if (!skip(expected)) {
                throw new IllegalArgumentException();
            }
        }
    }
}
