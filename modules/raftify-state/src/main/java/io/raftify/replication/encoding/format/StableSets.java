package io.raftify.replication.encoding.format;

import io.raftify.replication.hash.TreeHash;
import io.raftify.replication.types.Converter;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.CollectionType;

/**
 * Writes the sets whose order {@linkplain StableOrder depends on the JVM} in a fixed order, so that all members have the same outcome.
 * Elements without a natural order are sorted by their {@link TreeHash}, which a new nullable field does not change.
 */
final class StableSets {

    private StableSets() {}

    /** Serializes a value with a writer whose mapper has the {@link #modifier}. */
    static byte[] write(ObjectWriter writer, @Nullable Object value) {
        Output out = new Output();
        writer.withAttribute(Output.class, out).writeValue(out, value);
        return out.toByteArray();
    }

    static ValueSerializerModifier modifier() {
        return new Modifier();
    }

    /** Elements are sorted after they are written, so that a set within a set is serialized only once. */
    private static final class Output extends ByteArrayOutputStream {

        @SuppressWarnings("ArrayRecordComponent") // An element is only sorted by its hash, and never compared.
        private record Element(long hash, byte[] bytes) {}

        /** Reorders the last values in the buffer, given where each of them begins. */
        synchronized void sort(List<Integer> starts) {
            List<Element> elements = new ArrayList<>(starts.size());
            for (int i = 0; i < starts.size(); i++) {
                byte[] bytes =
                        Arrays.copyOfRange(buf, starts.get(i), i + 1 < starts.size() ? starts.get(i + 1) : count);
                elements.add(new Element(TreeHash.of(bytes), bytes));
            }
            elements.sort(Comparator.comparingLong(Element::hash));
            count = starts.get(0);
            elements.forEach(element -> writeBytes(element.bytes));
        }
    }

    @SuppressWarnings("serial")
    private static final class Modifier extends ValueSerializerModifier {

        @Override
        public ValueSerializer<?> modifyCollectionSerializer(
                SerializationConfig config,
                CollectionType type,
                BeanDescription.Supplier description,
                ValueSerializer<?> serializer) {
            return type.isTypeOrSubTypeOf(List.class) || Converter.of(type.getRawClass()) != null
                    ? serializer
                    : new Sorting(type.getContentType(), serializer);
        }
    }

    private static final class Sorting extends ValueSerializer<Object> {

        private final JavaType elementType;
        private final ValueSerializer<Object> inOrder;

        @SuppressWarnings("unchecked")
        Sorting(JavaType elementType, ValueSerializer<?> inOrder) {
            this.elementType = elementType;
            this.inOrder = (ValueSerializer<Object>) inOrder;
        }

        @Override
        public void resolve(SerializationContext context) {
            inOrder.resolve(context);
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty property) {
            return new Sorting(elementType, inOrder.createContextual(context, property));
        }

        @Override
        public void serialize(Object container, JsonGenerator generator, SerializationContext context) {
            if (!(container instanceof Set<?> set) || !StableOrder.dependsOnJvm(set)) {
                inOrder.serialize(container, generator, context);
                return;
            }
            List<?> sorted = StableOrder.naturallySorted(set);
            if (sorted != null) {
                inOrder.serialize(new LinkedHashSet<>(sorted), generator, context);
            } else {
                writeByHash(set, generator, context);
            }
        }

        private void writeByHash(Set<?> set, JsonGenerator generator, SerializationContext context) {
            Output out = (Output) context.getAttribute(Output.class);
            ValueSerializer<Object> elements = context.findContentValueSerializer(elementType, null);
            List<Integer> starts = new ArrayList<>(set.size());
            generator.writeStartArray(set, set.size());
            for (Object element : set) {
                generator.flush();
                starts.add(out.size());
                if (element == null) {
                    generator.writeNull();
                } else {
                    elements.serialize(element, generator, context);
                }
            }
            generator.flush();
            out.sort(starts);
            generator.writeEndArray();
        }
    }
}
