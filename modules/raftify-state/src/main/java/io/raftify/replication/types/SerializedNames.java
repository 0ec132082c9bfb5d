package io.raftify.replication.types;

import io.raftify.annotation.Formerly;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The names under which fields and enum constants are stored: their own, unless they are marked {@link Formerly}. */
public final class SerializedNames {

    private SerializedNames() {}

    public static String of(Field field) {
        Formerly formerly = field.getAnnotation(Formerly.class);
        return formerly != null ? formerly.value() : field.getName();
    }

    public static String of(Enum<?> constant) {
        try {
            return of(constant.getDeclaringClass().getDeclaredField(constant.name()));
        } catch (NoSuchFieldException obfuscated) {
            return constant.name();
        }
    }

    /** Why two constants of the enum cannot be told apart when stored, as a clause; null if all can. */
    public static @Nullable String conflictIn(Class<?> enumType) {
        Set<String> names = new HashSet<>();
        for (Field field : enumType.getDeclaredFields()) {
            if (field.isEnumConstant() && !names.add(of(field))) {
                return enumType.getSimpleName() + " stores two constants as '" + of(field)
                        + "'; give each its own name in @Formerly";
            }
        }
        return null;
    }
}
