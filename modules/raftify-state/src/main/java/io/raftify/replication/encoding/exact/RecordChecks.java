package io.raftify.replication.encoding.exact;

import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
import tools.jackson.databind.module.SimpleModule;

/**
 * Rejects records whose constructor changes its own output, as one does that escapes text or adds a fee. A record can only be
 * deserialized through its constructor, so it would change each time. See {@link ValueChecks}.
 *
 * @since 0.1.0
 */
@NullMarked
public final class RecordChecks {

    private RecordChecks() {}

    /**
     * Checks an immutable value, or an array of them, before it is serialized. This costs less than deserializing it.
     *
     * @throws UnfitValueException if it would be deserialized as another value
     */
    public static void beforeWriting(@Nullable Object value) {
        if (value instanceof Record && !ConvertedValues.isConverted(value)) {
            ClassModel model = ClassModel.of(value.getClass());
            @Nullable Object[] components = componentsOf(model, value);
            beforeWriting(components);
            requireUnchanged(model, components);
        } else if (value instanceof Object[] elements) {
            for (Object element : elements) {
                beforeWriting(element);
            }
        } else if (value instanceof Optional<?> optional && optional.isPresent()) {
            Object content = optional.get();
            if (Differences.isEmptyOptional(content)) {
                ValueChecks.requireSame(optional, Optional.empty());
            }
            beforeWriting(content);
        }
    }

    /**
     * Checks a record that was just deserialized. Its constructor may have changed the stored components, because it may have been
     * edited since, but must then keep the result.
     *
     * @throws UnfitValueException if it does not
     */
    public static void afterReading(Object record, @Nullable Object[] stored) {
        if (RecordConstructor.of(record.getClass()).certainlyKeeps(stored)) {
            return;
        }
        ClassModel model = ClassModel.of(record.getClass());
        Field changed = firstChanged(model, stored, record);
        if (changed != null && ValueChecks.isReadingBack()) {
            ValueChecks.reject(Differences.changedByConstructor(changed));
        } else if (changed != null) {
            requireUnchanged(model, componentsOf(model, record));
        }
    }

    /** Applies {@link #afterReading} to every record that a mapper deserializes, and reports {@link ChangedComponents}. */
    public static JacksonModule module() {
        return new SimpleModule("raftify-records").setDeserializerModifier(new CheckedRecords());
    }

    private static @Nullable Object[] componentsOf(ClassModel model, Object record) {
        @Nullable Object[] components = new Object[model.components().size()];
        for (int i = 0; i < components.length; i++) {
            components[i] = ReflectionUtils.getField(model.components().get(i), record);
        }
        return components;
    }

    private static void requireUnchanged(ClassModel model, @Nullable Object[] components) {
        Object again;
        try {
            again = model.construct(components);
        } catch (InvocationTargetException rejected) {
            ValueChecks.rethrowIfOfThisMember(rejected.getTargetException());
            ValueChecks.reject("the constructor of " + model.type().getName() + " rejects its own output with "
                    + rejected.getTargetException().getClass().getName());
            return;
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
        Field changed = firstChanged(model, components, again);
        if (changed != null) {
            ValueChecks.reject(Differences.changedByConstructor(changed));
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static @Nullable Field firstChanged(ClassModel model, @Nullable Object[] components, Object record) {
        for (int i = 0; i < components.length; i++) {
            if (holdsNumber(model.components().get(i), record, components[i])) {
                continue;
            }
            Object kept = ReflectionUtils.getField(model.components().get(i), record);
            if (kept != components[i] && Differences.between(components[i], kept) != null) {
                return model.components().get(i);
            }
        }
        return null;
    }

    /** Compares the most common primitives without boxing them. */
    private static boolean holdsNumber(Field field, Object record, @Nullable Object value) {
        try {
            return field.getType() == long.class
                    ? value instanceof Long wide && field.getLong(record) == wide
                    : field.getType() == int.class && value instanceof Integer narrow && field.getInt(record) == narrow;
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static final class CheckedRecords extends ValueDeserializerModifier {

        private static final long serialVersionUID = 1L;

        @Override
        public BeanDeserializerBuilder updateBuilder(
                DeserializationConfig config, BeanDescription.Supplier description, BeanDeserializerBuilder builder) {
            if (description.getBeanClass().isRecord()
                    || builder.getValueInstantiator().canCreateFromObjectWith()) {
                builder.setValueInstantiator(new Checked(builder.getValueInstantiator()));
            }
            return builder;
        }
    }

    private static final class Checked extends ValueInstantiator.Delegating {

        Checked(ValueInstantiator delegate) {
            super(delegate);
        }

        @Override
        public ValueInstantiator createContextual(
                DeserializationContext context, BeanDescription.Supplier description) {
            return new Checked(delegate().createContextual(context, description));
        }

        @Override
        public Object createFromObjectWith(
                DeserializationContext context, SettableBeanProperty[] properties, PropertyValueBuffer buffer) {
            ChangedComponents.Stored watch = ChangedComponents.watch(getValueClass());
            if (watch == null) {
                return create(context, buffer.getParameters(context, properties));
            }
            // The buffer fills in the arguments that were not stored.
            List<SettableBeanProperty> stored =
                    Stream.of(properties).filter(buffer::hasParameter).toList();
            return create(context, buffer.getParameters(context, properties), stored, watch);
        }

        @Override
        public Object createFromObjectWith(DeserializationContext context, @Nullable Object[] stored) {
            ChangedComponents.Stored watch = ChangedComponents.watch(getValueClass());
            return watch == null
                    ? create(context, stored)
                    : create(context, stored, List.of(getFromObjectArguments(context.getConfig())), watch);
        }

        private Object create(
                DeserializationContext context,
                @Nullable Object[] arguments,
                List<SettableBeanProperty> stored,
                ChangedComponents.Stored watch) {
            for (Field field : ClassModel.of(getValueClass()).accessibleTreeFields()) {
                String name = ClassModel.storedName(field);
                stored.stream()
                        .filter(parameter -> parameter.getName().equals(name))
                        .forEach(parameter -> watch.add(field, arguments[parameter.getCreatorIndex()]));
            }
            Object created = create(context, arguments);
            watch.compareWith(created);
            return created;
        }

        private Object create(DeserializationContext context, @Nullable Object[] arguments) {
            Object created = delegate().createFromObjectWith(context, arguments);
            if (created instanceof Record) {
                afterReading(created, arguments);
            }
            return created;
        }
    }
}
