package io.raftify.replication.types.kotlin;

import io.raftify.replication.kotlin.KotlinTypes;
import io.raftify.replication.types.ClassModel;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Runs the {@code init} blocks of Kotlin's value classes, which are in no constructor.
 *
 * @since 0.1.0
 */
@NullMarked
public final class ValueClassInits {

    private record Init(Field content, Method code, boolean skipsNull) {}

    private static final ClassValue<List<Init>> INITS = new ClassValue<>() {
        @Override
        protected List<Init> computeValue(Class<?> type) {
            List<Init> inits = new ArrayList<>();
            if (KotlinTypes.isValueClass(type)) {
                add(inits, KotlinTypes.contentOf(type), type, false);
            } else if (KotlinTypes.isKotlin(type) && !type.isRecord()) {
                // Preview 3 reads records without these blocks, and members must agree.
                for (Field each : ClassModel.of(type).treeFields()) {
                    KotlinTypes.Property property = KotlinTypes.propertyOf(each);
                    add(inits, each, KotlinTypes.unboxedIn(each), property != null && property.nullable());
                }
            }
            return inits;
        }
    };

    private ValueClassInits() {}

    private static void add(List<Init> inits, Field field, @Nullable Class<?> valueClass, boolean nullable) {
        if (valueClass == null || valueClass.getName().startsWith("kotlin.")) {
            return;
        }
        Field content = KotlinTypes.contentOf(valueClass);
        KotlinTypes.Property property = KotlinTypes.propertyOf(content);
        add(inits, field, KotlinTypes.unboxedIn(content), nullable || (property != null && property.nullable()));
        Method code = ReflectionUtils.findMethod(valueClass, "constructor-impl", content.getType());
        if (code != null && code.trySetAccessible() && field.trySetAccessible()) {
            inits.add(new Init(field, code, nullable));
        }
    }

    /** The value classes that {@link #rejection} runs for an object of this class. */
    public static Stream<Class<?>> within(Class<?> type) {
        return INITS.get(type).stream().map(init -> init.code.getDeclaringClass());
    }

    /** What the blocks throw for a value class, or for the value classes that an object holds unboxed; null if nothing. */
    public static @Nullable Throwable rejection(Object value) {
        for (Init init : INITS.get(value.getClass())) {
            Object content = ReflectionUtils.getField(init.content, value);
            try {
                if (content != null || !init.skipsNull) {
                    init.code.invoke(null, content);
                }
            } catch (InvocationTargetException thrown) {
                return thrown.getTargetException();
            } catch (IllegalAccessException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
        return null;
    }
}
