package io.raftify.replication.bytecode;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.LdcInsnNode;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.core.env.PropertyResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Reads the values that this member has for the settings which its commands use, also in {@code @Deterministic} methods. */
@NullMarked
final class SettingValues {

    /** Ends a cycle. */
    private static final int MAX_DEPTH = 8;

    private final Reach reach;
    private final Application application;
    private final ApplicationCode code;
    private final StateFields state;
    private final Settings settings;

    SettingValues(Reach reach, Application application, ApplicationCode code, StateFields state, Settings settings) {
        this.reach = reach;
        this.application = application;
        this.code = code;
        this.state = state;
        this.settings = settings;
    }

    /** By the name of a field or property, a text that is the same in every process with that value. */
    SortedMap<String, String> read() {
        SortedMap<String, String> values = new TreeMap<>();
        List<Call> calls = reach.sites()
                .filter(Call.class::isInstance)
                .map(Call.class::cast)
                .toList();
        calls.stream()
                .filter(Settings::looksUpProperty)
                .flatMap(call -> call.passed().stream().limit(1))
                .flatMap(key -> Trace.origins(reach, key, site -> null).stream())
                .forEach(key -> {
                    if (key.instruction() instanceof LdcInsnNode constant && constant.cst instanceof String name) {
                        values.put(name, property(name));
                    }
                });
        boolean captured = calls.stream().anyMatch(settings::isCopy);
        reach.sites()
                .filter(site -> site.opcode() == Opcodes.GETFIELD || site.opcode() == Opcodes.GETSTATIC)
                .flatMap(site -> Stream.ofNullable(reach.field(site)))
                .distinct()
                .filter(field -> !field.isSynthetic() && !state.contains(field))
                .forEach(field -> {
                    String text = valueOf(field, captured);
                    if (text != null) {
                        values.put(field.getDeclaringClass().getName() + "." + field.getName(), text);
                    }
                });
        return values;
    }

    private String property(String name) {
        for (Object environment : application.beansOf(PropertyResolver.class)) {
            if (environment instanceof PropertyResolver resolver) {
                try {
                    return text(resolver.getProperty(name), false, 0);
                } catch (RuntimeException unresolvable) {
                    return "";
                }
            }
        }
        return "";
    }

    /** Null unless the field holds a setting. */
    private @Nullable String valueOf(Field field, boolean captured) {
        Class<?> owner = field.getDeclaringClass();
        // Reading a static field of any other class might run its initializer early.
        if (!reach.objects().hasObjectsOf(owner) && application.beansOf(owner).isEmpty()) {
            return null;
        }
        boolean property = settings.isProperty(field);
        List<Object> held = Modifier.isStatic(field.getModifiers())
                ? Stream.ofNullable(HeldObjects.valueOf(field, owner)).toList()
                : reach.objects().valuesOf(field);
        boolean isSetting = property
                || settings.isCopy(field)
                || (captured && held.stream().anyMatch(value -> value.getClass().isHidden()));
        return isSetting ? join(held.stream(), true, property, 0) : null;
    }

    /** @param bound whether Spring has bound the value, so that all objects in it are settings */
    private String text(@Nullable Object value, boolean bound, int depth) {
        if (value == null || depth > MAX_DEPTH) {
            return "";
        }
        if (value instanceof Advised) {
            return text(AopProxyUtils.getSingletonTarget(value), bound, depth + 1);
        }
        Class<?> type = ClassUtils.getUserClass(value);
        if (type.isArray()) {
            return join(
                    IntStream.range(0, Array.getLength(value)).mapToObj(i -> Array.get(value, i)), false, bound, depth);
        } else if (value instanceof Enum<?> constant) {
            return constant.name();
        } else if (type.isHidden() || type.isRecord() || code.contains(type)) {
            boolean isValue = type.isHidden()
                    || hasEquals(type)
                    || (bound && application.beansOf(type).isEmpty());
            return isValue ? fields(value, type, bound, depth) : "?";
        } else if (value instanceof Optional<?> optional) {
            return text(optional.orElse(null), bound, depth + 1);
        } else if (value instanceof Map.Entry<?, ?> entry) {
            return join(Stream.of(entry.getKey(), entry.getValue()), false, bound, depth);
        } else if (value instanceof Map<?, ?> map) {
            return text(map.entrySet(), bound, depth);
        } else if (value instanceof Collection<?> elements) {
            return join(elements.stream(), elements instanceof Set, bound, depth);
        }
        String scalar = BeanUtils.isSimpleValueType(type) || hasEquals(type) ? value.toString() : "?";
        return scalar.length() + ":" + scalar;
    }

    private static boolean hasEquals(Class<?> type) {
        return ClassUtils.getMethod(type, "equals", Object.class).getDeclaringClass() != Object.class;
    }

    private String fields(Object value, Class<?> type, boolean bound, int depth) {
        StringJoiner texts = new StringJoiner(",", "(", ")");
        ReflectionUtils.doWithFields(
                type,
                field -> texts.add(text(HeldObjects.valueOf(field, value), bound, depth + 1)),
                field -> !Modifier.isStatic(field.getModifiers())
                        && !field.getName().startsWith("this$"));
        return texts.toString();
    }

    private String join(Stream<?> values, boolean unordered, boolean bound, int depth) {
        Stream<String> texts = values.map(value -> text(value, bound, depth + 1));
        return (unordered ? texts.sorted() : texts).collect(Collectors.joining(",", "[", "]"));
    }
}
