package io.raftify.replication.graph;

import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.graph.Shape.Kind;
import org.jspecify.annotations.Nullable;

/**
 * What is known of an object before its places.
 *
 * @param kind of the container; 0 if it is one that only the application can create, negative if it is none
 * @param start the root that began with the container; negative if none did
 * @param count of the places
 */
record Head(int kind, int start, int count) {

    static Head of(Shape shape, Tape.Reader content) {
        if (shape.kind() == Kind.OBJECT) {
            return new Head(-1, -1, shape.parts().size());
        }
        boolean mayStay = shape.kind().mayStay();
        int kind = mayStay ? (int) content.number() : -1;
        int start = mayStay ? (int) content.number() - 1 : -1;
        return new Head(kind, start, Math.toIntExact(content.number()));
    }

    /** Null if the kind is none that this version can create. */
    @Nullable ContainerKind container() {
        return FactoryKind.containerNumbered(kind & ((1 << Orders.KIND_BITS) - 1));
    }

    /** The number of the container's comparator; 0 if it has none. */
    int order() {
        return kind >> Orders.KIND_BITS;
    }
}
