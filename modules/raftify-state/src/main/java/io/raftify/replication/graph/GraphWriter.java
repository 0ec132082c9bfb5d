package io.raftify.replication.graph;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.exact.ConstantTags;
import io.raftify.replication.graph.Capture.Node;
import io.raftify.replication.graph.Shape.Kind;
import io.raftify.replication.graph.Shape.Part;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.exc.JacksonIOException;

/**
 * Writes a captured graph, once. Part of the persistent format: a sequence of CBOR values (RFC 8742).
 *
 * <pre>
 * graph  = count shape*count count (number of a shape)*count record*    the shapes, those of the roots, then records
 * shape  = kind count (name number)*count        of each part its name, and the number of its shape
 * record = number content                        an object of the shape of that number, which gets the next number as an object
 *        | SHELL number head                     as above, of an object whose content follows later
 *        | FILL object number content            that content
 *        | ROOT place                            of the next root; nothing follows the last one
 * content = value | head place*count             the first for an array of values
 * head    = nothing for an object | kind root count for collection, map and holder | count for others; the root is the one that began
 *           with it, counted from 1, or 0
 * place  = value | null | object                 as the part's shape says: the value itself, or the object's number
 *        | part place                            of a sealed type: the subtype among the shape's parts, counted from 0, and its place
 * </pre>
 *
 * <p>A class without objects is listed without parts. The record of a constant or of its part has a {@linkplain ConstantTags tag}, and the kind of
 * a container may include its {@linkplain Orders comparator}. From format level 5 on, the kind may be a {@link FactoryKind}.
 *
 * <p>An object stands behind all that it refers to, so that it can be created whole. Where objects refer to each other in a circle, one
 * is created empty before and filled later. No object stands inside another one, so that a graph may be as deep as it likes.
 */
final class GraphWriter {

    static final int SHELL = -1;
    static final int FILL = -2;
    static final int ROOT = -3;

    static final int UNSEEN = -1;
    private static final int UNDER_WAY = -2;

    private final Shapes shapes;
    private final Capture capture;
    private final JsonGenerator out;
    private final IdentityNumbers flat;
    private final Deque<Visit> stack = new ArrayDeque<>();
    private final Map<Shape, Integer> shapeNumbers = new HashMap<>();
    private int written;

    /** An object, and how many of the places in it have been looked at. */
    private static final class Visit {

        private final Node node;
        private final Tape.Reader content;
        private final int places;
        private int next;

        Visit(Node node, Tape.Reader content) {
            this.node = node;
            this.content = content;
            this.places = node.shape.holdsValuesOnly()
                    ? 0
                    : Head.of(node.shape, content).count();
        }
    }

    private GraphWriter(Shapes shapes, Capture capture, JsonGenerator out) {
        this.shapes = shapes;
        this.capture = capture;
        this.flat = capture.numbers();
        this.out = out;
    }

    /**
     * Does not close what it writes to.
     *
     * @throws UnfitValueException if something in it cannot be written and read back
     */
    public static void write(Shapes shapes, Capture capture, OutputStream target) throws IOException {
        write(shapes, capture, target, sizes -> {});
    }

    /** Also reports how many bytes each root took. */
    public static void write(Shapes shapes, Capture capture, OutputStream target, Consumer<long[]> sizes)
            throws IOException {
        Unclosable counted = new Unclosable(target);
        try (JsonGenerator out = shapes.format().mapper().createGenerator(counted)) {
            sizes.accept(new GraphWriter(shapes, capture, out).write(counted));
        } catch (JacksonIOException disk) {
            throw disk.getCause();
        }
    }

    private long[] write(Unclosable counted) {
        long[] sizes = new long[capture.roots()];
        List<Shape> all = listShapes();
        out.writeNumber(all.size());
        for (Shape shape : all) {
            out.writeNumber(shape.kind().number());
            out.writeNumber(listedParts(shape).size());
            for (Part part : listedParts(shape)) {
                out.writeString(part.name());
                out.writeNumber(numberOf(part.shape()));
            }
        }
        out.writeNumber(capture.roots());
        for (int root = 0; root < capture.roots(); root++) {
            out.writeNumber(numberOf(capture.shape(root)));
        }
        for (int root = 0; root < capture.roots(); root++) {
            long before = counted.count() + out.streamWriteOutputBuffered();
            visit(capture.shape(root), capture.root(root));
            while (!stack.isEmpty()) {
                Visit visit = stack.peek();
                if (visit.next < visit.places) {
                    visit(visit.node.shape.part(visit.next++), visit.content);
                } else {
                    stack.pop();
                    write(visit.node);
                }
            }
            out.writeNumber(ROOT);
            place(capture.shape(root), capture.root(root));
            sizes[root] = counted.count() + out.streamWriteOutputBuffered() - before;
        }
        return sizes;
    }

