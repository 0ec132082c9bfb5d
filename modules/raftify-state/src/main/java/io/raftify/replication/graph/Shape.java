package io.raftify.replication.graph;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.containers.AtomicHolder;
import io.raftify.replication.types.Converter;
import io.raftify.replication.types.SealedTypes;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;

/** How what is declared with one type is taken apart, and put together again. */
public final class Shape {

    /** The numbers are part of the persistent format. */
    enum Kind {
        /** Can never change, so that a reference is as good as a copy; written as one value. */
        VALUE(0),
        /** An array of values; written as one. */
        VALUES(1),
        OBJECT(2),
        OPTIONAL(3),
        ARRAY(4),
        COLLECTION(5),
        MAP(6),
        /** An {@link AtomicHolder}, with the one value in it. */
        HOLDER(7),
        /** A sealed type that is not a value. It is no object itself: a place of it holds one of its parts. */
        SEALED(8);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        int number() {
            return number;
        }

        /** Whether a marked field may begin with one that stays when what is in it is replaced. */
        boolean mayStay() {
            return this == COLLECTION || this == MAP || this == HOLDER;
        }

        static Kind of(ValueType type) {
            return type.isImmutable()
                    ? VALUE
                    : switch (type.kind()) {
                        case ARRAY -> type.content().isImmutable() ? VALUES : ARRAY;
                        case OPTIONAL -> OPTIONAL;
                        case MAP -> MAP;
                        case COLLECTION -> COLLECTION;
                        case SEALED -> SEALED;
                        case HOLDER -> HOLDER;
                        default -> OBJECT;
                    };
        }
    }

    /**
     * What stands at one place in an object.
     *
     * @param name of the field; empty for all elements, keys or values of a container; of a subtype, its tag
     * @param field null if there is none
     */
    record Part(String name, Shape shape, @Nullable Field field, Primitive primitive) {

        /** The field, where there is one. */
        Field ofObject() {
            return Objects.requireNonNull(field, "only containers and converted values have parts without a field");
        }
    }

    /** How the field's value is kept: a number needs no object of its own. */
    enum Primitive {
        NONE,
        WHOLE,
        FRACTION,
        TRUTH;

        static Primitive of(Class<?> type) {
            if (!type.isPrimitive() || type == char.class) {
                return NONE;
            }
            if (type == boolean.class) {
                return TRUTH;
            }
            return type == float.class || type == double.class ? FRACTION : WHOLE;
        }
    }

    /** Containers with no more elements than that are small if their elements are. */
    static final int FEW = 8;

    /** As an object with two lists of objects with some fields. */
    private static final int LARGE = 128;

    private final int number;
    private final Kind kind;
    private final ValueType type;
    private final @Nullable Orders orders;
    private final Class<?> raw;
    private final boolean sealed;
    private final boolean storedForm;
    private List<Part> parts = List.of();
    private boolean flat;

    /** How many values and references are in it at most, if containers hold few elements; large as well if it may be within itself. */
    private int most = LARGE;

    Shape(int number, ValueType type, @Nullable Class<?> owner, @Nullable Field field, Shapes shapes) {
        this.number = number;
        this.kind = Kind.of(type);
        this.type = type;
        this.raw = type.raw();
        this.storedForm = owner != null
                && Converter.of(owner) != null
                && (raw == Map.class || raw == Set.class || raw == List.class || raw == Collection.class);
        this.orders = kind == Kind.MAP || kind == Kind.COLLECTION
                ? new Orders(type.parts().get(0).type().raw(), owner, field, shapes)
                : null;
        this.sealed = type.kind() == ValueType.Kind.SEALED;
    }

    /** Later than the constructor, since a class may refer to itself. */
    void consistsOf(List<Part> all) {
        parts = all;
        flat = kind == Kind.OBJECT && all.stream().allMatch(part -> part.shape.kind == Kind.VALUE);
        int sum = all.stream().mapToInt(part -> part.shape.most).sum();
        most = kind == Kind.SEALED
                ? all.stream().mapToInt(part -> part.shape.most).max().orElse(1)
                : Math.min(LARGE, 1 + (kind == Kind.OBJECT ? sum : FEW * sum));
    }

    int number() {
        return number;
    }

    Kind kind() {
        return kind;
    }

    ResolvableType type() {
        return type.resolvable();
    }

    ValueType model() {
        return type;
    }

    boolean isConverted() {
        return type.kind() == ValueType.Kind.CONVERTED;
    }

    /** Whether it is a collection or map that a converter returns, which may be any view of its value. */
    boolean isStoredForm() {
        return storedForm;
    }

    /** Of a collection or map. */
    Orders orders() {
        return Objects.requireNonNull(orders);
    }

    Class<?> raw() {
        return raw;
    }

    /** Of an object its fields; of a map keys and values; of other containers their elements. */
    List<Part> parts() {
        return parts;
    }

    /** The part at a place, of which a container has as many as it has elements. */
    Part part(int place) {
        return kind == Kind.OBJECT ? parts.get(place) : parts.get(place % parts.size());
    }

    /** Of a sealed type: the place among its parts of the value's subtype. */
    int subtypeOf(Object value) {
        Class<?> actual = SealedTypes.classOf(value);
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i).shape.raw == actual) {
                return i;
            }
        }
        throw new UnfitValueException(SealedTypes.notPermitted(raw, value));
    }

    /** Of a sealed type: reads the subtype that follows a reference. A place of that subtype is next. */
    Part subtypeAt(Tape.Reader at) {
        return parts.get((int) at.number());
    }

    /** Whether the type is sealed, also if it is a value. */
    boolean isSealed() {
        return sealed;
    }

    boolean isValue() {
        return kind == Kind.VALUE;
    }

    /** Whether it refers to nothing that can change. */
    boolean isFlat() {
        return flat;
    }

    /** Whether little is in it, as long as no container has more than a {@linkplain #FEW few} elements. */
    boolean isSmall() {
        return most < LARGE;
    }

    /** Reads over what an object holds. */
    void pass(Tape.Reader at) {
        if (kind == Kind.VALUES) {
            at.reference();
            return;
        }
        int count = Head.of(this, at).count();
        for (int i = 0; i < count; i++) {
            Part part = part(i);
            if (part.primitive != Primitive.NONE) {
                at.number();
            } else if (at.reference() != null && !part.shape.isValue()) {
                part.shape.passReferred(at);
            }
        }
    }

    /** Reads over what follows a reference to such an object. */
    void passReferred(Tape.Reader at) {
        if (kind == Kind.SEALED) {
            Shape subtype = subtypeAt(at).shape;
            at.reference();
            if (!subtype.isValue()) {
                subtype.passReferred(at);
            }
        } else if (flat || at.number() == Capture.HERE) {
            pass(at);
        }
    }

    /** Whether every element and key, or every field, is a value. */
    boolean holdsValuesOnly() {
        return kind == Kind.VALUES || parts.stream().allMatch(part -> part.shape.isValue());
    }

    @Override
    public String toString() {
        return type.toString();
    }
}
