package io.raftify.replication.encoding.exact;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.std.StdValueInstantiator;

/** Calls a constructor through a method handle that is adapted once. Jackson adapts it for each call. */
@NullMarked
final class SpreadingInstantiator extends StdValueInstantiator {

    /** A method handle has at most 255 argument slots, and a {@code long} takes two. */
    private static final int MAX_PARAMETERS = 120;

    private final MethodHandle constructor;

    private SpreadingInstantiator(StdValueInstantiator standard, MethodHandle constructor) {
        super(standard);
        this.constructor = constructor
                .asFixedArity()
                .asSpreader(Object[].class, constructor.type().parameterCount())
                .asType(MethodType.methodType(Object.class, Object[].class));
    }

    /** Returns the instantiator itself unless it is a standard one that calls an accessible constructor. */
    static ValueInstantiator of(ValueInstantiator instantiator) {
        if (instantiator.getClass() != StdValueInstantiator.class
                || instantiator.getWithArgsCreator() == null
                || !(instantiator.getWithArgsCreator().getMember() instanceof Constructor<?> constructor)
                || !constructor.trySetAccessible()
                || constructor.getParameterCount() > MAX_PARAMETERS) {
            return instantiator;
        }
        try {
            return new SpreadingInstantiator(
                    (StdValueInstantiator) instantiator, MethodHandles.lookup().unreflectConstructor(constructor));
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Override
    public Object createFromObjectWith(DeserializationContext context, @Nullable Object[] arguments) {
        try {
            return constructor.invokeExact(arguments);
        } catch (Error error) {
            throw error;
        } catch (Throwable rejected) {
            return context.handleInstantiationProblem(getValueClass(), arguments, rewrapCtorProblem(context, rejected));
        }
    }
}
