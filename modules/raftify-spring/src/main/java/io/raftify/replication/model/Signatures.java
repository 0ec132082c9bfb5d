package io.raftify.replication.model;

import io.raftify.annotation.CommandContext;
import io.raftify.annotation.IdempotencyKey;
import io.raftify.replication.ReplicatedMethod;
import io.raftify.replication.coroutines.SuspendFunctions;
import io.raftify.replication.state.TypeVariables;
import io.raftify.replication.support.Declarations;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;

/** Builds the {@link ReplicatedMethod} of a command, and converts between its parameters and its serialized arguments. */
public final class Signatures {

    private Signatures() {}

    public static ReplicatedMethod of(
            String command,
            int version,
            @Nullable Duration timeout,
            boolean atomic,
            String beanName,
            Class<?> beanClass,
            Method method) {
        List<Type> arguments = new ArrayList<>();
        int context = -1;
        int key = -1;
        List<Integer> keys = keyParameters(method, beanClass);
        Parameter[] parameters = method.getParameters();
        Type[] types = method.getGenericParameterTypes();
        for (int i = 0; i < SuspendFunctions.parameterCount(method); i++) {
            if (parameters[i].getType() == CommandContext.class && context < 0 && !keys.contains(i)) {
                // Another one is an argument, and none that can be written.
                context = i;
                continue;
            }
            if (keys.contains(i)) {
                key = arguments.size();
            }
            arguments.add(TypeVariables.resolve(types[i], beanClass));
        }
        Type result = ResultForm.of(method, beanClass).valueType();
        return new ReplicatedMethod(
                command, version, timeout, atomic, beanName, beanClass, method, arguments, result, context, key);
    }

    /** Describes a query for the codec, which serializes its arguments and its result for clients. */
    public static ReplicatedMethod ofQuery(String beanName, Class<?> beanClass, Method method) {
        return of(beanName + "." + method.getName(), 1, null, false, beanName, beanClass, method);
    }

    /** Which parameters are marked as the key, in the method itself or in one that it overrides. */
    public static List<Integer> keyParameters(Method method, Class<?> beanClass) {
        Set<Integer> keys = new TreeSet<>();
        for (Method place : Declarations.of(method, beanClass)) {
            Parameter[] parameters = place.getParameters();
            for (int i = 0; i < parameters.length; i++) {
                if (parameters[i].isAnnotationPresent(IdempotencyKey.class)) {
                    keys.add(i);
                }
            }
        }
        return List.copyOf(keys);
    }

    /** What is written of a call's arguments: all but the context. */
    public static @Nullable Object[] written(ReplicatedMethod command, @Nullable Object[] called) {
        int contextParameter = command.contextParameter();
        if (contextParameter < 0) {
            return called;
        }
        @Nullable Object[] written = new @Nullable Object[called.length - 1];
        System.arraycopy(called, 0, written, 0, contextParameter);
        System.arraycopy(called, contextParameter + 1, written, contextParameter, written.length - contextParameter);
        return written;
    }

    /** What the method is called with: what was written, and the context in its place. */
    public static @Nullable Object[] called(
            ReplicatedMethod command, @Nullable Object[] written, @Nullable CommandContext context) {
        int contextParameter = command.contextParameter();
        if (contextParameter < 0) {
            return written;
        }
        @Nullable Object[] called = new @Nullable Object[written.length + 1];
        System.arraycopy(written, 0, called, 0, contextParameter);
        called[contextParameter] = context;
        System.arraycopy(written, contextParameter, called, contextParameter + 1, written.length - contextParameter);
        return called;
    }

    /** The type of the argument that is the idempotency key. */
    public static Type keyType(ReplicatedMethod command) {
        return ResolvableType.forType(command.argumentTypes().get(command.keyArgument()))
                .getType();
    }
}
