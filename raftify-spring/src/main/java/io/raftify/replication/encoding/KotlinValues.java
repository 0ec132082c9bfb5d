package io.raftify.replication.encoding;

import static io.raftify.replication.encoding.MissingProperties.MISSING;

import io.raftify.replication.kotlin.KotlinTypes;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.objenesis.Objenesis;
import org.springframework.objenesis.SpringObjenesis;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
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
final class KotlinValues extends ValueDeserializerModifier {

    private static final long serialVersionUID = 1L;

    private static final Objenesis WITHOUT_CONSTRUCTOR = new SpringObjenesis();

    private KotlinValues() {}

    static JacksonModule module() {
        return new SimpleModule("raftify-kotlin").setDeserializerModifier(new KotlinValues());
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
        private final List<String> names;
        private final List<Field> fields;
        private final MissingProperties missing;

        Reader(BeanDeserializerBase bean) {
            super(bean);
            this.bean = bean;
            this.type = bean.handledType();
            this.plainData = KotlinTypes.isPlainData(type);
            List<WrittenField> written = WrittenField.of(ResolvableType.forClass(type));
            this.names = written.stream().map(WrittenField::name).toList();
            this.fields = written.stream().map(WrittenField::field).toList();
            fields.forEach(Field::trySetAccessible);
            this.missing = new MissingProperties(type, fields, false);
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
        public Object deserialize(JsonParser in, DeserializationContext context) {
            if (!in.isExpectedStartObjectToken()) {
                return super.deserialize(in, context);
            }
            @Nullable Object[] values = readProperties(in, context);
            if (KotlinTypes.isObject(type)) {
                return KotlinTypes.instanceOf(type);
            }
            try {
                missing.complete(values);
            } catch (UnfitValueException unfit) {
                throw DatabindException.from(context, unfit.getMessage(), unfit);
            }
            Object created = plainData ? WITHOUT_CONSTRUCTOR.newInstance(type) : construct(values, context);
            for (int i = 0; i < values.length; i++) {
                if (values[i] != MISSING) {
                    FinalFields.set(fields.get(i), created, values[i]);
                }
            }
            return created;
        }

        private @Nullable Object[] readProperties(JsonParser in, DeserializationContext context) {
            @Nullable Object[] values = new Object[fields.size()];
            Arrays.fill(values, MISSING);
            for (String name = in.nextName(); name != null; name = in.nextName()) {
                in.nextToken();
                int place = names.indexOf(name);
                SettableBeanProperty property = place < 0 ? null : bean.findProperty(PropertyName.construct(name));
                if (property == null) {
                    context.handleUnknownProperty(in, this, type, name);
                    continue;
                }
                try {
                    values[place] = property.deserialize(in, context);
                } catch (JacksonException unreadable) {
                    throw unreadable.prependPath(type, name);
                }
            }
            return values;
        }

        /** Marks the values that the constructor takes as {@link MissingProperties#MISSING}. */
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
