package io.raftify.replication.encoding.format;

import io.raftify.replication.encoding.JacksonTypes;
import io.raftify.replication.encoding.exact.ConvertedValues;
import io.raftify.replication.types.ValueType;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.module.SimpleKeyDeserializers;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Serializes a Kotlin value class that is the key of a map as its content. A map whose keys are other {@link Wrappers} is stored as a
 * graph, so those keys are only read from a tree that had their content as its keys.
 */
@NullMarked
final class ValueClassKeys {

    private ValueClassKeys() {}

    static JacksonModule module() {
        SimpleModule module = new SimpleModule("raftify-value-class-keys")
                .setSerializerModifier(new Writers(KotlinValues::wrapsScalar));
        module.setKeyDeserializers(new Readers());
        return module;
    }

    /** Also writes the keys that are wrappers, to compare them with the stored ones. */
    static JacksonModule comparing() {
        return new SimpleModule("raftify-wrapped-keys")
                .setSerializerModifier(new Writers(type -> Wrappers.isWrapper(ValueType.of(type))));
    }

    private static JavaType contentOf(JavaType type, MapperConfig<?> config) {
        ValueType content = ValueType.of(JacksonTypes.resolvable(type)).content();
        return content.raw().isPrimitive()
                ? config.constructType(ClassUtils.resolvePrimitiveIfNecessary(content.raw()))
                : JacksonTypes.of(content.resolvable(), config.getTypeFactory());
    }

    private static final class Writers extends ValueSerializerModifier {

        private static final long serialVersionUID = 1L;

        private final transient Predicate<Class<?>> selected;

        Writers(Predicate<Class<?>> selected) {
            this.selected = selected;
        }

        @Override
        public ValueSerializer<?> modifyKeySerializer(
                SerializationConfig config,
                JavaType type,
                BeanDescription.Supplier description,
                ValueSerializer<?> serializer) {
            if (!selected.test(type.getRawClass())) {
                return serializer;
            }
            JavaType contentType = contentOf(type, config);
            return new ValueSerializer<Object>() {
                @Override
                public void serialize(Object key, JsonGenerator out, SerializationContext context) {
                    Object content = Wrappers.contentOf(key);
                    ValueSerializer<Object> writer = content == null
                            ? context.findNullKeySerializer(type, null)
                            : context.findKeySerializer(contentType, null);
                    writer.serialize(content, out, context);
                }
            };
        }
    }

    private static final class Readers extends SimpleKeyDeserializers {

        private static final long serialVersionUID = 1L;

        @Override
        public @Nullable KeyDeserializer findKeyDeserializer(
                JavaType type, DeserializationConfig config, BeanDescription.Supplier description) {
            ValueType wrapper = ValueType.of(JacksonTypes.resolvable(type));
            if (!KotlinValues.wrapsScalar(wrapper.raw()) && !Wrappers.isWrapper(wrapper)) {
                return null;
            }
            JavaType contentType = contentOf(type, config);
            return new KeyDeserializer() {
                @Override
                public Object deserializeKey(String text, DeserializationContext context) {
                    Object content =
                            context.findKeyDeserializer(contentType, null).deserializeKey(text, context);
                    return KotlinValues.initialized(
                            ConvertedValues.inJackson(() -> Wrappers.wrap(wrapper, content)), context);
                }
            };
        }
    }
}
