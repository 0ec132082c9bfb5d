package io.raftify.replication.stored;

import io.raftify.replication.bytecode.GeneratedEquals;
import io.raftify.replication.encoding.RecordChecks;
import io.raftify.replication.encoding.SerializedNames;
import io.raftify.replication.encoding.UnfitValueException;
import io.raftify.replication.encoding.ValueChecks;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** The declared type of a map's keys. Decodes keys that were written with the same type. */
final class KeyType {

    private static final Logger log = LoggerFactory.getLogger(KeyType.class);
    private static final String EQUALS_FIX =
            "Remove equals and hashCode. Normalize the components in the constructor, and move those that do not identify an entry to the value.";

    private final Class<?> raw;
    private final List<?> constants;
    private final Map<String, KeyType> components = new LinkedHashMap<>();
    private final @Nullable Constructor<?> constructor;
    private final boolean ownEquals;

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
        ownEquals = raw.isRecord() && !GeneratedEquals.isIn(raw);
        if (ownEquals) {
            checkEquals();
        }
    }

    private void checkEquals() {
        Object sample = sample();
        String problem = sample == null ? null : KeyEquality.problemWith(sample);
        if (problem != null) {
            throw new UnfitMapException(problem, EQUALS_FIX);
        }
        log.warn(
                "{} is in the key of a StoredMap and has its own equals method, which the map does not call: it finds a key only by identical components. {}",
                raw.getName(),
                EQUALS_FIX);
    }

    private @Nullable Object sample() {
        if (constructor == null) {
            return KeyEquality.samplesOf(raw).stream().findFirst().orElse(null);
        }
        List<@Nullable Object> values = new ArrayList<>();
        components.values().forEach(component -> values.add(component.sample()));
        return KeyEquality.sample(raw, values);
    }

    /**
     * Checks a key before it is stored.
     *
     * @throws UnfitValueException if it would come back as another key, or an equal key would not find it
     */
    void check(@Nullable Object key) {
        if (constructor != null && key != null) {
            RecordChecks.beforeWriting(key);
            checkEqualsOf(key);
        }
    }

    private void checkEqualsOf(Object key) {
        String problem = ownEquals ? KeyEquality.problemWith(key) : null;
        if (problem != null) {
            ValueChecks.reject(problem + "; remove the method, and normalize the components in the constructor");
        }
        Iterator<@Nullable Object> values = Keys.valuesOf(key).iterator();
        for (KeyType component : components.values()) {
            Object value = values.next();
            if (value instanceof Record) {
                component.checkEqualsOf(value);
            }
        }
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
        Object key = Keys.create(Objects.requireNonNull(constructor), values);
        RecordChecks.afterReading(key, values.toArray());
        return key;
    }
}
