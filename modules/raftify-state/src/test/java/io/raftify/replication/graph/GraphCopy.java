package io.raftify.replication.graph;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Writes a graph and reads it back. */
final class GraphCopy {

    private GraphCopy() {}

    /** To be called while nothing in it changes. */
    static @Nullable Object of(Shapes shapes, Shape shape, @Nullable Object value) {
        Capture capture = new Capture();
        capture.add(shape, value);
        @Nullable Object[] copy = new Object[1];
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        try {
            GraphWriter.write(shapes, capture, written);
            GraphReader.read(shapes, new ByteArrayInputStream(written.toByteArray()), new GraphRoots() {
                @Override
                public Shape shape(int root) {
                    return shape;
                }

                @Override
                public @Nullable Object start(int root) {
                    return null;
                }

                @Override
                public void read(int root, @Nullable Object value) {
                    copy[0] = value;
                }
            });
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return copy[0];
    }
}
