package io.raftify.replication.graph;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.types.SealedTypes;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the shape that a stored subtype has in this version, while one graph is read. */
@NullMarked
final class Subtypes {

    private final Shapes shapes;
    private final Map<Shape, Map<String, Shape>> known = new HashMap<>();

    Subtypes(Shapes shapes) {
        this.shapes = shapes;
    }

    /**
     * The subtype of the declared type that has this tag, or null. A type that is not sealed is its own only subtype.
     *
     * @param tag empty for a value that was stored without one
     */
    @Nullable Shape find(Shape declared, String tag) {
        if (!declared.isSealed()) {
            return tag.isEmpty() ? declared : null;
        }
        return known.computeIfAbsent(declared, this::byTag).get(tag);
    }

    /** As {@link #find}, but throws {@link UnfitValueException} if there is none. */
    Shape require(Shape declared, String tag) {
        Shape found = find(declared, tag);
        if (found == null) {
            throw new UnfitValueException(SealedTypes.unknownTag(declared.raw(), tag));
        }
        return found;
    }

    private Map<String, Shape> byTag(Shape sealed) {
        Map<String, Shape> found = new HashMap<>();
        for (SealedTypes.Subtype subtype : SealedTypes.subtypesOf(sealed.type())) {
            Shape shape = shapes.of(subtype.type());
            found.put(subtype.name(), shape);
            found.put(subtype.tag(), shape);
        }
        return found;
    }
}
