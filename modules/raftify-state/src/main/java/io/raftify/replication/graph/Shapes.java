package io.raftify.replication.graph;

import io.raftify.internal.FormatFeature;
import io.raftify.replication.encoding.Redacted;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.exact.InexactValues;
import io.raftify.replication.encoding.exact.Locales;
import io.raftify.replication.encoding.exact.RecordChecks;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.graph.Shape.Part;
import io.raftify.replication.graph.Shape.Primitive;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;

/** The shapes of all types that state is declared with, each once, and the form of the values in them. Thread-safe. */
final class Shapes {

    private static final TypeFold<Optional<String>> CIRCLES = TypeFold.of(ValueType::partTypes, Shapes::findCircle);

    private final CborFormat format;
    /** Of classes and values. A container has one for each place that declares it, since each may be declared otherwise later. */
    private final Map<String, Shape> byType = new HashMap<>();

    private final InexactValues inexact = new InexactValues();
    private final ConstantParts constants = new ConstantParts();

    private volatile Supplier<Map<Integer, Comparator<?>>> comparators = Map::of;
    private int count;
    private boolean mayRefuse;
    private volatile Containers containers = Containers.WITHOUT_FACTORIES;
    private final Map<Shape, ObjectWriter> writers = new ConcurrentHashMap<>();
    private final Map<Shape, ObjectWriter> exactWriters = new ConcurrentHashMap<>();
    private final Map<Shape, ObjectReader> readers = new ConcurrentHashMap<>();

    public Shapes(CborFormat format) {
        this(format, false);
    }

    Shapes(CborFormat format, boolean boundedNumbers) {
        this.format = boundedNumbers ? format.forState().withBoundedNumbers() : format.forState();
    }

    /** @param type with all type variables resolved */
    public Shape of(ResolvableType type) {
        return of(ValueType.of(type), null);
    }

    /** Takes the class whose constants may sort the containers of the type. Depth-first, with a stack that a large model fits. */
    public synchronized Shape of(ValueType type, @Nullable Class<?> owner) {
        Deque<Unfinished> path = new ArrayDeque<>();
        Shape root = begin(type, owner, null, path);
        for (Unfinished top = path.peek(); top != null; top = path.peek()) {
            Shape shape = top.shape;
            List<ValueType.Part> declared = shape.isValue() || shape.kind() == Shape.Kind.VALUES
                    ? List.of()
                    : shape.model().parts();
            if (top.parts.size() < declared.size()) {
                ValueType.Part part = declared.get(top.parts.size());
                top.parts.add(partOf(part, begin(part.type(), top.owner, part.field(), path)));
            } else {
                shape.consistsOf(path.pop().parts);
                mayRefuse |= mayRefuse(shape);
            }
        }
        return root;
    }

    private record Unfinished(Shape shape, @Nullable Class<?> owner, List<Part> parts) {}

    private Shape begin(ValueType type, @Nullable Class<?> owner, @Nullable Field field, Deque<Unfinished> path) {
        Shape shape = byType.get(type.toString());
        if (shape == null) {
            shape = new Shape(count++, type, owner, field, this);
            if (shape.isValue() || shape.isSealed() || shape.kind() == Shape.Kind.OBJECT) {
                byType.put(type.toString(), shape);
            }
            if (shape.kind() == Shape.Kind.OBJECT) {
                constants.addAllOf(type.raw());
            }
            path.push(new Unfinished(shape, type.isObject() ? type.raw() : owner, new ArrayList<>()));
        }
        return shape;
    }

    private static Part partOf(ValueType.Part declared, Shape shape) {
        Field field = declared.field();
        return new Part(declared.name(), shape, field, field == null ? Primitive.NONE : Primitive.of(field.getType()));
    }

    /** Those of an object, also if its type never changes. */
    List<Part> fieldsOf(ValueType type) {
        return type.parts().stream()
                .map(part -> partOf(part, of(part.type(), type.raw())))
                .toList();
    }

    /**
     * A record that is created with what it refers to, and so cannot be created again as it was if that refers to it: as a clause;
     * null if there is none.
     */
    public static @Nullable String problemWithCircles(ValueType type) {
        return CIRCLES.apply(type).orElse(null);
    }

    private static Optional<String> findCircle(TypeFold.Group<Optional<String>> group) {
        List<ValueType> objects = group.types().stream()
                .filter(ValueType::isObject)
                .sorted(Comparator.comparing(ValueType::toString))
                .toList();
        return objects.stream()
                .filter(type -> type.kind() == ValueType.Kind.CLASS)
                .findFirst()
                .flatMap(other -> objects.stream()
                        .filter(type -> type.kind() != ValueType.Kind.CLASS)
                        .findFirst()
                        .map(whole -> {
                            boolean record = whole.kind() == ValueType.Kind.RECORD;
                            return (record ? "the record " : "the converted type ")
                                    + whole.raw().getSimpleName() + " refers to "
                                    + other.raw().getSimpleName() + ", which may refer to it; "
                                    + (record ? "make the record a class" : "use a collection of java.util");
                        }))
                .or(() -> group.beyond().flatMap(Optional::stream).findFirst());
    }

    /**
     * Whether what was written may be refused when it is read: by the constructor of a record, or by a container whose elements became
     * equal.
     */
    public synchronized boolean mayRefuse() {
        return mayRefuse;
    }

    private static boolean mayRefuse(Shape shape) {
        return switch (shape.kind()) {
            case OBJECT -> shape.raw().isRecord() || shape.isConverted();
            case COLLECTION, MAP ->
                !List.class.isAssignableFrom(shape.raw())
                        && !shape.parts().get(0).shape().isValue();
            default -> false;
        };
    }

    /** How the containers of the state are captured. Until the format level is known, they are captured as at level 4. */
    public Containers containers() {
        return containers;
    }

    public void useFormatLevel(int level) {
        if (FormatFeature.EXACT_UNMODIFIABLE_COLLECTIONS.isOn(level)) {
            containers = Containers.EXACT;
        } else if (FormatFeature.EXACT_OBJECTS.isOn(level)) {
            containers = Containers.WITHOUT_FACTORIES;
        } else {
            containers = Containers.WITHOUT_COMPARATORS;
        }
    }

    /** Lets any container have a comparator that one of the classes declares, because commands move containers between objects. */
    public void useComparatorsOf(List<Class<?>> model) {
        comparators = SingletonSupplier.of(() -> Orders.declaredIn(model));
    }

    Map<Integer, Comparator<?>> comparators() {
        return comparators.get();
    }

    ConstantParts constants() {
        return constants;
    }

    /** Below format level 4 a rollback turns constants into copies, as it does on members of earlier releases. */
    public boolean rollbackKeepsConstants() {
        return containers != Containers.WITHOUT_COMPARATORS;
    }

    /** What snapshots are known to lose. */
    public InexactValues inexact() {
        return inexact;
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
