package io.raftify.replication.json;

import io.raftify.replication.encoding.format.JsonForms;
import java.lang.reflect.Modifier;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Handles what Jackson leaves out of a result. It warns of private fields and zone ids instead of adding them, because a field may be
 * secret, and clients may be unable to parse a zone id.
 */
final class LossyResults extends ValueSerializerModifier {

    private static final long serialVersionUID = 1L;
    private static final Logger log = LoggerFactory.getLogger(LossyResults.class);

    private final Set<Class<?>> reported = ConcurrentHashMap.newKeySet();

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, BeanDescription.Supplier description, List<BeanPropertyWriter> properties) {
        Class<?> type = description.getBeanClass();
        if (!FieldAccess.isApplicationClass(type)) {
            return properties;
        }
        List<String> omitted = new ArrayList<>();
        for (AnnotatedField field : description.getClassInfo().fields()) {
            if (!Modifier.isTransient(field.getModifiers())
                    && !config.getAnnotationIntrospector().hasIgnoreMarker(config, field)
                    && !hasGetter(type, field.getName())
                    && description.get().findProperties().stream()
                            .noneMatch(each -> each.couldSerialize()
                                    && each.getInternalName().equals(field.getName()))) {
                omitted.add(field.getName());
            }
        }
        if (!omitted.isEmpty() && reported.add(type)) {
            log.warn(
                    "Results of remote calls omit the fields {} of {}, which have no getter. Mark each field @JsonProperty to send it, or @JsonIgnore.",
                    omitted,
                    type.getName());
        }
        return properties;
    }

    private static boolean hasGetter(Class<?> type, String field) {
        String name = StringUtils.capitalize(field);
        return ReflectionUtils.findMethod(type, "get" + name) != null
                || ReflectionUtils.findMethod(type, "is" + name) != null
                || (field.startsWith("is") && ReflectionUtils.findMethod(type, field) != null);
    }

    @Override
    public ValueSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription.Supplier description, ValueSerializer<?> serializer) {
        Class<?> type = description.getBeanClass();
        if (type.getName().equals("kotlin.time.Duration")
                && serializer.getClass().getName().startsWith("tools.jackson.")) {
            return UnboxedValues.isoDurations(type);
        }
        if (!ExactScalars.isJacksons(serializer)) {
            return serializer;
        }
        if (type == ZonedDateTime.class
                && !config.isEnabled(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                && reported.add(type)) {
            log.warn(
                    "Results of remote calls have the offset of a ZonedDateTime but omit its zone. To send it, set spring.jackson.datatype.datetime.write-dates-with-zone-id=true.");
        }
        return type == Locale.class ? JsonForms.localeWriter(serializer) : serializer;
    }

    @Override
    public ValueSerializer<?> modifyKeySerializer(
            SerializationConfig config,
            JavaType type,
            BeanDescription.Supplier description,
            ValueSerializer<?> serializer) {
        return type.hasRawClass(Locale.class) && ExactScalars.isJacksons(serializer)
                ? JsonForms.localeKeyWriter()
                : serializer;
    }
}
