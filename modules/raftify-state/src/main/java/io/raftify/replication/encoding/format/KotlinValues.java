package io.raftify.replication.encoding.format;

import static io.raftify.replication.encoding.format.MissingProperties.MISSING;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.types.kotlin.ValueClassInits;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.module.SimpleModule;

/**
 * Deserializes Kotlin classes: an {@code object} keeps its identity, and a missing property gets its default. They are serialized by
 * their fields like any class. Jackson's Kotlin module would change those bytes, and would evaluate any default unchecked.
 */
@NullMarked
public final class KotlinValues extends ValueDeserializerModifier {

    private static final long serialVersionUID = 1L;

    private KotlinValues() {}

    static JacksonModule module() {
        return new SimpleModule("raftify-kotlin").setDeserializerModifier(new KotlinValues());
    }

    /** Whether the type is a value class whose content is one plain value, so that either can be read as the other. */
    public static boolean wrapsScalar(Class<?> type) {
        return KotlinTypes.isValueClass(type)
                && ValueType.isScalar(KotlinTypes.contentOf(type).getType())
                && !KotlinTypes.isEncodedNumber(type);
    }

    /** Runs the {@code init} blocks of value classes if the mapper reads stored maps. */
    static Object initialized(Object created, DeserializationContext context) {
        Throwable rejection =
                context.getAttribute(ValueClassInits.class) != null ? ValueClassInits.rejection(created) : null;
        if (rejection != null) {
            throw context.instantiationException(created.getClass(), rejection);
        }
        return created;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
        return deserializer instanceof BeanDeserializerBase bean && KotlinTypes.isKotlin(description.getBeanClass())
                ? new Reader(bean)
                : deserializer;
    }

    private static final class Reader extends DelegatingDeserializer implements ValueInstantiator.Gettable {

        private final BeanDeserializerBase bean;
        private final Class<?> type;
        private final boolean plainData;
        private final boolean wrapsScalar;
        private final List<String> names;
        private final List<Field> fields;
        private final MissingProperties missing;

        /** By the place of their field. Found at first use, because Jackson replaces them when it resolves the class. */
        private final AtomicReferenceArray<@Nullable SettableBeanProperty> properties;

        Reader(BeanDeserializerBase bean) {
            super(bean);
            this.bean = bean;
            this.type = bean.handledType();
            this.plainData = KotlinTypes.isPlainData(type);
            this.wrapsScalar = wrapsScalar(type);
            this.fields = ClassModel.of(type).treeFields();
            this.names = fields.stream().map(ClassModel::storedName).toList();
            this.missing = new MissingProperties(type, fields, false);
            this.properties = new AtomicReferenceArray<>(fields.size());
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new Reader((BeanDeserializerBase) delegate);
        }

        @Override
        public ValueInstantiator getValueInstantiator() {
            return bean.getValueInstantiator();
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public Object deserialize(JsonParser in, DeserializationContext context) {
            boolean isObject = in.isExpectedStartObjectToken();
            if (!isObject && !wrapsScalar) {
                if (KotlinTypes.isValueClass(type)) {
                    UnfitValueException unfit = new UnfitValueException(
                            "the value class " + type.getSimpleName()
                                    + " is stored differently when it is nullable, an element or a key; keep the property's type, and add a property of the new type");
                    throw DatabindException.from(context, unfit.getMessage(), unfit);
                }
                return super.deserialize(in, context);
            }
            @Nullable Object[] values = isObject
                    ? readProperties(in, context)
                    : new Object[] {context.readValue(in, fields.get(0).getType())};
            if (KotlinTypes.isObject(type)) {
                return KotlinTypes.instanceOf(type);
            }
            try {
                missing.complete(values);
            } catch (UnfitValueException unfit) {
                throw DatabindException.from(context, unfit.getMessage(), unfit);
            }
            Object created = plainData ? ClassModel.of(type).newInstance() : construct(values, context);
            for (int i = 0; i < values.length; i++) {
                if (values[i] != MISSING) {
                    ClassModel.setField(fields.get(i), created, values[i]);
                }
            }
            return initialized(created, context);
        }

        @SuppressWarnings("ReferenceEquality")
        private @Nullable Object[] readProperties(JsonParser in, DeserializationContext context) {
            @Nullable Object[] values = new Object[fields.size()];
            Arrays.fill(values, MISSING);
            while (in.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = in.currentName();
                in.nextToken();
                // The only property of a value class may have been renamed.
                int place = wrapsScalar && values[0] == MISSING ? 0 : names.indexOf(name);
                SettableBeanProperty property = place < 0 ? null : propertyAt(place);
                if (property == null) {
                    context.handleUnknownProperty(in, this, type, name);
                    continue;
                }
                if (wrapsScalar && !names.contains(name)) {
                    values[0] = readRenamed(property, in, context);
                    break;
                }
                try {
                    values[place] = property.deserialize(in, context);
                } catch (JacksonException unreadable) {
                    throw unreadable.prependPath(type, name);
                }
            }
            return values;
        }

        private @Nullable SettableBeanProperty propertyAt(int place) {
            SettableBeanProperty property = properties.get(place);
            if (property == null) {
                property = bean.findProperty(PropertyName.construct(names.get(place)));
                properties.set(place, property);
            }
            return property;
        }

        private @Nullable Object readRenamed(
                SettableBeanProperty content, JsonParser in, DeserializationContext context) {
            Object value = content.deserialize(in, context);
            if (in.nextName() != null) {
                context.reportInputMismatch(type, "A value class has only one property");
            }
            return value;
        }

        /** Marks the values that the constructor takes as {@link MissingProperties#MISSING}. */
        @SuppressWarnings("ReferenceEquality")
        private Object construct(@Nullable Object[] values, DeserializationContext context) {
            ValueInstantiator instantiator = getValueInstantiator();
            if (!instantiator.canCreateFromObjectWith()) {
                return instantiator.createUsingDefault(context);
            }
            List<@Nullable Object> arguments = new ArrayList<>();
            for (SettableBeanProperty parameter : instantiator.getFromObjectArguments(context.getConfig())) {
                int place = names.indexOf(parameter.getName());
                if (place >= 0 && values[place] != MISSING) {
                    arguments.add(values[place]);
                    values[place] = MISSING;
                } else {
                    arguments.add(Objects.requireNonNull(bean.findProperty(parameter.getFullName()))
                            .getNullValueProvider()
                            .getAbsentValue(context));
                }
            }
            return instantiator.createFromObjectWith(context, arguments.toArray());
        }
    }
}
