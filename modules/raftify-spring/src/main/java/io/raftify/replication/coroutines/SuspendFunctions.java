package io.raftify.replication.coroutines;

import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Describes and calls {@code suspend} functions, whose last JVM parameter is a continuation. Loads without Kotlin. */
public final class SuspendFunctions {

    private static final String UNIT = "kotlin.Unit";

    private static final boolean SUPPORTED =
            ClassUtils.isPresent("kotlinx.coroutines.reactor.MonoKt", SuspendFunctions.class.getClassLoader());

    private SuspendFunctions() {}

    public static boolean isSuspending(Method method) {
        return KotlinDetector.isSuspendingFunction(method);
    }

    /** Whether Spring's proxies support coroutines. If so, advice on a suspend function receives and returns a {@code Mono}. */
    public static boolean isSupported() {
        return SUPPORTED;
    }

    /** The number of parameters in the source, for any method. */
    public static int parameterCount(Method method) {
        return method.getParameterCount() - (isSuspending(method) ? 1 : 0);
    }

    /** The return type in the source, for any method. A suspend function has the type that it would have without the modifier. */
    public static Type resultType(Method method) {
        if (!isSuspending(method)) {
            return method.getGenericReturnType();
        }
        Type type = method.getGenericParameterTypes()[parameterCount(method)] instanceof ParameterizedType continuation
                ? continuation.getActualTypeArguments()[0]
                : Object.class;
        if (type instanceof WildcardType wildcard) {
            type = wildcard.getLowerBounds().length > 0 ? wildcard.getLowerBounds()[0] : Object.class;
        }
        if (type == Void.class || type.getTypeName().equals(UNIT)) {
            return void.class;
        }
        if (type instanceof Class<?> boxed && ClassUtils.isPrimitiveWrapper(boxed) && !isNullable(method)) {
            return MethodType.methodType(boxed).unwrap().returnType();
        }
        return type;
    }

    private static boolean isNullable(Method method) {
        return !KotlinDetector.isKotlinReflectPresent() || new MethodParameter(method, -1).isOptional();
    }

    /**
     * Runs a function to its end on this thread. An attempt to suspend throws {@link IllegalStateException} in the function.
     *
     * @param name of the function, for that exception
     * @param arguments with or without a continuation, which is ignored
     */
    public static @Nullable Object callWithoutSuspending(
            String name, Method method, Object target, @Nullable Object[] arguments) throws Throwable {
        Object returned = new Confinement(name).run(continuation -> invoke(method, target, arguments, continuation));
        // Without Spring's support, the value goes straight back to compiled code.
        return SUPPORTED ? valueOf(method, returned) : returned;
    }

    /**
     * Runs a function and blocks this thread until it ends. An interrupt cancels it.
     *
     * @param arguments with or without a continuation, which is ignored
     * @throws InvocationTargetException with whatever ended the function
     */
    public static @Nullable Object callBlocking(Method method, Object target, @Nullable Object[] arguments)
            throws InvocationTargetException {
        try {
            Body body = continuation -> invoke(method, target, arguments, continuation);
            return valueOf(
                    method, SUPPORTED ? BlockingCoroutine.run(body) : new Confinement(method.getName()).run(body));
        } catch (Throwable thrown) {
            throw new InvocationTargetException(thrown);
        }
    }

    private static @Nullable Object invoke(
            Method method, Object target, @Nullable Object[] arguments, Object continuation) throws Throwable {
        @Nullable Object[] all = Arrays.copyOf(arguments, method.getParameterCount());
        all[all.length - 1] = continuation;
        ReflectionUtils.makeAccessible(method);
        try {
            return method.invoke(target, all);
        } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
        }
    }

    /** Maps {@code Unit} to null. A function that does not suspend may return a value class unboxed. */
    private static @Nullable Object valueOf(Method method, @Nullable Object returned) {
        Class<?> type = ResolvableType.forType(resultType(method)).toClass();
        if (type == void.class) {
            return null;
        }
        if (!KotlinDetector.isInlineClass(type)
                || type.isInstance(returned)
                || (returned == null && isNullable(method))) {
            return returned;
        }
        Method box = Objects.requireNonNull(ReflectionUtils.findMethod(type, "box-impl", (Class<?>[]) null));
        ReflectionUtils.makeAccessible(box);
        return ReflectionUtils.invokeMethod(box, null, new @Nullable Object[] {returned});
    }

    /** A call of a suspend function that lacks only its continuation. */
    @FunctionalInterface
    interface Body {
        @Nullable Object start(Object continuation) throws Throwable;
    }
}
