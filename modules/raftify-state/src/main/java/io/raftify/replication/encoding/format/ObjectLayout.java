package io.raftify.replication.encoding.format;

import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.kotlin.ValueClassInits;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.AnnotatedWithParams;

/**
 * How a format writes and reads the objects of one class, as its mapper reports it.
 *
 * @param arguments the fields that the reader passes to the constructor, in the order of its parameters
 * @param others the fields that the reader sets afterwards
 * @since 0.1.0
 */
public record ObjectLayout(Constructor<?> constructor, List<Property> arguments, List<Property> others) {

    /** A field, and the type by which it is both written and read. */
    public record Property(Field field, JavaType type) {

        /** Whether the reader replaces a null by a default value, as it does for a non-null property in Kotlin. */
        public boolean replacesNull() {
            return MissingProperties.isNonNull(field);
        }
    }

    /** Null unless every field is written as it is, and is read again without other code than one constructor. */
    public static @Nullable ObjectLayout of(CborFormat format, JavaType type) {
        Class<?> raw = type.getRawClass();
        if (KotlinTypes.isObject(raw)
                || KotlinTypes.isPlainData(raw)
                || ValueClassInits.within(raw).findAny().isPresent()) {
            return null;
        }
        Map<String, Property> written = writtenProperties(format.mapper(), type);
        BeanDeserializerBase reader = readerOf(format.mapper(), type);
        if (written == null || reader == null) {
            return null;
        }
        ValueInstantiator instantiator = reader.getValueInstantiator();
        Constructor<?> constructor = constructorOf(instantiator);
        if (constructor == null) {
            return null;
        }

        List<Property> arguments = new ArrayList<>();
        if (instantiator.canCreateFromObjectWith()) {
            for (SettableBeanProperty parameter :
                    instantiator.getFromObjectArguments(format.mapper().deserializationConfig())) {
                Property property = written.remove(parameter.getName());
                if (property == null || !property.type.equals(parameter.getType())) {
                    return null;
                }
                arguments.add(property);
            }
        }
        for (Map.Entry<String, Property> other : written.entrySet()) {
            SettableBeanProperty read = reader.findProperty(PropertyName.construct(other.getKey()));
            if (read == null || !other.getValue().equals(propertyOf(read))) {
                return null;
            }
        }
        return new ObjectLayout(constructor, List.copyOf(arguments), List.copyOf(written.values()));
    }

    /** By their stored names; null unless they are exactly the fields of the class. */
    private static @Nullable Map<String, Property> writtenProperties(ObjectMapper mapper, JavaType type) {
        ValueSerializer<Object> writer = mapper._serializationContext().findRootValueSerializer(type);
        if (!(writer instanceof ExactClassSerializer)) {
            return null;
        }
        List<Field> unwritten =
                new ArrayList<>(ClassModel.of(type.getRawClass()).instanceFields());
        Map<String, Property> properties = new HashMap<>();
        for (var each = writer.properties(); each.hasNext(); ) {
            BeanProperty written = each.next();
            Property property = propertyOf(written);
            if (property == null
                    || !unwritten.remove(property.field)
                    || !written.getName().equals(ClassModel.storedName(property.field))) {
                return null;
            }
            properties.put(written.getName(), property);
        }
        return unwritten.isEmpty() ? properties : null;
    }

    /** Null if the mapper uses a method instead of a field. */
    private static @Nullable Property propertyOf(BeanProperty property) {
        return property.getMember().getMember() instanceof Field field && field.trySetAccessible()
                ? new Property(field, property.getType())
                : null;
    }

    private static @Nullable BeanDeserializerBase readerOf(ObjectMapper mapper, JavaType type) {
        ValueDeserializer<?> reader = mapper._deserializationContext().findRootValueDeserializer(type);
        while (reader != null && !(reader instanceof BeanDeserializerBase)) {
            reader = reader.getDelegatee();
        }
        return (BeanDeserializerBase) reader;
    }

    private static @Nullable Constructor<?> constructorOf(ValueInstantiator instantiator) {
        if (instantiator.canCreateUsingDelegate() || instantiator.canCreateUsingArrayDelegate()) {
            return null;
        }
        AnnotatedWithParams creator = instantiator.canCreateFromObjectWith()
                ? instantiator.getWithArgsCreator()
                : instantiator.getDefaultCreator();
        return creator != null && creator.getMember() instanceof Constructor<?> constructor ? constructor : null;
    }
}
