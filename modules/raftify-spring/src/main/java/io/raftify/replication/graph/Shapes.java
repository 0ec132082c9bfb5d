package io.raftify.replication.graph;

import io.raftify.replication.encoding.CborFormat;
import io.raftify.replication.encoding.Locales;
import io.raftify.replication.encoding.RecordChecks;
import io.raftify.replication.encoding.Redacted;
import io.raftify.replication.encoding.SealedTypes;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.ValueChecks;
import io.raftify.replication.encoding.WrittenField;
import io.raftify.replication.graph.Shape.Part;
import io.raftify.replication.graph.Shape.Primitive;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;

/** The shapes of all types that state is declared with, each once, and the form of the values in them. Thread-safe. */
public final class Shapes {

    private final CborFormat format;
    /** Of classes and values. A container has one for each place that declares it, since each may be declared otherwise later. */
    private final Map<String, Shape> byType = new HashMap<>();

    private final List<Shape> all = new ArrayList<>();
    private final Map<Shape, ObjectWriter> writers = new ConcurrentHashMap<>();
    private final Map<Shape, ObjectWriter> exactWriters = new ConcurrentHashMap<>();
    private final Map<Shape, ObjectReader> readers = new ConcurrentHashMap<>();

    public Shapes(CborFormat format) {
        this.format = format.forState();
    }

    /** @param type with all type variables resolved */
    public synchronized Shape of(ResolvableType type) {
        Shape known = byType.get(type.toString());
        if (known != null) {
            return known;
        }
        Shape shape = new Shape(all.size(), type);
        all.add(shape);
        if (shape.isValue() || shape.isSealed() || shape.kind() == Shape.Kind.OBJECT) {
            byType.put(type.toString(), shape);
        }
        shape.consistsOf(partsOf(shape));
        return shape;
    }

    private List<Part> partsOf(Shape shape) {
        ResolvableType type = shape.type();
        return switch (shape.kind()) {
            case VALUE, VALUES -> List.of();
            case OBJECT -> fieldsOf(type);
            case SEALED -> subtypesOf(type);
            case ARRAY -> List.of(element(type.getComponentType()));
            case OPTIONAL -> List.of(element(type.getGeneric(0)));
            case COLLECTION -> List.of(element(type.as(Collection.class).getGeneric(0)));
            case HOLDER ->
                List.of(element(
                        Objects.requireNonNull(AtomicHolder.of(shape.raw())).contentType(type)));
            case MAP ->
                List.of(
                        element(type.as(Map.class).getGeneric(0)),
                        element(type.as(Map.class).getGeneric(1)));
        };
    }

    private Part element(ResolvableType type) {
        return new Part("", of(type), null, Primitive.NONE);
    }

    private List<Part> subtypesOf(ResolvableType type) {
        return SealedTypes.subtypesOf(type).stream()
                .map(subtype -> new Part(subtype.tag(), of(subtype.type()), null, Primitive.NONE))
                .toList();
    }

    /** Those of an object, also if its type never changes. */
    List<Part> fieldsOf(ResolvableType type) {
        List<Part> parts = new ArrayList<>();
        for (WrittenField written : WrittenField.all(type)) {
            Field field = written.field();
            field.setAccessible(true);
            parts.add(new Part(written.name(), of(written.type()), field, Primitive.of(field.getType())));
        }
        return parts;
    }

    /**
     * A record that is created with what it refers to, and so cannot be created again as it was if that refers to it: as a clause;
     * null if there is none.
     */
    public static @Nullable String problemWithCircles(Shape shape) {
        for (Shape record : reachable(shape)) {
            if (!record.raw().isRecord() || record.isValue()) {
                continue;
            }
            for (Shape other : reachable(record)) {
                if (other.kind() == Shape.Kind.OBJECT
                        && !other.raw().isRecord()
                        && reachable(other).contains(record)) {
                    return "the record " + record.raw().getSimpleName() + " refers to "
                            + other.raw().getSimpleName() + ", which may refer to it; make the record a class";
                }
            }
        }
        return null;
    }

    private static Set<Shape> reachable(Shape from) {
        Set<Shape> found = new LinkedHashSet<>();
        Deque<Shape> left = new ArrayDeque<>(List.of(from));
        while (!left.isEmpty()) {
            for (Part part : left.remove().parts()) {
                if (found.add(part.shape())) {
                    left.add(part.shape());
                }
            }
        }
        return found;
    }

    /**
     * Whether what was written may be refused when it is read: by the constructor of a record, or by a container whose elements became
     * equal.
     */
    public synchronized boolean mayRefuse() {
        return all.stream().anyMatch(shape -> switch (shape.kind()) {
            case OBJECT -> shape.raw().isRecord();
            case COLLECTION, MAP ->
                !List.class.isAssignableFrom(shape.raw())
                        && !shape.parts().get(0).shape().isValue();
            default -> false;
        });
    }

    synchronized List<Shape> all() {
        return List.copyOf(all);
    }

    /** What keeps objects of this type from being written and read back as they were, as a clause; empty if nothing. */
    public Optional<String> problemWith(ResolvableType type) {
        return format.problemWith(type);
    }

    /** The format of the values in snapshots. */
    public CborFormat format() {
        return format;
    }

    /** Writes a value, the commonest without a writer of Jackson's, which costs more than they do. */
    void write(Shape shape, Object value, JsonGenerator out) {
        if (value instanceof String text) {
            out.writeString(text);
        } else if (value instanceof Long number) {
            out.writeNumber(number);
        } else if (value instanceof Integer number) {
            out.writeNumber(number);
        } else {
            writers.computeIfAbsent(shape, each -> format.writer(each.type())).writeValue(out, value);
        }
    }

    /**
     * Writes a value that is to be restored, not only hashed.
     *
     * @throws UnfitValueException if it would be restored as another value
     */
    void writeExactly(Shape shape, Object value, JsonGenerator out) {
        if (ValueChecks.isAlwaysExact(value)) {
            write(shape, value, out);
            return;
        }
        RecordChecks.beforeWriting(value);
        try {
            exactWriters
                    .computeIfAbsent(shape, each -> Locales.withExactValues(format.writer(each.type())))
                    .writeValue(out, value);
        } catch (DatabindException wrapped) {
            throw wrapped.getCause() instanceof UnfitValueException
                    ? new UnfitValueException(Redacted.reason(wrapped))
                    : wrapped;
        }
    }

    /** Of a value. */
    ObjectReader reader(Shape value) {
        return readers.computeIfAbsent(value, each -> format.reader(each.type()));
    }
}
