package io.raftify.replication.stored;

import io.raftify.replication.encoding.SerializedNames;
import io.raftify.replication.encoding.UnfitValueException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** The declared type of a map's keys. Decodes keys that were written with the same type. */
final class KeyType {

    private final Class<?> raw;
    private final List<?> constants;
    private final Map<String, KeyType> components = new LinkedHashMap<>();
    private final @Nullable Constructor<?> constructor;

    /**
     * Analyzes an immutable type.
     *
     * @throws UnfitValueException if it cannot be a key
     */
    KeyType(ResolvableType type) {
        raw = ClassUtils.resolvePrimitiveIfNecessary(type.toClass());
        constants = raw.isEnum() ? List.of(raw.getEnumConstants()) : List.of();
        if (raw.isRecord()) {
            for (Field field : Keys.components(raw)) {
                components.put(SerializedNames.of(field), new KeyType(ResolvableType.forField(field, type)));
            }
        } else if (!raw.isEnum() && ScalarKey.of(raw) == null) {
            throw new UnfitValueException(raw.getName() + " cannot be in a key");
        }
        constructor = raw.isRecord() ? Keys.constructor(raw) : null;
    }

    Class<?> raw() {
        return raw;
    }

    KeyNames names() {
        Map<String, KeyNames> names = new LinkedHashMap<>();
        components.forEach((name, type) -> names.put(name, type.names()));
        return new KeyNames(names);
    }

    Object decode(byte[] key) {
        return Objects.requireNonNull(read(new KeyInput(key)));
    }

    private @Nullable Object read(KeyInput in) {
        int tag = in.read();
        return switch (tag) {
            case Keys.NULL -> null;
            case Keys.ENUM -> {
                int ordinal = (int) in.signed(Keys.ORDINAL_BYTES);
                var unusedName = in.text();
                yield constants.get(ordinal);
            }
            case Keys.RECORD -> readRecord(in);
            default -> ScalarKey.read(tag, in);
        };
    }

    private Object readRecord(KeyInput in) {
        List<@Nullable Object> values = new ArrayList<>();
        for (KeyType component : components.values()) {
            values.add(component.read(in));
        }
        return Keys.create(Objects.requireNonNull(constructor), values);
    }
}
