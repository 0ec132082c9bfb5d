package io.raftify.replication.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonCreator;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import tools.jackson.core.Version;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedConstructor;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.introspect.VisibilityChecker;
import tools.jackson.databind.json.JsonMapper;

/**
 * Maps a class by its private fields if the application's mapper finds no property in it, and would read nothing or write
 * <code>{}</code>. A class with some properties stays as it is, because it may hide its other fields on purpose.
 */
final class FieldAccess extends NopAnnotationIntrospector {

    private static final long serialVersionUID = 1L;

    private static final Set<Class<?>> BARE_VALUES = Set.of(
            String.class, Integer.class, Long.class, Double.class, Boolean.class, BigInteger.class, BigDecimal.class);

    private final JsonMapper application;

    FieldAccess(JsonMapper application) {
        this.application = application;
    }

    @Override
    public Version version() {
        return Version.unknownVersion();
    }

    @Override
    public VisibilityChecker findAutoDetectVisibility(
            MapperConfig<?> config, AnnotatedClass type, VisibilityChecker checker) {
        if (!isApplicationClass(type.getRawType())) {
            return checker;
        }
        boolean opaque =
                config instanceof SerializationConfig ? writesNothing(type.getType()) : readsNothing(type.getType());
        return opaque ? checker.withFieldVisibility(Visibility.ANY) : checker;
    }

    /** A constructor with one scalar parameter still takes a bare JSON value, although a field of that name is now visible. */
    @Override
    public JsonCreator.@Nullable Mode findCreatorAnnotation(MapperConfig<?> config, Annotated member) {
        boolean scalar = config instanceof DeserializationConfig
                && member instanceof AnnotatedConstructor constructor
                && constructor.getParameterCount() == 1
                && !Modifier.isPrivate(constructor.getModifiers())
                && BARE_VALUES.contains(ClassUtils.resolvePrimitiveIfNecessary(constructor.getRawParameterType(0)))
                && isApplicationClass(constructor.getDeclaringClass())
                && readsNothing(config.constructType(constructor.getDeclaringClass()));
        return scalar ? JsonCreator.Mode.DELEGATING : null;
    }

    private boolean writesNothing(JavaType type) {
        BeanDescription bean = application._serializationContext().introspectBeanDescription(type);
        return bean.findProperties().stream().noneMatch(BeanPropertyDefinition::couldSerialize)
                && bean.findJsonValueAccessor() == null
                && bean.findAnyGetter() == null;
    }

    private boolean readsNothing(JavaType type) {
        BeanDescription bean = application._deserializationContext().introspectBeanDescription(type);
        return bean.findProperties().stream().noneMatch(FieldAccess::isSettable)
                && bean.findDefaultConstructor() != null
                && bean.findAnySetterAccessor() == null;
    }

    /** Unlike {@code couldDeserialize}, this counts a private field that Jackson sets because it has a getter. */
    private static boolean isSettable(BeanPropertyDefinition property) {
        return property.hasField() || property.hasSetter() || property.hasConstructorParameter();
    }

    /** Jackson skips a final field that has a getter. As an unknown field, it is reported to the caller. */
    static final class UnsettableFields extends ValueDeserializerModifier {

        private static final long serialVersionUID = 1L;

        @Override
        public List<BeanPropertyDefinition> updateProperties(
                DeserializationConfig config,
                BeanDescription.Supplier description,
                List<BeanPropertyDefinition> properties) {
            Class<?> type = description.getBeanClass();
            return properties.stream()
                    .filter(each -> !isApplicationClass(type) || !isUnsettable(each, type))
                    .collect(Collectors.toCollection(ArrayList::new));
        }

        private static boolean isUnsettable(BeanPropertyDefinition property, Class<?> type) {
            Field field = ReflectionUtils.findField(type, property.getInternalName());
            return !isSettable(property) && field != null && Modifier.isFinal(field.getModifiers());
        }
    }

    /** An ordinary class that inherits no fields from the JDK. */
    static boolean isApplicationClass(Class<?> type) {
        if (type.isSynthetic() || type.isAnonymousClass()) {
            return false;
        }
        Class<?> level = type;
        while (level != null && !ClassModel.isJdk(level)) {
            level = level.getSuperclass();
        }
        return level == Object.class && type != Object.class;
    }
}
