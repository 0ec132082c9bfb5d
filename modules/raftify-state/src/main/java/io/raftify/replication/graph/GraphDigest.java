package io.raftify.replication.graph;

import io.raftify.replication.encoding.containers.ContainerKind;
import io.raftify.replication.graph.Capture.Node;
import io.raftify.replication.graph.Shape.Kind;
import io.raftify.replication.graph.Shape.Part;
import io.raftify.replication.graph.Shape.Primitive;
import io.raftify.replication.hash.ElementHashes;
import io.raftify.replication.hash.HashedOutput;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import tools.jackson.core.JsonGenerator;

/**
 * Hashes a graph, the same on every member whose state is the same: without the order in what promises none, and whichever object
 * is found first. So an object goes into the hash of one that refers to it with its own values, and those of what it refers to, and
 * no deeper; but each object is hashed once by itself, and these hashes are added up.
 */
final class GraphDigest {

    private static final int MOST_AS_IT_IS = 64;

    private final Shapes shapes;
    private final Capture capture;

    /** Each container is hashed once for each depth, however many refer to it. */
    private final List<Map<Node, byte[]>> containers = List.of(new IdentityHashMap<>(), new IdentityHashMap<>());

    private final Set<Node> found = new HashSet<>();
    private final Deque<Node> left = new ArrayDeque<>();

    /** Gets the output of the generator. Containers share that generator, because a nested one would allocate 20 KB of buffers. */
    private ElementHashes hashes;

    private long hashedBytes;

    /** @param ignoresSharing whether equal objects count once, so that one shared object equals several copies of it */
    GraphDigest(Shapes shapes, Capture capture, boolean ignoresSharing) {
        this.hashes = ignoresSharing ? ElementHashes.distinct() : new ElementHashes();
        this.shapes = shapes;
        this.capture = capture;
    }

    long hashedBytes() {
        return hashedBytes;
    }

    /** Of the first root and all that it refers to: 128 bits. */
    byte[] digest() {
        try (JsonGenerator out = shapes.format().mapper().createGenerator(new Output())) {
            place(capture.shape(0), capture.root(0), 1, out);
            end(out);
            for (Node node = left.poll(); node != null; node = left.poll()) {
                Tape.Reader content = capture.content(node);
                for (Part part : node.shape.parts()) {
                    part(part, content, 1, out);
                }
                end(out);
            }
        }
        return HashedOutput.hashOf(hashes.sum());
    }

    private void end(JsonGenerator out) {
        out.flush();
        hashes.endElement();
    }

    /** @param depth 1 if objects go in with what they refer to, 0 if with their own values alone */
    private void part(Part part, Tape.Reader at, int depth, JsonGenerator out) {
        if (part.primitive() == Primitive.NONE) {
            place(part.shape(), at, depth, out);
        } else {
            out.writeNumber(at.number());
        }
    }

    private void place(Shape shape, Tape.Reader at, int depth, JsonGenerator out) {
        Object value = at.reference();
        if (value == null) {
            out.writeNull();
        } else if (shape.isValue()) {
            shapes.write(shape, value, out);
        } else if (shape.kind() == Kind.SEALED) {
            Part subtype = shape.subtypeAt(at);
            out.writeString(subtype.name());
            place(subtype.shape(), at, depth, out);
        } else if (shape.isFlat()) {
            shape.parts().forEach(part -> part(part, at, depth, out));
        } else if (shape.kind() == Kind.OBJECT) {
            object(capture.node(shape, value, at), depth, out);
        } else {
            container(capture.node(shape, value, at), depth, out);
        }
    }

    private void object(Node node, int depth, JsonGenerator out) {
        if (found.add(node)) {
            left.add(node);
        }
        Tape.Reader content = capture.content(node);
        for (Part part : node.shape.parts()) {
            if (depth > 0 || part.primitive() != Primitive.NONE || part.shape().isValue()) {
                part(part, content, 0, out);
            } else {
                Object value = content.reference();
                out.writeBoolean(value != null);
                if (value != null) {
                    part.shape().passReferred(content);
                }
            }
        }
    }

    /** A small one in order goes in as it is: a hash of its own costs more. */
    private void container(Node node, int depth, JsonGenerator out) {
        Shape shape = node.shape;
        Tape.Reader content = capture.content(node);
        int count = shape.kind() == Kind.VALUES
                ? MOST_AS_IT_IS
                : Head.of(shape, content).count();
        if (count >= MOST_AS_IT_IS || !isOrdered(node)) {
            out.writeBinary(hash(node, depth, out));
            return;
        }
        out.writeNumber(count);
        for (int i = 0; i < count; i++) {
            part(shape.part(i), content, depth, out);
        }
    }

    private static boolean isOrdered(Node node) {
        Kind kind = node.shape.kind();
        return !(kind == Kind.COLLECTION || kind == Kind.MAP) || ContainerKind.isOrdered(node.origin);
    }

    /** Ends, since a container's type says how many there are within each other. */
    private byte[] hash(Node node, int depth, JsonGenerator out) {
        byte[] known = containers.get(depth).get(node);
        if (known != null) {
            return known;
        }
        out.flush();
        ElementHashes enclosing = hashes;
        hashes = new ElementHashes();
        Shape shape = node.shape;
        Tape.Reader content = capture.content(node);
        if (shape.kind() == Kind.VALUES) {
            shapes.write(shape, Objects.requireNonNull(content.reference()), out);
        } else {
            elements(node, content, depth, out);
        }
        end(out);
        byte[] sum = hashes.sum();
        hashes = enclosing;
        containers.get(depth).put(node, sum);
        return sum;
    }

    private void elements(Node node, Tape.Reader content, int depth, JsonGenerator out) {
        Shape shape = node.shape;
        int count = Head.of(shape, content).count();
        boolean ordered = isOrdered(node);
        for (int i = 0; i < count; i++) {
            part(shape.part(i), content, depth, out);
            if (!ordered && (i + 1) % shape.parts().size() == 0) {
                end(out);
            }
        }
    }

    private final class Output extends OutputStream {

        @Override
        public void write(int b) {
            hashedBytes++;
            hashes.write(b);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            hashedBytes += length;
            hashes.write(bytes, offset, length);
        }
    }
}
