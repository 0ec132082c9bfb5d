package io.raftify.replication.encoding;

import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.SerializedNames;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.springframework.core.ResolvableType;

/**
 * The fields of a class that stand for its values: those of the class itself first, then those that it extends.
 *
 * @param type with the class's type variables resolved
 */
public record WrittenField(String name, ResolvableType type, Field field) {

    static List<WrittenField> of(ResolvableType owner) {
        return all(owner).stream()
                .filter(written -> !Modifier.isTransient(written.field.getModifiers()))
                .toList();
    }

    /** With those that are transient: whatever an object has belongs to a state. */
    public static List<WrittenField> all(ResolvableType owner) {
        List<WrittenField> fields = new ArrayList<>();
        for (Field field : ClassModel.of(owner.toClass()).stateFields()) {
            fields.add(new WrittenField(
                    SerializedNames.of(field),
                    ResolvableType.forField(field, owner.as(field.getDeclaringClass())),
                    field));
        }
        return fields;
    }
}
