package io.raftify.replication.graph;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.exact.InexactValues;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.types.ValueType;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Captures, writes, hashes and reads the heap state of one application as object graphs. Each field is a root. Thread-safe.
 *
 * @since 0.1.0
 */
public final class StateGraphs {

    private final Shapes shapes;

    public StateGraphs(CborFormat format) {
        this.shapes = new Shapes(format);
    }

    /** Names a record that can refer to itself and therefore cannot be restored, as a clause; null if the type has none. */
    public static @Nullable String problemWithCycles(ValueType type) {
        return Shapes.problemWithCircles(type);
    }

    /**
     * Describes the type of a root. Keep the result, because each call creates another shape for a container.
     *
     * @param owner the class whose constants may sort the containers of the type
     */
    public Shape shapeOf(ValueType type, @Nullable Class<?> owner) {
        return shapes.of(type, owner);
    }

    /** Begins a graph for {@link Captured#writeTo}. */
    public Captured captureForImage() {
        return new Captured(false);
    }

    /** Begins a graph for {@link Captured#digest}. */
    public Captured captureForDigest() {
        return new Captured(true);
    }

    /**
     * Reads a graph into new objects, without changing the initial containers.
     *
     * @param unreadable describes a root that does not fit its current type, given its number and the cause
     * @return the action that empties and fills the initial containers
     * @throws IOException if the graph is malformed, or a root does not fit
     */
    public Runnable read(
            InputStream source, GraphRoots roots, BiFunction<Integer, @Nullable Throwable, IOException> unreadable)
            throws IOException {
        try {
            return GraphReader.read(shapes, source, roots);
        } catch (GraphReader.UnreadableRootException failure) {
            throw unreadable.apply(failure.root(), failure.getCause());
        }
    }

    /** Whether the application's own code, such as a constructor, can reject a graph that was written without an error. */
    public boolean mayRefuse() {
        return shapes.mayRefuse();
    }

    public void useFormatLevel(int level) {
        shapes.useFormatLevel(level);
    }

    /** Lets any container have a comparator that one of these classes declares. */
    public void useComparatorsOf(List<Class<?>> model) {
        shapes.useComparatorsOf(model);
    }

    /** False below format level 4, where a rollback turns constants into copies. */
    public boolean rollbackKeepsConstants() {
        return shapes.rollbackKeepsConstants();
    }

    /** What snapshots are known to lose. */
    public InexactValues inexact() {
        return shapes.inexact();
    }

    /** The format of the values in snapshots. */
    public CborFormat format() {
        return shapes.format();
    }

    /** The content of some roots at one moment. One thread adds them while no command runs. Then one thread at a time can use it. */
    public final class Captured {

        private final Capture capture;
        private long hashedBytes;

        private Captured(boolean forDigest) {
            this.capture = new Capture(shapes.containers(), forDigest);
        }

        /** Names the initial container of a root. Call this before adding a root that can refer to the container. */
        public void startsWith(int root, Object container) {
            capture.startsWith(root, container);
        }

        /**
         * Adds the next root.
         *
         * @throws UnfitValueException if the value could not be read back
         */
        public void add(Shape shape, @Nullable Object value) {
            capture.add(shape, value);
        }

        /** A measure of the content, which is equal on members with equal states. */
        public long size() {
            return capture.size();
        }

        /** The share of one root in {@link #size()}. */
        public long sizeOf(int root) {
            return capture.sizeOf(root);
        }

        /** Hashes the first root and all that it refers to. */
        public byte[] digest() {
            return digest(false);
        }

        /** As {@link #digest()}. If it ignores sharing, one shared object equals several copies of it. */
        public byte[] digest(boolean ignoresSharing) {
            GraphDigest graph = new GraphDigest(shapes, capture, ignoresSharing);
            byte[] digest = graph.digest();
            hashedBytes = graph.hashedBytes();
            return digest;
        }

        /** The number of bytes that {@link #digest} has hashed. Unlike {@link #size()}, it includes the length of each text and array. */
        public long hashedBytes() {
            return hashedBytes;
        }

        /**
         * Writes all roots, and reports the bytes that each one took.
         *
         * @throws UnfitValueException if a value could not be read back
         */
        public void writeTo(OutputStream target, Consumer<long[]> sizes) throws IOException {
            GraphWriter.write(shapes, capture, target, sizes);
        }
    }
}
