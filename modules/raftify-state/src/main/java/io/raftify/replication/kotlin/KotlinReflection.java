package io.raftify.replication.kotlin;

import io.raftify.replication.kotlin.KotlinTypes.Parameter;
import io.raftify.replication.kotlin.KotlinTypes.Property;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.reflect.KClass;
import kotlin.reflect.KFunction;
import kotlin.reflect.KParameter;
import kotlin.reflect.KProperty;
import kotlin.reflect.KType;
import kotlin.reflect.full.KClasses;
import kotlin.reflect.jvm.ReflectJvmMapping;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads declarations with kotlin-reflect. Must not be loaded without it. */
@NullMarked
final class KotlinReflection {

    /** Only the text of a type tells {@code MutableList} from {@code List}, which have the same class. */
    private static final Pattern MUTABLE = Pattern.compile("kotlin\\.collections\\.\\(?Mutable");

    private static final ClassValue<Map<Field, Property>> PROPERTIES = new ClassValue<>() {
        @Override
        protected Map<Field, Property> computeValue(Class<?> type) {
            Map<Field, Property> properties = new HashMap<>();
            for (KProperty<?> property : KClasses.getDeclaredMemberProperties(JvmClassMappingKt.getKotlinClass(type))) {
                Field field = ReflectJvmMapping.getJavaField(property);
                if (field != null) {
                    properties.put(field, describe(property.getReturnType(), property.isLateinit()));
                }
            }
            return properties;
        }
    };

    private KotlinReflection() {}

    static @Nullable Property propertyOf(Field field) {
        return PROPERTIES.get(field.getDeclaringClass()).get(field);
    }

    static @Nullable Property parameterOf(Method method, int parameter) {
        KFunction<?> function = ReflectJvmMapping.getKotlinFunction(method);
        return function == null || parameter + 1 >= function.getParameters().size()
                ? null
                : describe(function.getParameters().get(parameter + 1).getType(), false);
    }

    private static Property describe(KType type, boolean lateinit) {
        Map<String, Boolean> nullability = new TreeMap<>();
        addNullability(type, "", nullability);
        if (lateinit) {
            nullability.remove("");
        }
        String text = type.toString();
        return new Property(
                type.isMarkedNullable(),
                lateinit || acceptsNull(type),
                MUTABLE.matcher(text).find(),
                valueClassOf(type),
                nullability);
    }

    private static void addNullability(@Nullable KType type, String path, Map<String, Boolean> found) {
        if (type == null || !(type.getClassifier() instanceof KClass<?> declared)) {
            return;
        }
        if (type.isMarkedNullable() || !acceptsNull(type)) {
            found.put(path, type.isMarkedNullable());
        }
        Class<?> raw = JvmClassMappingKt.getJavaClass(declared);
        String steps = Map.class.isAssignableFrom(raw)
                ? "ke"
                : raw.isArray() || Collection.class.isAssignableFrom(raw) ? "e" : "";
        for (int i = 0;
                i < steps.length() && steps.length() == type.getArguments().size();
                i++) {
            addNullability(type.getArguments().get(i).getType(), path + steps.charAt(i), found);
        }
    }

    private static boolean acceptsNull(KType type) {
        // The text of a type that was inferred from Java code ends with an exclamation mark, or is a range.
        String text = type.toString();
        if (type.isMarkedNullable()
                || text.endsWith("!")
                || text.startsWith("(")
                || !(type.getClassifier() instanceof KClass<?> declared)) {
            return true;
        }
        KFunction<?> wrapping = declared.isValue() ? KClasses.getPrimaryConstructor(declared) : null;
        return wrapping != null && acceptsNull(wrapping.getParameters().get(0).getType());
    }

    private static @Nullable Class<?> valueClassOf(KType type) {
        return type.getClassifier() instanceof KClass<?> declared && declared.isValue()
                ? JvmClassMappingKt.getJavaClass(declared)
                : null;
    }

    /** The value class that a function declares for a parameter, or for its result if the index is negative. */
    static @Nullable Class<?> valueClassOf(Method method, int parameter) {
        KFunction<?> function = ReflectJvmMapping.getKotlinFunction(method);
        if (function == null || parameter + 1 >= function.getParameters().size()) {
            return null;
        }
        // The first parameter is the receiver.
        return valueClassOf(
                parameter < 0
                        ? function.getReturnType()
                        : function.getParameters().get(parameter + 1).getType());
    }

    static @Nullable List<Parameter> primaryConstructorOf(Class<?> type) {
        KFunction<?> primary = KClasses.getPrimaryConstructor(JvmClassMappingKt.getKotlinClass(type));
        Constructor<?> constructor = primary == null ? null : ReflectJvmMapping.getJavaConstructor(primary);
        if (primary == null || constructor == null) {
            return null;
        }
        List<Parameter> parameters = new ArrayList<>();
        for (KParameter each : primary.getParameters()) {
            parameters.add(new Parameter(
                    Objects.requireNonNullElse(each.getName(), "this"),
                    constructor.getParameterTypes()[each.getIndex()],
                    each.isOptional()));
        }
        return parameters;
    }
}
