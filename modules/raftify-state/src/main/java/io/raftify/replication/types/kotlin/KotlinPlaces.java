package io.raftify.replication.types.kotlin;

import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.TypeFold;
import io.raftify.replication.types.ValueType;
import io.raftify.replication.types.ValueType.Part;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ClassUtils;

/**
 * Finds the places whose Java type does not tell their Kotlin type, so that a {@link KotlinSchema} needs kotlin-reflect. The build that
 * writes a value needs it too, because only its record shows the next build that a type has changed.
 *
 * @since 0.1.0
 */
@NullMarked
public final class KotlinPlaces {

    /** What to do about a {@link #problemWith problem}, as a sentence. */
    public static final String REMEDY = "Add the dependency org.jetbrains.kotlin:kotlin-reflect.";

    private static final Set<Class<?>> WHOLE_NUMBERS = Set.of(Byte.class, Short.class, Integer.class, Long.class);

    private static final TypeFold<Boolean> HAS_AMBIGUOUS_FIELD = TypeFold.any(
            ValueType::partTypes, type -> ambiguousFields(type).findAny().isPresent());

    private KotlinPlaces() {}

    /**
     * Why a change of this type would go unnoticed, as a clause that continues a sentence about its place; empty if it would not.
     *
     * @param owner the class that declares the field or the parameter
     */
    public static Optional<String> problemWith(ValueType type, Class<?> owner) {
        if (!KotlinDetector.isKotlinPresent() || KotlinDetector.isKotlinReflectPresent()) {
            return Optional.empty();
        }
        if (KotlinTypes.isKotlin(owner) && isAmbiguous(type)) {
            return Optional.of(problem("its type"));
        }
        return (HAS_AMBIGUOUS_FIELD.apply(type)
                        ? ValueType.reach(List.of(type), ValueType::partTypes)
                        : Stream.<ValueType>empty())
                .flatMap(KotlinPlaces::ambiguousFields)
                .findFirst()
                .map(field ->
                        problem("the type of " + field.getDeclaringClass().getSimpleName() + "." + field.getName()));
    }

    private static String problem(String type) {
        return "needs kotlin-reflect: without it, a change of " + type
                + ", such as from Int to UInt or from List<String?> to List<String>, would silently reinterpret stored values";
    }

    private static Stream<Field> ambiguousFields(ValueType type) {
        return type.parts().stream()
                .filter(part -> isAmbiguous(part.type()))
                .map(Part::field)
                .flatMap(Stream::ofNullable)
                .filter(field -> KotlinTypes.isKotlin(field.getDeclaringClass()));
    }

    /** A whole number can be unsigned or a duration, and the elements of a container can be nullable. */
    private static boolean isAmbiguous(ValueType type) {
        return switch (type.kind()) {
            case SCALAR -> WHOLE_NUMBERS.contains(ClassUtils.resolvePrimitiveIfNecessary(type.raw()));
            case OPTIONAL, HOLDER -> isAmbiguous(type.content());
            case ARRAY -> !type.content().raw().isPrimitive() || isAmbiguous(type.content());
            case COLLECTION, MAP -> true;
            default -> false;
        };
    }
}
