package io.raftify.replication.encoding;

import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.FinalFields;
import java.lang.reflect.Field;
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
import tools.jackson.databind.module.SimpleKeyDeserializers;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;

/** Serializes a Kotlin value class that is the key of a map as its content. */
@NullMarked
final class ValueClassKeys {

    private ValueClassKeys() {}

    static JacksonModule module() {
        SimpleModule module = new SimpleModule("raftify-value-class-keys").setSerializerModifier(new Writers());
        module.setKeyDeserializers(new Readers());
        return module;
    }

    private static Class<?> contentType(Class<?> type) {
        return ClassUtils.resolvePrimitiveIfNecessary(
                KotlinTypes.contentOf(type).getType());
    }

    private static final class Writers extends ValueSerializerModifier {

        private static final long serialVersionUID = 1L;

        @Override
        public ValueSerializer<?> modifyKeySerializer(
                SerializationConfig config,
                JavaType type,
                BeanDescription.Supplier description,
                ValueSerializer<?> serializer) {
            if (!KotlinValues.wrapsScalar(type.getRawClass())) {
                return serializer;
            }
            Class<?> contentType = contentType(type.getRawClass());
            return new ValueSerializer<Object>() {
                @Override
                public void serialize(Object key, JsonGenerator out, SerializationContext context) {
                    Object content = KotlinTypes.unbox(key);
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
            Class<?> raw = type.getRawClass();
            if (!KotlinValues.wrapsScalar(raw)) {
                return null;
            }
            JavaType contentType = config.constructType(contentType(raw));
            Field field = KotlinTypes.contentOf(raw);
            return new KeyDeserializer() {
                @Override
                public Object deserializeKey(String text, DeserializationContext context) {
                    Object key = ClassModel.of(raw).newInstance();
                    FinalFields.set(
                            field,
                            key,
                            context.findKeyDeserializer(contentType, null).deserializeKey(text, context));
                    return KotlinValues.initialized(key, context);
                }
            };
        }
    }
}
