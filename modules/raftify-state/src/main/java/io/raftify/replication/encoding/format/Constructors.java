package io.raftify.replication.encoding.format;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.deser.std.StdValueInstantiator;
import tools.jackson.databind.module.SimpleModule;

/** Calls a constructor with parameters through a method handle that is adapted once. Jackson adapts it for each call. */
@NullMarked
final class Constructors extends ValueInstantiators.Base {

    /** A method handle has at most 255 argument slots, and a {@code long} takes two. */
    private static final int MAX_PARAMETERS = 120;

    private Constructors() {}

    static JacksonModule module() {
        return new SimpleModule("raftify-constructors") {
            @Override
            public void setupModule(SetupContext context) {
                context.addValueInstantiators(new Constructors());
            }
        };
    }

    @Override
    public ValueInstantiator modifyValueInstantiator(
            DeserializationConfig config, BeanDescription.Supplier description, ValueInstantiator instantiator) {
        if (instantiator.getClass() != StdValueInstantiator.class
                || instantiator.getWithArgsCreator() == null
                || !(instantiator.getWithArgsCreator().getMember() instanceof Constructor<?> constructor)
                || !constructor.trySetAccessible()
                || constructor.getParameterCount() > MAX_PARAMETERS) {
            return instantiator;
        }
        try {
            return new Spreading(
                    (StdValueInstantiator) instantiator, MethodHandles.lookup().unreflectConstructor(constructor));
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static final class Spreading extends StdValueInstantiator {

        private final MethodHandle constructor;

        Spreading(StdValueInstantiator standard, MethodHandle constructor) {
            super(standard);
            this.constructor = constructor
                    .asFixedArity()
                    .asSpreader(Object[].class, constructor.type().parameterCount())
                    .asType(MethodType.methodType(Object.class, Object[].class));
        }

        @Override
        public Object createFromObjectWith(DeserializationContext context, @Nullable Object[] arguments) {
            try {
                return constructor.invokeExact(arguments);
            } catch (Error error) {
                throw error;
            } catch (Throwable rejected) {
                return context.handleInstantiationProblem(
                        getValueClass(), arguments, rewrapCtorProblem(context, rejected));
            }
        }
    }
}
