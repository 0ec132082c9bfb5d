package io.raftify.replication.json;

import io.raftify.replication.kotlin.KotlinTypes;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.math.BigInteger;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;

/** A Kotlin function takes and returns the content of a value class, which alone is neither validated nor always the value. */
@NullMarked
final class UnboxedValues {

    private UnboxedValues() {}

    /** Why a function cannot be called remotely, as a clause; null if it can. */
    static @Nullable String problemWith(Method method) {
        if (!KotlinTypes.canSeeValueClasses(method)) {
            return "it uses a value class; " + KotlinTypes.ADD_REFLECT;
        }
        for (int i = -1; i < method.getParameterCount(); i++) {
            Class<?> declared = KotlinTypes.valueClassOf(method, i);
            if (declared != null && KotlinTypes.isEncodedNumber(declared) && !isUnsigned(declared)) {
                return declared.getName() + " has no form in JSON; use java.time.Duration or Long";
            }
        }
        return null;
    }

    /** Why an argument is no value of its class, as a clause; null if it is one. */
    static @Nullable String problemWith(Method method, int parameter, @Nullable Object argument) {
        Class<?> declared = KotlinTypes.valueClassOf(method, parameter);
        if (declared == null || argument == null || declared.isInstance(argument)) {
            return null;
        }
        if (isUnsigned(declared) && ((Number) argument).longValue() < 0) {
            return "it is negative, or too large for a signed number of the size of " + declared.getSimpleName();
        }
        try {
            function(declared, "constructor-impl").invoke(null, argument);
            return null;
        } catch (InvocationTargetException rejected) {
            return declared.getSimpleName() + " rejects it: "
                    + rejected.getTargetException().getMessage();
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** The value to serialize for a result. */
    static @Nullable Object result(Method method, @Nullable Object result) {
        Class<?> declared = KotlinTypes.valueClassOf(method, -1);
        if (declared == null || result == null || !isUnsigned(declared)) {
            return result;
        }
        Object boxed = declared.isInstance(result)
                ? result
                : ReflectionUtils.invokeMethod(function(declared, "box-impl"), null, result);
        return new BigInteger(String.valueOf(boxed));
    }

    /** Serializes Kotlin's duration as {@code PT1H}. Jackson's module would write its internal number, which has no fixed unit. */
    static ValueSerializer<Object> isoDurations(Class<?> duration) {
        Method unbox = Objects.requireNonNull(ReflectionUtils.findMethod(duration, "unbox-impl"));
        Method print = function(duration, "toIsoString-impl");
        return new ValueSerializer<>() {
            @Override
            public void serialize(Object value, JsonGenerator out, SerializationContext context) {
                out.writeString(
                        (String) ReflectionUtils.invokeMethod(print, null, ReflectionUtils.invokeMethod(unbox, value)));
            }
        };
    }

    private static boolean isUnsigned(Class<?> valueClass) {
        return valueClass.getName().startsWith("kotlin.U");
    }

    private static Method function(Class<?> valueClass, String name) {
        Method box = Objects.requireNonNull(ReflectionUtils.findMethod(valueClass, "box-impl", (Class<?>[]) null));
        Method function = Objects.requireNonNull(ReflectionUtils.findMethod(valueClass, name, box.getParameterTypes()));
        ReflectionUtils.makeAccessible(function);
        return function;
    }
}
