package com.example.values;

import io.raftify.replication.encoding.SupportedValues;
import io.raftify.replication.encoding.SupportedValues.Supported;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.objenesis.ObjenesisStd;
import org.springframework.util.ReflectionUtils;

/** Builds values for generated code. No method checks the type of an element, so a container can hold one that it does not declare. */
public final class Values {

    private static final Map<String, IntFunction<Object>> SUPPORTED = new HashMap<>();

    static {
        // Creating all values takes long, so those that cannot change are created once, and arrays are copied.
        Stream.of(SupportedValues.scalars(), SupportedValues.primitives())
                .flatMap(List::stream)
                .forEach(type -> SUPPORTED.put(type.toString(), type.values()::get));
        for (Supported type : SupportedValues.arrays()) {
            SUPPORTED.put(type.toString(), number -> copyOfArray(type.values().get(number)));
        }
        createEachTime(SupportedValues::composites);
        createEachTime(SupportedValues::sealed);
        createEachTime(SupportedValues::collections);
    }

    private Values() {}

    /** Casts to whatever type is needed. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public static <T extends @Nullable Object> T as(@Nullable Object value) {
        return (T) value;
    }

    /** One of the {@link SupportedValues}, by the name of its type. */
    public static Object supported(String type, int number) {
        return SUPPORTED.get(type).apply(number);
    }

    private static void createEachTime(Supplier<List<Supported>> group) {
        List<Supported> types = group.get();
        for (int i = 0; i < types.size(); i++) {
            int position = i;
            SUPPORTED.put(
                    types.get(i).toString(),
                    number -> group.get().get(position).values().get(number));
        }
    }

    private static Object copyOfArray(Object array) {
        int length = Array.getLength(array);
        Object copy = Array.newInstance(array.getClass().getComponentType(), length);
        System.arraycopy(array, 0, copy, 0, length);
        return copy;
    }

    /** Lets an expression use one object several times. */
    public static Object with(Object value, Function<Object, Object> expression) {
        return expression.apply(value);
    }

    public static Collection<Object> fill(Collection<Object> collection, @Nullable Object... elements) {
        Collections.addAll(collection, elements);
        return collection;
    }

    public static Map<Object, Object> fill(Map<Object, Object> map, @Nullable Object... keysAndValues) {
        for (int i = 0; i < keysAndValues.length; i += 2) {
            map.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return map;
    }

    public static Object arrayOf(Class<?> component, @Nullable Object... elements) {
        Object array = Array.newInstance(component, elements.length);
        for (int i = 0; i < elements.length; i++) {
            Array.set(array, i, elements[i]);
        }
        return array;
    }

    /** Wraps null this often. */
    public static Object nest(int depth, UnaryOperator<Object> wrap) {
        Object nested = null;
        for (int i = 0; i < depth; i++) {
            nested = wrap.apply(nested);
        }
        return nested;
    }

    /** An object as a snapshot restores it: no constructor has run, and a field that was added later is 0 or null. */
    public static Object restored(Class<?> type, @Nullable Object... namesAndValues) {
        Object object = new ObjenesisStd().newInstance(type);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            set(object, (String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return object;
    }

    /** Sets a field, and returns its object. */
    public static Object set(Object object, String name, @Nullable Object value) {
        Field field = ReflectionUtils.findField(object.getClass(), name);
        field.setAccessible(true);
        ReflectionUtils.setField(field, object, value);
        return object;
    }
}
