package io.raftify.replication.encoding.containers;

import io.raftify.replication.types.ClassModel;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Gives a map with a {@code removeEldestEntry} its old entries without calling that method. The method could drop entries because a limit
 * was lowered since, or could change other state. Only deserialization fills a map without it.
 */
@NullMarked
final class EvictingMaps {

    private static final Set<Class<?>> WRAPPERS = Set.of(
            Collections.synchronizedMap(new HashMap<>()).getClass(),
            Collections.checkedMap(new HashMap<>(), Object.class, Object.class).getClass(),
            Collections.synchronizedSet(new HashSet<>()).getClass(),
            Collections.newSetFromMap(new HashMap<Object, Boolean>()).getClass(),
            Collections.newSequencedSetFromMap(new LinkedHashMap<Object, Boolean>())
                    .getClass());

    private EvictingMaps() {}

    /**
     * Replaces the content of such a map, or of a wrapper of the JDK around one. Returns false for any other container.
     *
     * @param contents as from {@link Contents#of}
     */
    static boolean replace(Object container, @Nullable Object[] contents) {
        Object map = isWrapper(container)
                ? Contents.behind(container, EvictingMaps::isWrapper).stream()
                        .findFirst()
                        .orElse(container)
                : container;
        if (!ContainerKind.evicts(map)
                || (overridesWrites(map.getClass()) && InheritedWrites.of(map.getClass()) == null)) {
            return false;
        }
        try {
            SerialMethods.READ_HASH_MAP.invoke(map, new Entries(contents, container instanceof Map<?, ?>));
            return true;
        } catch (RuntimeException | Error ofAKey) {
            throw ofAKey;
        } catch (Throwable failure) {
            throw new IllegalStateException("An evicting map cannot be filled.", failure);
        }
    }

    private static boolean isWrapper(Object value) {
        return WRAPPERS.contains(value.getClass());
    }

    /** Such a class may keep its own record of the entries, which only its own methods can rebuild. */
    private static boolean overridesWrites(Class<?> type) {
        return !isOfJdk(type, "put", Object.class, Object.class) || !isOfJdk(type, "clear");
    }

    private static boolean isOfJdk(Class<?> type, String method, Class<?>... parameters) {
        return ClassModel.isJdk(Objects.requireNonNull(ReflectionUtils.findMethod(type, method, parameters))
                .getDeclaringClass());
    }

    /** The serialized form of a {@code HashMap}: its fields, its capacity, its size, and each key with its value. */
    private static final class Entries extends ObjectInputStream {
        private final @Nullable Object[] contents;
        private final boolean hasValues;
        private int objectsRead;

        Entries(@Nullable Object[] contents, boolean hasValues) throws IOException {
            this.contents = contents;
            this.hasValues = hasValues;
        }

        @Override
        public GetField readFields() {
            return new DefaultFields();
        }

        /** The map ignores the capacity, so the size answers both calls. */
        @Override
        public int readInt() {
            return hasValues ? contents.length / 2 : contents.length;
        }

        @Override
        protected @Nullable Object readObjectOverride() {
            int next = objectsRead++;
            if (hasValues) {
                return contents[next];
            }
            return next % 2 == 0 ? contents[next / 2] : true;
        }
    }

    private static final class DefaultFields extends ObjectInputStream.GetField {
        @Override
        public ObjectStreamClass getObjectStreamClass() {
            return ObjectStreamClass.lookup(HashMap.class);
        }

        @Override
        public boolean defaulted(String name) {
            return true;
        }

        @Override
        public boolean get(String name, boolean fallback) {
            return fallback;
        }

        @Override
        public byte get(String name, byte fallback) {
            return fallback;
        }

        @Override
        public char get(String name, char fallback) {
            return fallback;
        }

        @Override
        public short get(String name, short fallback) {
            return fallback;
        }

        @Override
        public int get(String name, int fallback) {
            return fallback;
        }

        @Override
        public long get(String name, long fallback) {
            return fallback;
        }

        @Override
        public float get(String name, float fallback) {
            return fallback;
        }

        @Override
        public double get(String name, double fallback) {
            return fallback;
        }

        @Override
        public @Nullable Object get(String name, @Nullable Object fallback) {
            return fallback;
        }
    }
}
