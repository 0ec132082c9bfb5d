package io.raftify.replication.encoding.containers;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Looks inside objects of the JDK, whose fields are closed to reflection. Serialization offers the value of a field to {@code
 * replaceObject} before it writes that value. The only method of that value that can run earlier is its {@code writeReplace}.
 */
final class WrappedContainer {

    private WrappedContainer() {}

    static List<Object> inside(Object wrapper, Predicate<Object> isWrapper) {
        try (Probe probe = new Probe(isWrapper)) {
            probe.writeObject(wrapper);
            return probe.found;
        } catch (IOException | RuntimeException notSerializable) {
            return List.of();
        }
    }

    private static final class Probe extends ObjectOutputStream {
        private final Predicate<Object> isWrapper;
        private final List<Object> found = new ArrayList<>();

        Probe(Predicate<Object> isWrapper) throws IOException {
            super(OutputStream.nullOutputStream());
            this.isWrapper = isWrapper;
            enableReplaceObject(true);
        }

        /** Null keeps the stream out of the value. */
        @Override
        protected @Nullable Object replaceObject(Object value) {
            if (isWrapper.test(value)) {
                return value;
            }
            found.add(value);
            return null;
        }
    }
}
