package io.raftify.replication.encoding.certain;

import io.raftify.replication.encoding.format.CborFormat;
import io.raftify.replication.encoding.format.ObjectLayout;
import io.raftify.replication.types.Constants;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.types.ValueType.Kind;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ser.jdk.EnumSerializer;

/** Chooses the rule for each declared type. It works on Jackson's types, because those decide what is written and read. Thread-safe. */
final class Rules {

    private static final Logger log = LoggerFactory.getLogger(Rules.class);

    private final CborFormat format;

    /** Bounded by the types that the application declares. */
    private final Map<JavaType, Rule> known = new ConcurrentHashMap<>();

    Rules(CborFormat format) {
        this.format = format;
    }

    Position positionOf(JavaType type) {
        return new Position(readsNull(type), () -> known.computeIfAbsent(type, this::find));
    }

    /** Whether the reader of the type returns null for a null. */
    private static boolean readsNull(JavaType type) {
        return switch (kindOf(type)) {
            case SCALAR -> !type.isPrimitive() && !type.getRawClass().getName().startsWith("java.util.Optional");
            case ENUM, ARRAY, COLLECTION, MAP, SEALED, RECORD, CLASS -> true;
            case OPTIONAL, HOLDER, CONVERTED, OPAQUE -> false;
        };
    }

    private Rule find(JavaType type) {
        try {
            return switch (kindOf(type)) {
                case SCALAR -> Scalars.ruleFor(type.getRawClass());
                case ENUM -> ruleForEnum(type);
                case ARRAY -> type.hasRawClass(byte[].class) ? Rules::isOwnByteArray : Rule.UNKNOWN;
                case OPTIONAL -> ruleForOptional(type.containedTypeOrUnknown(0));
                case COLLECTION -> ruleForCollection(type);
                case MAP -> ruleForMap(type);
                case RECORD, CLASS -> ruleForObject(type);
                case HOLDER, SEALED, CONVERTED, OPAQUE -> Rule.UNKNOWN;
            };
        } catch (JacksonException unsupported) {
            log.debug("Values of {} are read back, because the mapper cannot describe that type", type, unsupported);
            return Rule.UNKNOWN;
        }
    }

    private static boolean isOwnByteArray(Object value, Walk walk) {
        return value instanceof byte[] && walk.refersTo(value);
    }

    /** Jackson has special forms for some enums, such as {@code Month}. */
    private Rule ruleForEnum(JavaType type) {
        Class<?> raw = type.getRawClass();
        ValueSerializer<?> writer = format.mapper()._serializationContext().findRootValueSerializer(type);
        return writer instanceof EnumSerializer && raw.isEnum() ? (value, walk) -> raw.isInstance(value) : Rule.UNKNOWN;
    }

    /** An optional cannot tell an empty optional within it from none. */
    private Rule ruleForOptional(JavaType content) {
        return kindOf(content) == Kind.OPTIONAL
                ? Rule.UNKNOWN
                : Containers.optionalOf(positionOf(content), isScalar(content));
    }

    private Rule ruleForCollection(JavaType type) {
        JavaType element = type.getContentType();
        if (Containers.LIST_TYPES.contains(type.getRawClass())) {
            return Containers.listOf(positionOf(element));
        }
        return type.hasRawClass(Set.class) && isScalar(element) ? Containers.setOf(positionOf(element)) : Rule.UNKNOWN;
    }

    private Rule ruleForMap(JavaType type) {
        // Even an empty map with enum keys is read as a sorted one.
        return type.hasRawClass(Map.class) && kindOf(type.getKeyType()) == Kind.SCALAR
                ? Containers.mapOf(
                        Scalars.ruleForKey(type.getKeyType().getRawClass()), positionOf(type.getContentType()))
                : Rule.UNKNOWN;
    }

    private Rule ruleForObject(JavaType type) {
        ObjectLayout layout = Constants.areDeclaredFor(type.getRawClass()) ? null : ObjectLayout.of(format, type);
        return layout == null ? Rule.UNKNOWN : ObjectRule.of(layout, this::positionOf);
    }

    private static boolean isScalar(JavaType type) {
        return ValueType.isScalar(type.getRawClass());
    }

    private static Kind kindOf(JavaType type) {
        return ValueType.of(type.getRawClass()).kind();
    }
}
