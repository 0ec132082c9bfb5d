package io.raftify.replication.graph;

import io.raftify.replication.encoding.Redacted;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.exact.Losses;
import io.raftify.replication.encoding.exact.ValueChecks;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.schema.StateSchema;
import io.raftify.replication.types.ValueType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Serializes one argument or result as heap state is serialized. The bytes are the digest of the type's schema, and then a
 * {@linkplain GraphWriter graph} with one root. Thread-safe.
 *
 * @since 0.1.0
 */
public final class ValueGraphs {

    private static final int DIGEST_BYTES = 8;

    private final Shapes shapes;
    private final boolean ofArguments;
    private final Map<ValueType, Shape> roots = new ConcurrentHashMap<>();

    /** Arguments have bounded numbers, and may lack fields that a later version has added. */
    public ValueGraphs(CborFormat format, boolean ofArguments) {
        this.shapes = new Shapes(format, ofArguments);
        this.ofArguments = ofArguments;
    }

    /** Whether the type could be heap state. */
    public boolean supports(ValueType type) {
        return shapes.format().supports(type) && Shapes.problemWithCircles(type) == null;
    }

    /** Why the type could not be heap state, as clauses. */
    public List<String> problemsWith(ValueType type, @Nullable Class<?> bean) {
        List<String> problems = shapes.format().problemsWith(type.resolvable(), bean);
        return problems.isEmpty()
                ? Stream.ofNullable(Shapes.problemWithCircles(type)).toList()
                : problems;
    }

    /** Walks the type now, so that no command has to. */
    public void prepare(ValueType type) {
        if (supports(type)) {
            var unusedShape = shapeOf(type);
            var unusedDigest = digestOf(type);
        }
    }

    /**
     * Serializes a value, and checks that it can be deserialized.
     *
     * @param tree what the value loses as a tree; null if it has none
     * @throws UnfitValueException if it would not come back as it is
     */
    public byte[] write(ValueType type, @Nullable Object value, @Nullable Losses tree) {
        if (!supports(type)) {
            throw new UnfitValueException(problemsWith(type, null).get(0));
        }
        try {
            Capture capture = new Capture(Containers.OF_A_CALL, false, tree);
            capture.add(shapeOf(type), value);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            out.write(digestOf(type));
            GraphWriter.write(shapes, capture, out);
            byte[] bytes = out.toByteArray();
            var unused = ValueChecks.readingBack(() -> Optional.ofNullable(read(type, bytes)));
            return bytes;
        } catch (StackOverflowError endless) {
            throw new UnfitValueException(
                    "a hashCode, equals or compareTo method follows a cycle of references; let it use only the id");
        } catch (IOException | RuntimeException unwritable) {
            throw new UnfitValueException(Redacted.reason(unwritable));
        }
    }

    /**
     * Deserializes a value, and converts it as state if its type has changed.
     *
     * @throws UnfitValueException if it is malformed or does not fit the type
     */
    public @Nullable Object read(ValueType type, byte[] bytes) {
        if (bytes.length < DIGEST_BYTES || !supports(type)) {
            throw new UnfitValueException("an object graph cannot be read as " + type);
        }
        byte[] graph = Arrays.copyOfRange(bytes, DIGEST_BYTES, bytes.length);
        CborFormat.check(graph);
        Root root = new Root(shapeOf(type), !Arrays.equals(digestOf(type), Arrays.copyOf(bytes, DIGEST_BYTES)));
        try {
            GraphReader.read(shapes, new ByteArrayInputStream(graph), root).run();
        } catch (GraphReader.UnreadableRootException unfit) {
            throw new UnfitValueException(Redacted.reason(Objects.requireNonNull(unfit.getCause())));
        } catch (IOException malformed) {
            throw new UnfitValueException(String.valueOf(malformed.getMessage()));
        }
        if (!ClassUtils.resolvePrimitiveIfNecessary(type.raw()).isInstance(root.value)) {
            throw new UnfitValueException("an object graph does not hold a " + type);
        }
        return root.value;
    }

    private Shape shapeOf(ValueType type) {
        return roots.computeIfAbsent(type, each -> shapes.of(each, null));
    }

    private static byte[] digestOf(ValueType type) {
        return HexFormat.of().parseHex(StateSchema.digest(type));
    }

    private final class Root implements GraphRoots {

        private final Shape shape;
        private final boolean converted;
        private @Nullable Object value;

        Root(Shape shape, boolean converted) {
            this.shape = shape;
            this.converted = converted;
        }

        @Override
        public Shape shape(int root) {
            return shape;
        }

        @Override
        public @Nullable Object start(int root) {
            return null;
        }

        @Override
        public void read(int root, @Nullable Object read) {
            value = read;
        }

        @Override
        public boolean isConverted(int root) {
            return converted;
        }

        @Override
        public boolean acceptsNewPrimitives() {
            return ofArguments;
        }
    }
}
