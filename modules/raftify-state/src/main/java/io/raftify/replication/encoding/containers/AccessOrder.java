package io.raftify.replication.encoding.containers;

import java.io.IOException;
import java.io.ObjectOutput;
import java.io.ObjectOutputStream;
import java.util.LinkedHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a {@code get} reorders a map. It reads the field {@code accessOrder} of the map's serialized form. An experiment with the
 * map would run the methods of a subclass, such as {@code removeEldestEntry}, which may change the state.
 */
@NullMarked
final class AccessOrder {

    private AccessOrder() {}

    @SuppressWarnings("NonApiType") // Only this class has the field.
    static boolean isUsedBy(LinkedHashMap<?, ?> map) {
        try {
            Stream stream = new Stream();
            SerialMethods.WRITE_FIELDS_OF_LINKED_MAP.invoke(map, stream);
            return stream.fields.accessOrder;
        } catch (Error error) {
            throw error;
        } catch (Throwable failure) {
            throw new IllegalStateException("The order of a LinkedHashMap cannot be read.", failure);
        }
    }

    private static final class Stream extends ObjectOutputStream {
        final Fields fields = new Fields();

        Stream() throws IOException {}

        @Override
        public PutField putFields() {
            return fields;
        }

        @Override
        public void writeFields() {}
    }

    /** {@code LinkedHashMap} declares no other serialized field. */
    private static final class Fields extends ObjectOutputStream.PutField {
        boolean accessOrder;

        @Override
        public void put(String name, boolean value) {
            accessOrder = value;
        }

        @Override
        public void put(String name, byte value) {}

        @Override
        public void put(String name, char value) {}

        @Override
        public void put(String name, short value) {}

        @Override
        public void put(String name, int value) {}

        @Override
        public void put(String name, long value) {}

        @Override
        public void put(String name, float value) {}

        @Override
        public void put(String name, double value) {}

        @Override
        public void put(String name, @Nullable Object value) {}

        @Override
        @SuppressWarnings("removal")
        public void write(ObjectOutput out) {}
    }
}
