package io.raftify.replication.stored;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftify.annotation.Added;
import io.raftify.replication.bytecode.InitialValue;
import io.raftify.replication.types.ClassModel;
import io.raftify.replication.types.ValueType;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;

/** The fields within a map's values that are marked {@link Added}. A row omits such a field while it is null. */
final class AddedFields {

    /** Lets a mapper omit those fields. */
    static final class Omission extends NopAnnotationIntrospector {

        private static final long serialVersionUID = 1L;

        @Override
        public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated member) {
            return member.getAnnotated() instanceof Field field && field.isAnnotationPresent(Added.class)
                    ? JsonInclude.Value.empty().withValueInclusion(JsonInclude.Include.NON_NULL)
                    : JsonInclude.Value.empty();
        }
    }

    private static final Set<Class<?>> OPTIONALS =
            Set.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class);

    /** The stored names of the marked fields, for each class within the values. */
    private final List<List<String>> byClass = new ArrayList<>();

    /** Throws {@link UnfitMapException} if a marked field would not be null in a row that omits it. */
    AddedFields(ResolvableType valueType) {
        List<Class<?>> classes = ValueType.reach(List.of(ValueType.of(valueType)), ValueType::partTypes)
                .filter(type -> type.kind() == ValueType.Kind.RECORD || type.kind() == ValueType.Kind.CLASS)
                .<Class<?>>map(ValueType::raw)
                .distinct()
                .toList();
        UnfitMapException.checkEach(classes, type -> {
            List<Field> marked = ClassModel.of(type).treeFields().stream()
                    .filter(field -> field.isAnnotationPresent(Added.class))
                    .toList();
            UnfitMapException.checkEach(marked, field -> requireNullIfOmitted(type, field));
            byClass.add(marked.stream().map(ClassModel::storedName).toList());
        });
    }

    private static void requireNullIfOmitted(Class<?> type, Field field) {
        if (field.getType().isPrimitive()
                || OPTIONALS.contains(field.getType())
                || InitialValue.of(type, field) != InitialValue.NOTHING) {
            throw new UnfitMapException(
                    "'" + field.getName() + "' of " + type.getSimpleName()
                            + " is marked @Added, but would not be null in an entry that omits it",
                    "Give it a nullable type and no other default than null, or remove @Added.");
        }
    }

    List<String> names() {
        return byClass.stream().flatMap(List::stream).toList();
    }

    /** Their part of the row's fingerprint. It is empty if no field is marked, so other maps keep their released fingerprint. */
    String describe() {
        return names().isEmpty() ? "" : " without " + byClass;
    }

    /** Whether the converted value is the stored one with further fields that are null. */
    static boolean differOnlyByNulls(JsonNode stored, JsonNode converted) {
        if (stored.isObject() && converted.isObject()) {
            return converted.propertyNames().containsAll(stored.propertyNames())
                    && converted.properties().stream()
                            .allMatch(field -> stored.has(field.getKey())
                                    ? differOnlyByNulls(stored.get(field.getKey()), field.getValue())
                                    : field.getValue().isNull());
        }
        if (stored.isArray() && converted.isArray() && stored.size() == converted.size()) {
            for (int i = 0; i < stored.size(); i++) {
                if (!differOnlyByNulls(stored.get(i), converted.get(i))) {
                    return false;
                }
            }
            return true;
        }
        return stored.equals(converted);
    }
}
