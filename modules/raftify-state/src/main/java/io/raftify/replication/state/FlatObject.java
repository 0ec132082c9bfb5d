package io.raftify.replication.state;

import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;

/**
 * Saves the fields of an object, so that a rollback can restore it in place. An object is flat if each field holds an immutable value,
 * or is final and holds another flat object.
 */
@NullMarked
final class FlatObject {

    record SavedField(Object owner, Field field, @Nullable Object value) {

        void restore() {
            ReflectionUtils.setField(field, owner, value);
        }
    }

    private final List<Field> values = new ArrayList<>();
    private final Map<Field, FlatObject> parts = new LinkedHashMap<>();

    FlatObject(Class<?> type) {
        for (Field field : ClassModel.of(type).stateFields()) {
            ReflectionUtils.makeAccessible(field);
            ValueType content = ValueType.of(ResolvableType.forField(field));
            boolean isFinal = Modifier.isFinal(field.getModifiers());
            if (!content.isImmutable()) {
                Assert.isTrue(
                        isFinal && content.kind() == ValueType.Kind.CLASS,
                        () -> field + " cannot be restored in place");
                parts.put(field, new FlatObject(field.getType()));
            } else if (!isFinal) {
                values.add(field);
            }
        }
    }

    void save(@Nullable Object object, List<SavedField> saved) {
        if (object == null) {
            return;
        }
        for (Field field : values) {
            saved.add(new SavedField(object, field, ReflectionUtils.getField(field, object)));
        }
        parts.forEach((field, part) -> part.save(ReflectionUtils.getField(field, object), saved));
    }
}