    /** Only the shapes that this graph needs, so that its size does not grow with the model. */
    private List<Shape> listShapes() {
        List<Shape> listed = new ArrayList<>();
        Consumer<Shape> list = shape -> {
            if (shapeNumbers.putIfAbsent(shape, listed.size()) == null) {
                listed.add(shape);
            }
        };
        IntStream.range(0, capture.roots()).mapToObj(capture::shape).forEach(list);
        for (int i = 0; i < listed.size(); i++) {
            listedParts(listed.get(i)).forEach(part -> list.accept(part.shape()));
        }
        return listed;
    }

    private List<Part> listedParts(Shape shape) {
        return shape.kind() != Kind.OBJECT || capture.hasObjectOf(shape) ? shape.parts() : List.of();
    }

    private int numberOf(Shape shape) {
        return Objects.requireNonNull(shapeNumbers.get(shape));
    }

    private void visit(Part part, Tape.Reader at) {
        if (part.primitive() == Shape.Primitive.NONE) {
            visit(part.shape(), at);
        } else {
            at.number();
        }
    }

    private void visit(Shape shape, Tape.Reader at) {
        Object value = at.reference();
        if (value == null || shape.isValue()) {
            return;
        }
        if (shape.kind() == Kind.SEALED) {
            visit(shape.subtypeAt(at).shape(), at);
            return;
        }
        if (shape.isFlat()) {
            if (flat.putIfAbsent(value, at.lastReference(), written) < 0) {
                written++;
                ConstantTags.write(shapes.constants().tagOf(value), out);
                out.writeNumber(numberOf(shape));
                places(shape, shape.parts().size(), at);
            } else {
                shape.pass(at);
            }
            return;
        }
        Node node = capture.node(shape, value, at);
        if (node.number == UNSEEN) {
            node.number = UNDER_WAY;
            stack.push(new Visit(node, capture.content(node)));
        } else if (node.number == UNDER_WAY) {
            shell(node);
        }
    }

    private void shell(Node node) {
        if (!GraphReader.canBeFilledLater(node.shape, node.origin)) {
            throw inACircle(node);
        }
        node.number = written++;
        out.writeNumber(SHELL);
        out.writeNumber(numberOf(node.shape));
        head(node.shape, capture.content(node));
    }

    private void write(Node node) {
        if (node.number == UNDER_WAY) {
            node.number = written++;
            ConstantTags.write(shapes.constants().tagOf(node.origin), out);
        } else {
            out.writeNumber(FILL);
            out.writeNumber(node.number);
        }
        Shape shape = node.shape;
        Tape.Reader content = capture.content(node);
        out.writeNumber(numberOf(shape));
        if (shape.kind() == Kind.VALUES) {
            shapes.writeExactly(shape, Objects.requireNonNull(content.reference()), out);
        } else {
            places(shape, head(shape, content), content);
        }
    }

    private static UnfitValueException inACircle(Node node) {
        return new UnfitValueException(
                "a " + node.origin.getClass().getName()
                        + " refers to itself through others, and cannot be created before them; make it a class whose fields can be set");
    }

    private int head(Shape shape, Tape.Reader content) {
        Head head = Head.of(shape, content);
        if (head.kind() >= 0) {
            out.writeNumber(head.kind());
            out.writeNumber(head.start() + 1);
        }
        if (shape.kind() != Kind.OBJECT) {
            out.writeNumber(head.count());
        }
        return head.count();
    }

    private void places(Shape shape, int count, Tape.Reader at) {
        for (int i = 0; i < count; i++) {
            Part part = shape.part(i);
            switch (part.primitive()) {
                case WHOLE -> out.writeNumber(at.number());
                case FRACTION -> out.writeNumber(Double.longBitsToDouble(at.number()));
                case TRUTH -> out.writeBoolean(at.number() != 0);
                case NONE -> place(part.shape(), at);
            }
        }
    }

    private void place(Shape shape, Tape.Reader at) {
        Object value = at.reference();
        if (value == null) {
            NullValues.write(shape, out);
        } else if (shape.isValue()) {
            shapes.writeExactly(shape, value, out);
        } else if (shape.kind() == Kind.SEALED) {
            int subtype = (int) at.number();
            out.writeNumber(subtype);
            place(shape.parts().get(subtype).shape(), at);
        } else if (shape.isFlat()) {
            out.writeNumber(flat.get(value));
            shape.pass(at);
        } else {
            out.writeNumber(capture.node(shape, value, at).number);
        }
    }
}
