package io.raftify.replication.encoding.certain;

import io.raftify.replication.bytecode.ConstructorCode;
import io.raftify.replication.bytecode.ConstructorCode.Condition;
import io.raftify.replication.encoding.format.ObjectLayout;
import io.raftify.replication.encoding.format.ObjectLayout.Property;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.JavaType;

/** The rule for a record or a class whose constructor keeps what the reader gives it. */
final class ObjectRule implements Rule {

    private record Part(Field field, Position position, Condition condition) {}

    private final Class<?> type;
    private final boolean hasIdentity;

    /** Without the primitive fields, which are always exact. */
    private final Part[] parts;

    private ObjectRule(Class<?> type, List<Part> parts) {
        this.type = type;
        this.hasIdentity = !type.isRecord();
        this.parts = parts.stream()
                .filter(part -> !part.field.getType().isPrimitive())
                .toArray(Part[]::new);
    }

    static Rule of(ObjectLayout layout, Function<JavaType, Position> positions) {
        List<Field> arguments = layout.arguments().stream().map(Property::field).toList();
        List<Condition> conditions = ConstructorCode.conditionsOf(layout.constructor(), arguments);
        // A JVM can deny that the reader sets a final field.
        boolean setsFinalField = layout.others().stream()
                .anyMatch(other -> Modifier.isFinal(other.field().getModifiers()));
        if (conditions == null || setsFinalField) {
            return UNKNOWN;
        }

        List<Part> parts = new ArrayList<>();
        for (int i = 0; i < conditions.size(); i++) {
            parts.add(partOf(layout.arguments().get(i), conditions.get(i), positions));
        }
        for (Property other : layout.others()) {
            parts.add(partOf(other, Condition.NONE, positions));
        }
        return new ObjectRule(layout.constructor().getDeclaringClass(), parts);
    }

    private static Part partOf(Property property, Condition condition, Function<JavaType, Position> positions) {
        Position position = positions.apply(property.type());
        boolean keepsNull = condition == Condition.NONE && !property.replacesNull();
        return new Part(property.field(), keepsNull ? position : position.withoutNull(), condition);
    }

    @Override
    public boolean accepts(Object value, Walk walk) {
        if (value.getClass() != type || (hasIdentity && !walk.refersTo(value)) || !walk.descend()) {
            return false;
        }
        for (Part part : parts) {
            Object content = ReflectionUtils.getField(part.field, value);
            if (!part.position.accepts(content, walk)) {
                return false;
            }
            if (part.condition == Condition.IMMUTABLE_AND_NOT_EMPTY
                    && (content == null || !Containers.isImmutableAndNotEmpty(content))) {
                return false;
            }
        }
        walk.ascend();
        return true;
    }
}
