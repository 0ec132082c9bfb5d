package io.raftify.replication.stored.index;

import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.stored.keys.KeyOutput;
import io.raftify.replication.stored.keys.Keys;
import io.raftify.replication.stored.keys.ValueClasses;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Array;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.ObjectReader;

/** Rewrites a serialized value as an {@linkplain Keys encoded key}. It creates no record, and so runs no code of the application. */
sealed interface ComponentReader {

    /** Reads the value at the parser's current token. */
    byte[] read(JsonParser in);

    /** The key of a component that the serialized record lacks. */
    default byte[] absent() {
        return Keys.encodeComponent(null);
    }

    /** Equal in two versions if they rewrite every value alike. */
    String layout();

    static ComponentReader of(ResolvableType type, CborFormat cbor) {
        Class<?> raw = type.toClass();
        return ValueClasses.isComposite(raw) || ConvertedValues.hasConverter(raw)
                ? new OfRecord(ValueClasses.components(ValueType.of(type)).stream()
                        .map(field -> Map.entry(field.name(), of(field.type().resolvable(), cbor)))
                        .toList())
                : new OfScalar(raw, cbor.reader(ResolvableType.forClass(IndexComponents.boxed(type))));
    }

    /** A scalar or an enum. */
    record OfScalar(Class<?> type, ObjectReader reader) implements ComponentReader {

        @Override
        public byte[] read(JsonParser in) {
            return Keys.encodeComponent(in.hasToken(JsonToken.VALUE_NULL) ? null : reader.readValue(in));
        }

        @Override
        public byte[] absent() {
            return Keys.encodeComponent(type.isPrimitive() ? Array.get(Array.newInstance(type, 1), 0) : null);
        }

        @Override
        public String layout() {
            return type.isEnum()
                    ? Stream.of(type.getEnumConstants())
                            .map(constant -> ClassModel.storedName((Enum<?>) constant))
                            .toList()
                            .toString()
                    : type.getName();
        }
    }

    /** Some or all components of a record. */
    final class OfRecord implements ComponentReader {

        private final List<Map.Entry<String, ComponentReader>> components;
        private final Map<String, Integer> byName = new HashMap<>();

        /** Takes the components by their serialized names. */
        OfRecord(List<Map.Entry<String, ComponentReader>> components) {
            this.components = components;
            components.forEach(component -> byName.put(component.getKey(), byName.size()));
        }

        @Override
        public byte[] read(JsonParser in) {
            if (!in.isExpectedStartObjectToken()) {
                in.skipChildren();
                return absent();
            }
            KeyOutput out = new KeyOutput();
            out.write(Keys.RECORD);
            readEach(in, false).forEach(out::write);
            return out.toByteArray();
        }

        /**
         * The keys of the components.
         *
         * @param outermost whether nothing is read afterwards, so that the rest of the record need not be skipped
         */
        List<byte[]> readEach(JsonParser in, boolean outermost) {
            byte[] @Nullable [] found = new byte[components.size()][];
            int missing = found.length;
            while ((missing > 0 || !outermost) && in.nextToken() == JsonToken.PROPERTY_NAME) {
                Integer index = byName.get(in.currentName());
                in.nextToken();
                if (index == null) {
                    in.skipChildren();
                } else {
                    found[index] = components.get(index).getValue().read(in);
                    missing--;
                }
            }
            for (int i = 0; i < found.length; i++) {
                if (found[i] == null) {
                    found[i] = components.get(i).getValue().absent();
                }
            }
            return List.of(found);
        }

        @Override
        public String layout() {
            return components.stream()
                    .map(component ->
                            component.getKey() + ":" + component.getValue().layout())
                    .toList()
                    .toString();
        }
    }
}
